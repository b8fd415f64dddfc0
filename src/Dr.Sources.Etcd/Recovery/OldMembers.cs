using System.Net;
using System.Net.Sockets;
using Dr.Findings;
using Dr.Modules.Topology;
using Dr.Sources.Etcd.Client;
using Dr.Sources.Etcd.Client.Wire;
using Dr.Sources.Etcd.Planning;

namespace Dr.Sources.Etcd.Recovery;

/// <summary>Finds members of the old cluster that still respond, because clients would write to both clusters.</summary>
/// <param name="etcd">May list the old endpoints. Otherwise those recorded in the source are used.</param>
internal sealed class OldMembers(EtcdInventory etcd, EtcdSourceFacts source, TimeProvider clock)
{
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(2);

    public IReadOnlyList<Uri> Endpoints =>
        etcd.OldEndpoints ?? [.. source.Members.SelectMany(member => member.ClientUrls).Distinct()];

    /// <param name="expected">Members that are allowed to respond, at any address.</param>
    /// <param name="detours">Addresses at which only a valid member status counts as a response, see <see cref="Detours"/>.</param>
    public async Task<IReadOnlyList<Finding>> FindAsync(
        IReadOnlyList<Uri> expected,
        IReadOnlyList<Uri> detours,
        CancellationToken cancellationToken
    )
    {
        if (Endpoints.Count == 0 && etcd.OldEndpoints is null)
        {
            return
            [
                new Finding(
                    Severity.Notice,
                    Codes.Etcd.OldMembersUnknown,
                    "etcd",
                    "the snapshot does not record the old members' addresses, so Dr did not check that they are down",
                    "make sure that they are stopped, or list them in etcd.oldEndpoints in the inventory"
                ),
            ];
        }

        var answers = await Task.WhenAll(
            Endpoints
                .Except(expected)
                .Select(endpoint => AskAsync(endpoint, detours.Contains(endpoint), cancellationToken))
        );
        // Queried last, so that a new member that becomes ready in the meantime is not mistaken for an old one.
        var ids = await IdsAsync(expected, cancellationToken);
        var others = answers.Where(answer => !ids.Contains(answer.Id));
        return [.. others.Select(answer => answer.Finding).OfType<Finding>()];
    }

    /// <summary>Finds the old addresses that lead to members of the inventory. These must still be running.</summary>
    public async Task<Detours> FindDetoursAsync(CancellationToken cancellationToken)
    {
        var own = etcd.Members.Select(member => member.ClientUrl).ToList();
        var others = Endpoints.Except(own).ToList();
        var ids = await IdsAsync(own, cancellationToken);
        var answers = await EtcdConnections.FindStatusesAsync(others, etcd, clock, cancellationToken);
        return new Detours([
            .. others
                .Zip(answers)
                .Where(pair => pair.Second is { } status && ids.Contains(status.Header.MemberId))
                .Select(pair => pair.First),
        ]);
    }

    private async Task<HashSet<ulong>> IdsAsync(IEnumerable<Uri> endpoints, CancellationToken cancellationToken) =>
        [
            .. (await EtcdConnections.FindStatusesAsync(endpoints, etcd, clock, cancellationToken))
                .OfType<StatusResponse>()
                .Select(status => status.Header.MemberId),
        ];

    // Every restore gives the cluster a new ID, so a different ID does not prove that it is a different cluster.
    private async Task<(ulong Id, Finding? Finding)> AskAsync(
        Uri endpoint,
        bool isDetour,
        CancellationToken cancellationToken
    )
    {
        if (!await HasAddressAsync(endpoint, cancellationToken))
        {
            return (0, HasNoAddress(endpoint));
        }

        try
        {
            using var member = new EtcdMember(endpoint, EtcdConnections.Options(etcd, s_timeout), clock);
            var status = await member.GetStatusAsync(cancellationToken);
            return (status.Header.MemberId, Answers(endpoint, $"cluster {status.Header.ClusterId:x16}"));
        }
        catch (EtcdException) when (isDetour)
        {
            return (0, null);
        }
        catch (EtcdException exception) when (exception.IsUnreachable)
        {
            // A member that hangs, or uses a different protocol, is still running and may recover.
            return (
                0,
                await AcceptsConnectionsAsync(endpoint, cancellationToken)
                    ? Answers(endpoint, $"connections are accepted, but it returns no status: {exception.Message}")
                    : null
            );
        }
        catch (EtcdException exception)
        {
            return (0, Answers(endpoint, $"it cannot be identified: {exception.Message}"));
        }
    }

    // The name server may have been lost with the old site, and a name that does not resolve cannot be checked.
    private async Task<bool> HasAddressAsync(Uri endpoint, CancellationToken cancellationToken)
    {
        if (endpoint.HostNameType != UriHostNameType.Dns)
        {
            return true;
        }

        try
        {
            var asked = Dns.GetHostAddressesAsync(endpoint.IdnHost, cancellationToken);
            return (await asked.WaitAsync(s_timeout, clock, cancellationToken)).Length > 0;
        }
        catch (Exception unknown) when (unknown is SocketException or TimeoutException)
        {
            return false;
        }
    }

    private async Task<bool> AcceptsConnectionsAsync(Uri endpoint, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(s_timeout, clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
            await socket.ConnectAsync(endpoint.IdnHost, endpoint.Port, either.Token);
            return true;
        }
        catch (Exception silent)
            when (silent is SocketException or OperationCanceledException && !cancellationToken.IsCancellationRequested)
        {
            return false;
        }
    }

    private static Finding HasNoAddress(Uri endpoint) =>
        new(
            Severity.Notice,
            Codes.Etcd.OldMembersUnknown,
            EtcdPlanner.Text(endpoint),
            $"the name {endpoint.IdnHost} does not resolve here, so Dr did not check that the old member is down",
            "make sure that it is stopped, or add its address to etcd.oldEndpoints in the inventory"
        );

    private static Finding Answers(Uri endpoint, string what) =>
        new(
            Severity.Critical,
            Codes.Etcd.OldMemberAnswers,
            EtcdPlanner.Text(endpoint),
            $"an old member still answers at {EtcdPlanner.Text(endpoint)} ({what})",
            "if the old cluster is to be replaced, stop that member and keep its data; if the machine is unrelated, exclude it with etcd.oldEndpoints in the inventory"
        );
}

/// <summary>
/// Old addresses that lead indirectly to members that the run stops. A proxy or load balancer still accepts connections after its
/// backends are down.
/// </summary>
internal sealed record Detours(IReadOnlyList<Uri> Endpoints);

using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.NodeAccess;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Sources.Etcd.Client;
using Dr.Sources.Etcd.Client.Wire;
using Dr.Sources.Etcd.Planning;
using Google.Protobuf;

namespace Dr.Sources.Etcd.Recovery;

/// <summary>The started members, each with its own connection.</summary>
internal sealed class RestoredCluster : IDisposable
{
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(5);
    private readonly HostSet _hosts;
    private readonly Inventory _inventory;
    private readonly TimeProvider _clock;

    public RestoredCluster(Inventory inventory, HostSet hosts, TimeProvider clock)
    {
        (_inventory, _hosts, _clock) = (inventory, hosts, clock);
        var options = EtcdConnections.Options(inventory.RequiredEtcd, s_timeout);
        Members =
        [
            .. inventory.RequiredEtcd.Members.Select(entry => new RestoredMember(
                entry,
                new EtcdMember(entry.ClientUrl, options, clock)
            )),
        ];
    }

    public IReadOnlyList<RestoredMember> Members { get; }

    public int Quorum => (Members.Count / 2) + 1;

    /// <summary>Waits until enough members are healthy, until that becomes impossible, or until the timeout.</summary>
    /// <returns>The healthy members. The others have a reason in <see cref="RestoredMember.Trouble"/>.</returns>
    public async Task<IReadOnlyList<RestoredMember>> AwaitAsync(
        int wanted,
        TimeSpan within,
        CancellationToken cancellationToken
    )
    {
        using var enough = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var healthy = 0;
        await Task.WhenAll(
            Members.Select(async member =>
            {
                var isHealthy = await AwaitAsync(member, within, enough.Token, cancellationToken);
                // All members have the same accounts, so if one rejects the password, all will.
                if (member.RefusesPassword || (isHealthy && Interlocked.Increment(ref healthy) == wanted))
                {
                    await enough.CancelAsync();
                }
            })
        );
        return [.. Members.Where(member => member.Trouble is null)];
    }

    /// <exception cref="DrException">The healthy members are not a quorum, so the cluster's data cannot be verified.</exception>
    public async Task RequireQuorumAsync(
        IReadOnlyList<RestoredMember> healthy,
        RestorePlan plan,
        CancellationToken cancellationToken
    )
    {
        if (healthy.Count < Quorum)
        {
            var reasons = (await UnhealthyAsync(plan, cancellationToken)).Select(finding => finding.Message);
            throw new DrException(
                ErrorCode.Failed,
                $"only {healthy.Count} of {Members.Count} members are healthy, and {Quorum} are needed: {string.Join("; ", reasons)}",
                Members.Any(member => member.RefusesPassword)
                    ? $"put the password that was valid when the point was made into the inventory's password file, then `dr-restore resume {plan.Run}`"
                    : "fix the errors in the members' logs"
            );
        }
    }

    /// <summary>The last line of a member's log, or why it cannot be read.</summary>
    private async Task<string> LastWordsAsync(RestoredMember member, CancellationToken cancellationToken)
    {
        var service = EtcdServiceDefinition.Named(_inventory, member.Entry);
        try
        {
            return (
                await EtcdServiceDefinition
                    .RunnerOn(_hosts[member.Entry.Host], _inventory)
                    .LogEndAsync(service, 1, cancellationToken)
            ).Trim();
        }
        catch (HostException exception)
        {
            return exception.Message;
        }
    }

    /// <summary>A finding for each member that was not healthy when it was last asked.</summary>
    public Task<Finding[]> UnhealthyAsync(RestorePlan plan, CancellationToken cancellationToken) =>
        Task.WhenAll(
            Members
                .Where(member => member.Trouble is not null)
                .Select(async member => new Finding(
                    Severity.Critical,
                    Codes.Etcd.MemberUnhealthy,
                    member.Entry.Name,
                    $"{member.Entry.Name} on {member.Entry.Host} is not healthy: {member.Trouble} "
                        + $"(log: {await LastWordsAsync(member, cancellationToken)})",
                    $"fix the errors in its log, then {plan.HowToRepeat("starts and verifies it again")}"
                ))
        );

    public void Dispose()
    {
        foreach (var member in Members)
        {
            member.Connection.Dispose();
        }
    }

    private async Task<bool> AwaitAsync(
        RestoredMember member,
        TimeSpan within,
        CancellationToken enough,
        CancellationToken cancellationToken
    )
    {
        var poll = new Poll(_clock, within, s_pause);
        var checkedAt = TimeSpan.Zero;
        while (true)
        {
            cancellationToken.ThrowIfCancellationRequested();
            member.Trouble = await TroubleAsync(member, cancellationToken);
            if (member.Trouble is null)
            {
                return true;
            }

            if (member.RefusesPassword || enough.IsCancellationRequested || poll.IsOver)
            {
                return false;
            }

            if (poll.Elapsed - checkedAt > TimeSpan.FromSeconds(1))
            {
                checkedAt = poll.Elapsed;
                if (await DeathAsync(member, cancellationToken) is { } death)
                {
                    member.Trouble = death;
                    return false;
                }
            }

            await poll.PauseAsync(cancellationToken);
        }
    }

    /// <summary>Why a member cannot become healthy; null if it still can.</summary>
    private async Task<string?> DeathAsync(RestoredMember member, CancellationToken cancellationToken)
    {
        var service = EtcdServiceDefinition.Named(_inventory, member.Entry);
        try
        {
            var state = await EtcdServiceDefinition
                .RunnerOn(_hosts[member.Entry.Host], _inventory)
                .StateAsync(service, cancellationToken);
            return state != ServiceState.Running ? "its process has ended" : null;
        }
        catch (HostException exception)
        {
            // Its host has already had a minute to respond, and the other members can work without it.
            return exception.Message;
        }
    }

    /// <summary>Why a member is not healthy; null if it has a leader and serves a linearizable read.</summary>
    private static async Task<string?> TroubleAsync(RestoredMember member, CancellationToken cancellationToken)
    {
        try
        {
            var status = await member.Connection.GetStatusAsync(cancellationToken);
            if (status.Leader == 0)
            {
                return "it has no leader";
            }

            var read = new RangeRequest { Key = ByteString.CopyFromUtf8("health"), CountOnly = true };
            await member.Connection.RangeAsync(read, cancellationToken);
            return null;
        }
        catch (EtcdException exception) when (exception.Kind is EtcdErrorKind.PermissionDenied)
        {
            // The member consulted the others before it denied the read.
            return null;
        }
        catch (EtcdException exception) when (exception.Kind is EtcdErrorKind.WrongPassword)
        {
            member.RefusesPassword = true;
            return exception.Message;
        }
        catch (DrException exception)
        {
            return exception.Message;
        }
    }
}

/// <summary>One member with its connection.</summary>
internal sealed class RestoredMember(EtcdMemberEntry entry, EtcdMember connection)
{
    public EtcdMemberEntry Entry => entry;

    public EtcdMember Connection => connection;

    /// <summary>Why it was not healthy at the last check; null if it was healthy.</summary>
    public string? Trouble { get; set; } = "it has not been checked yet";

    /// <summary>Whether it rejected the user or password. Waiting longer does not help.</summary>
    public bool RefusesPassword { get; set; }
}

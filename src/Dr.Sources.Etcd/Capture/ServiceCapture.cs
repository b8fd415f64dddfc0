using Dr.Findings;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.NodeAccess;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Sources.Etcd.Client;
using Dr.Sources.Etcd.Services;

namespace Dr.Sources.Etcd.Capture;

/// <summary>How the members of a cluster run.</summary>
/// <param name="ByMember">By member ID. Lacks the members of which nothing is known.</param>
/// <param name="ClientCertAuth">Null without TLS, or if it is not known.</param>
internal sealed record CapturedServices(
    IReadOnlyDictionary<ulong, MemberService> ByMember,
    bool? ClientCertAuth,
    IReadOnlyList<Finding> Findings
);

/// <summary>The logins for the machines of the members.</summary>
/// <param name="Configured">From <c>etcd.ssh</c>, without an address; null if it is not set.</param>
/// <param name="Known">Machines that other sources log in to, by name.</param>
public sealed record MemberLogins(SshAccess? Configured, IReadOnlyList<(string Name, SshAccess Ssh)> Known)
{
    public static MemberLogins None { get; } = new(null, []);

    internal SshAccess? For(SurveyedMember member)
    {
        var addresses = member
            .ClientUrls.Concat(member.PeerUrls)
            .Select(url => Uri.TryCreate(url, UriKind.Absolute, out var parsed) ? parsed : null)
            .Prepend(member.Status!.Endpoint)
            .OfType<Uri>()
            .Select(url => url.IdnHost)
            .ToList();
        return Known.FirstOrDefault(host => addresses.Contains(host.Ssh.Address) || host.Name == member.Name).Ssh
            ?? (Configured is null ? null : Configured with { Address = addresses[0] });
    }
}

/// <summary>Reads how the members run: over SSH where Dr has a login, and otherwise from the command line that etcd's API shows.</summary>
internal sealed class ServiceCapture(MemberConnections connections, MemberLogins logins, TimeProvider clock)
{
    /// <summary>A member that cannot be read does not fail the capture.</summary>
    public async Task<CapturedServices> ReadAsync(Survey survey, CancellationToken cancellationToken)
    {
        var members = survey.AnsweringVoters.ToList();
        var results = await Task.WhenAll(members.Select(member => ReadAsync(member, cancellationToken)));
        return new CapturedServices(
            members
                .Zip(results)
                .Where(pair => pair.Second.Service is not null)
                .ToDictionary(pair => pair.First.Id, pair => pair.Second.Service!),
            members.Count == 0
                ? null
                : await RequiresCertificatesAsync(members[0], results[0].Service, cancellationToken),
            [.. results.Select(result => result.Finding).OfType<Finding>()]
        );
    }

    private async Task<(MemberService? Service, Finding? Finding)> ReadAsync(
        SurveyedMember member,
        CancellationToken cancellationToken
    )
    {
        Finding? finding = null;
        if (logins.For(member) is { } ssh)
        {
            try
            {
                var processes = await EtcdProcess.ListAsync(HostSet.Reach(ssh, clock), cancellationToken);
                if (processes.FirstOrDefault(process => IsMember(process.Service, member)) is { } own)
                {
                    return (own.Service, null);
                }

                finding = Unread(member, $"no etcd process on {ssh.Address} is this member");
            }
            catch (HostException exception)
            {
                finding = Unread(member, exception.Message);
            }
        }

        return (await ReadCommandLineAsync(member, cancellationToken), finding);
    }

    private async Task<MemberService?> ReadCommandLineAsync(SurveyedMember member, CancellationToken cancellationToken)
    {
        var command = await connections.At(member.Status!.Endpoint).Http.FindCommandLineAsync(cancellationToken);
        return
            command is [var program, ..]
            && EtcdFlags.IsServer(program)
            && EtcdFlags.OfArguments(command.Skip(1)) is { Count: > 0 } flags
            && !flags.ContainsKey(EtcdFlags.ConfigFile)
            ? new MemberService(flags.Where(flag => EtcdFlags.IsRecorded(flag.Key)).ToDictionary())
            : null;
    }

    private async Task<bool?> RequiresCertificatesAsync(
        SurveyedMember member,
        MemberService? service,
        CancellationToken cancellationToken
    )
    {
        if (member.Status!.Endpoint.Scheme != Uri.UriSchemeHttps || connections.Options.Tls is not { } tls)
        {
            return null;
        }

        if (tls.CertificateFile is null || service?.IsComplete == true || service?.RequiresCertificates() == true)
        {
            return tls.CertificateFile is not null && service!.RequiresCertificates();
        }

        var options = connections.Options with { Tls = tls with { CertificateFile = null, KeyFile = null } };
        using var anonymous = new EtcdMember(member.Status.Endpoint, options, clock);
        return !await anonymous.Http.RespondsAsync(cancellationToken);
    }

    private static bool IsMember(MemberService service, SurveyedMember member) =>
        (service.Get("name") ?? "default") == member.Name
        && Listeners
            .Of(service, "advertise-client-urls")
            .Any(url => member.ClientUrls.Any(own => own.EndsWith($":{url.Port}", StringComparison.Ordinal)));

    private Finding Unread(SurveyedMember member, string why) =>
        new(
            logins.Configured is null ? Severity.Notice : Severity.Warning,
            Codes.Etcd.SettingsUnread,
            member.Label,
            $"its account and settings are not recorded: {why}",
            "let Dr log in to that machine as root or with sudo: see clusters[].etcd.ssh in dr.yaml"
        );
}

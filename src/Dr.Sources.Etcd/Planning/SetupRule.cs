using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Sources.Etcd.Services;
using static Dr.Sources.Etcd.Planning.SettingsComparison;

namespace Dr.Sources.Etcd.Planning;

/// <summary>Decides what a member should be like, from the point, the units on the hosts and the inventory. Pure.</summary>
internal static class SetupRule
{
    public static MemberSetup Decide(Inventory inventory, EtcdMemberEntry member, EtcdSourceFacts source)
    {
        var etcd = inventory.RequiredEtcd;
        var captured = Counterpart(member, source.Members);
        // Members on local hosts share this machine, so they cannot have the captured ports, files or account.
        var isRemote = inventory.Host(member.Host).Kind == HostEntry.OverSsh;
        var reference = isRemote ? Reference(etcd, member, captured, source.Members) : null;
        var expected = Profile(
            reference,
            Advertised(captured?.ClientUrls, reference?.Urls("advertise-client-urls"), member.ClientUrl),
            Advertised(captured?.PeerUrls, reference?.Urls("initial-advertise-peer-urls"), member.PeerUrl),
            source.ServerVersion
        );
        if (source.ClientCertAuth is { } recorded)
        {
            expected[ClientCertificates] = Switch(recorded);
        }

        if (!isRemote)
        {
            expected = expected.Where(pair => pair.Key is ClientTls or PeerTls or ClientCertificates).ToDictionary();
        }

        // Without a user, only a certificate can authenticate Dr.
        var requires =
            etcd.ClientCertAuth
            ?? (
                (source.AuthEnabled == true && etcd.User is null)
                || (
                    expected.TryGetValue(ClientCertificates, out var before)
                        ? before == Switch(true)
                        : etcd.ClientTls is not { Certificate: null }
                )
            );
        return new MemberSetup(member.Name, reference, expected, [.. Requested(etcd, member)], requires);
    }

    /// <summary>The inventory's <c>extraArguments</c> for one member.</summary>
    public static IEnumerable<string> ExtraArguments(EtcdInventory etcd, EtcdMemberEntry member) =>
        etcd.ExtraArguments.Select(argument =>
            argument
                .Replace("{member}", member.Name, StringComparison.Ordinal)
                .Replace(KeysInventory.OwnAddress, Listeners.For(member.ClientUrl).Host, StringComparison.Ordinal)
        );

    /// <summary>Whether the inventory has separate files for the peer port, and does not only default to those of the client port.</summary>
    public static bool SetsPeerTls(EtcdInventory etcd, EtcdMemberEntry member) =>
        etcd.PeerTlsOf(member) != etcd.TlsOf(member);

    private static RecordedMember? Counterpart(EtcdMemberEntry member, IReadOnlyList<RecordedMember> captured) =>
        captured.FirstOrDefault(old => old.Name == member.Name)
        ?? captured.FirstOrDefault(old => old.ClientUrls.Any(url => url.Host == member.ClientUrl.Host))
        ?? captured.FirstOrDefault(old => old.ClientUrls.Count > 0);

    // The members of a cluster are set up alike, so the settings of a known member apply to an unknown one.
    private static MemberService? Reference(
        EtcdInventory etcd,
        EtcdMemberEntry member,
        RecordedMember? captured,
        IReadOnlyList<RecordedMember> all
    )
    {
        var recorded = all.Prepend(captured)
            .Select(old => old?.Service)
            .OfType<MemberService>()
            .MaxBy(service => service.IsComplete);
        var installed = etcd
            .Members.Prepend(member)
            .Select(entry => entry.Installed)
            .OfType<MemberService>()
            .MinBy(service => service.IsWrittenByDr);
        return recorded is { IsComplete: true } || installed is null
            ? recorded
            : installed with
            {
                Settings = (recorded ?? installed)
                    .Settings.UnionBy(installed.Settings, flag => flag.Key)
                    .ToDictionary(),
            };
    }

    private static Uri? Advertised(IReadOnlyList<Uri>? captured, IReadOnlyList<Uri>? installed, Uri now) =>
        (captured is [_, ..] ? captured : installed ?? [])
            .OrderBy(url => url.IsLoopback)
            .ThenBy(url => (url.Scheme, url.Port) != (now.Scheme, now.Port))
            .FirstOrDefault();

    private static IEnumerable<string> Requested(EtcdInventory etcd, EtcdMemberEntry member)
    {
        var keys = etcd.MemberKeys?[member.Name].ToList() ?? [];
        (bool IsSet, string[] Settings)[] rules =
        [
            (keys.Contains("clientUrl"), [ClientTls, ClientPort, ClientListeners]),
            (keys.Contains("peerUrl"), [PeerTls]),
            (etcd.TlsOf(member) is not null && member.ClientUrl.Scheme == Uri.UriSchemeHttps, [ClientTls]),
            (etcd.PeerTlsOf(member) is not null && member.PeerUrl.Scheme == Uri.UriSchemeHttps, [PeerTls]),
            (etcd.ClientCertAuth is not null, [ClientCertificates]),
            (etcd.RunAs is not null, [User]),
            (etcd.QuotaBytes is not null, [Quota]),
            (etcd.MaxRequestBytes is not null, ["max-request-bytes"]),
        ];
        return rules
            .Where(rule => rule.IsSet)
            .SelectMany(rule => rule.Settings)
            .Union(EtcdFlags.OfArguments(etcd.ExtraArguments).Keys);
    }
}

using System.Globalization;
using Dr.Findings;
using Dr.Modules.Topology;
using Dr.Sources.Etcd.Services;

namespace Dr.Sources.Etcd.Planning;

/// <summary>Compares a restored member with the captured one. Addresses and file names are expected to differ. Pure.</summary>
internal static class SettingsComparison
{
    public const string ClientTls = "TLS for clients";
    public const string PeerTls = "TLS for peers";
    public const string ClientPort = "the client port";
    public const string ClientCertificates = "client-cert-auth";
    public const string PeerCertificates = "peer-client-cert-auth";
    public const string User = "the account";
    public const string Version = "the version";
    public const string ClientListeners = "listen-client-urls";
    public const string Quota = "quota-backend-bytes";
    public const string Wal = "wal-dir";

    private const string Default = "the default";

    // Stands for the address of the member's own machine. TEST-NET-1 is never a real one.
    private static readonly Uri s_anyMachine = new("http://192.0.2.0");

    /// <summary>The comparable values of a member. Those that are not known are absent.</summary>
    public static Dictionary<string, string> Profile(
        MemberService? service,
        Uri? clientUrl,
        Uri? peerUrl,
        string? version
    )
    {
        var complete = service is { IsComplete: true } ? service : null;
        var values = new Dictionary<string, string?>(StringComparer.Ordinal)
        {
            [ClientTls] = clientUrl is null ? null : Switch(IsSecure(clientUrl)),
            [PeerTls] = peerUrl is null ? null : Switch(IsSecure(peerUrl)),
            [ClientPort] = clientUrl?.Port.ToString(CultureInfo.InvariantCulture),
            [ClientCertificates] =
                complete is not null && IsSecure(clientUrl) ? Switch(complete.RequiresCertificates()) : null,
            [PeerCertificates] =
                complete is not null && IsSecure(peerUrl) ? Switch(complete.RequiresCertificates("peer-")) : null,
            [User] = service?.User,
            [Version] = version,
            [Wal] =
                complete is null ? null
                : complete.Get(Wal) is null ? "the data directory"
                : "a separate directory",
            [Quota] =
                service?.Get(Quota) is { } quota and not "0" ? quota
                : complete is null ? null
                : $"{QuotaRule.EtcdDefault}",
            [ClientListeners] = service?.Get(ClientListeners),
        };
        foreach (var flag in (service?.Settings.Keys ?? []).Where(EtcdFlags.IsPortable))
        {
            values[flag] = service!.Get(flag);
        }

        return values.Where(pair => pair.Value is not null).ToDictionary(pair => pair.Key, pair => pair.Value!);
    }

    public static MemberComparison Compare(MemberSetup setup, IReadOnlyDictionary<string, string> actual)
    {
        // Of a member whose settings are known only in part, a setting that is absent may have had any value.
        var added = setup.Expected.ContainsKey(User) ? actual.Keys.Where(EtcdFlags.IsPortable) : [];
        return new MemberComparison(
            setup.Member,
            [
                .. from setting in setup.Expected.Keys.Union(added).Order(StringComparer.Ordinal)
                where actual.ContainsKey(setting) || EtcdFlags.IsPortable(setting)
                let before = setup.Expected.GetValueOrDefault(setting, Default)
                let after = actual.GetValueOrDefault(setting, Default)
                where !IsEquivalent(setting, before, after)
                select new SettingDifference(
                    setting,
                    before,
                    after,
                    Matters(setting, after) && !setup.Requested.Contains(setting)
                ),
            ]
        );
    }

    /// <summary>One finding for each difference, with all members that have it.</summary>
    public static IEnumerable<Finding> Findings(IEnumerable<MemberComparison> members) =>
        from member in members
        from difference in member.Differences
        group member.Member by difference into same
        select new Finding(
            same.Key.IsWarning ? Severity.Warning : Severity.Notice,
            Codes.Etcd.SettingsDiffer,
            string.Join(", ", same),
            $"{same.Key}",
            same.Key.IsWarning ? Hint(same.Key.Setting) : ""
        );

    public static string Switch(bool isOn) => isOn ? "on" : "off";

    private static bool IsSecure(Uri? url) => url?.Scheme == Uri.UriSchemeHttps;

    private static bool IsEquivalent(string setting, string before, string after) =>
        before == after
        || setting switch
        {
            Quota => long.TryParse(before, out var old) && long.TryParse(after, out var now) && now >= old,
            ClientListeners or EtcdFlags.MetricsUrls => Urls(before) is [_, ..] urls
                && urls.All(url => Listeners.Serve(Urls(after), url)),
            _ => false,
        };

    private static List<Uri> Urls(string text) =>
        [
            .. new MemberService(new Dictionary<string, string> { [ClientListeners] = text })
                .Urls(ClientListeners)
                .Select(url => Listeners.Moved(url, s_anyMachine)),
        ];

    private static bool Matters(string setting, string after) =>
        setting switch
        {
            User => after == "root",
            Version or Wal => false,
            _ => !EtcdFlags.IsPortable(setting) || EtcdFlags.AffectsClients(setting),
        };

    private static string Hint(string setting) =>
        setting switch
        {
            ClientTls => "set etcd.tls in the inventory; to serve without TLS, give each member a clientUrl with http",
            PeerTls => "set etcd.peerTls in the inventory; to run without TLS, give each member a peerUrl with http",
            ClientPort or ClientListeners => "give each member a clientUrl in the inventory",
            ClientCertificates => "set etcd.clientCertAuth in the inventory",
            User =>
                "create that account on the hosts and let it read etcd's certificates, or set `etcd.runAs: root` in the inventory",
            Quota => "set etcd.quotaBytes in the inventory",
            _ =>
                $"set --{setting} under etcd.extraArguments in the inventory; a file that it names must be on the hosts",
        };
}

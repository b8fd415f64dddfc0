using Dr.Infrastructure.Yaml;
using Dr.Modules.Topology;
using Dr.Recovery;

namespace Dr.Sources.Etcd.Planning;

/// <summary>The <c>etcd:</c> part of an inventory. Without <c>members</c> every host of the role gets one with the usual ports.</summary>
internal static class EtcdSection
{
    // Without these keys, a member has the values of the unit on its host.
    private static readonly string[] s_memberKeys = ["clientUrl", "peerUrl", "dataDirectory"];

    public static EtcdInventory Read(YamlSection? section, YamlSection root, IReadOnlyList<HostEntry> hosts)
    {
        if (section is null)
        {
            return new EtcdInventory
            {
                Members = [.. hosts.Select(host => EtcdMemberEntry.On(host, "http"))],
                MemberKeys = Array.Empty<string>().ToLookup(key => key),
            };
        }

        var tls = section.Section("tls") is { } tlsSection ? Files(tlsSection) : null;
        var peer = section.Section("peerTls") is { } peerSection ? Files(peerSection) : tls;
        var client = section.Section("clientTls") is { } clientSection ? ClientFiles(clientSection) : tls?.ForClient();
        var scheme = tls is null ? "http" : "https";
        var members = section.List(
            "members",
            member => (Entry: ReadMember(member, root, hosts, scheme), Keys: s_memberKeys.Where(member.Has).ToList())
        );
        var etcd = new EtcdInventory
        {
            MemberKeys = members
                .SelectMany(member => member.Keys, (member, key) => (member.Entry.Name, key))
                .ToLookup(pair => pair.Name, pair => pair.key),
            Members = section.Has("members")
                ? [.. members.Select(member => member.Entry)]
                : [.. hosts.Select(host => EtcdMemberEntry.On(host, scheme))],
            Binaries = section.OptionalPath("binaries"),
            Unit = section.Optional("unit", Unit, EtcdInventory.UsualUnit),
            QuotaBytes = section.Optional<long?>("quotaBytes", text => YamlValues.Bytes(text), null),
            MaxRequestBytes = section.Optional<long?>("maxRequestBytes", text => YamlValues.Bytes(text), null),
            Tls = tls,
            PeerTls = peer,
            ClientTls = client,
            ClientCertAuth = section.Optional<bool?>("clientCertAuth", text => YamlValues.Boolean(text), null),
            RunAs = section.Optional<string?>("runAs", Account, null),
            ExtraArguments = section.Values("extraArguments", ExtraArgument),
            User = section.OptionalText("user"),
            PasswordFile = section.OptionalPath("passwordFile"),
            OldEndpoints = section.Has("oldEndpoints") ? section.Endpoints("oldEndpoints") : null,
        };
        if (etcd.User is null != etcd.PasswordFile is null)
        {
            section.Problem("'etcd.user' and 'etcd.passwordFile' must be set together");
        }

        return etcd;
    }

    private static EtcdMemberEntry ReadMember(
        YamlSection member,
        YamlSection root,
        IReadOnlyList<HostEntry> hosts,
        string scheme
    )
    {
        var name = member.RequiredText("name");
        var on = member.OptionalText("host") ?? name;
        var host = hosts.FirstOrDefault(host => host.Name == on);
        if (host is null)
        {
            member.Problem($"'{member.Name}' is on '{on}', which is not a host with the role etcd");
        }

        var otherwise = EtcdMemberEntry.On(host ?? new HostEntry(on, "unknown", HostEntry.Local, "/", null), scheme);
        return new EtcdMemberEntry(
            name,
            on,
            Url(member, "clientUrl", otherwise.ClientUrl),
            Url(member, "peerUrl", otherwise.PeerUrl),
            Directory(member, "dataDirectory") ?? otherwise.DataDirectory
        )
        {
            WalDirectory = Directory(member, "walDirectory"),
            Tls = member.Section("tls", Files),
            PeerTls = member.Section("peerTls", Files),
        };

        static string? Directory(YamlSection member, string key) =>
            member.OptionalPath(key) is { } path ? Path.TrimEndingDirectorySeparator(path) : null;

        static Uri Url(YamlSection member, string key, Uri otherwise) =>
            member.Optional(key, YamlValues.HttpUrl, otherwise) ?? otherwise;
    }

    // Users write the name with or without the suffix, and a file name is built from it.
    private static string Unit(string text) => YamlValues.Unit(text).Replace(".service", "", StringComparison.Ordinal);

    private static TlsFiles Files(YamlSection section) =>
        new(section.RequiredPath("ca"), section.RequiredPath("certificate"), section.RequiredPath("key"));

    private static ClientTlsFiles ClientFiles(YamlSection section)
    {
        section.RefuseHalf("certificate", "key");
        return new(section.RequiredPath("ca"), section.OptionalPath("certificate"), section.OptionalPath("key"));
    }

    private static string Account(string text) =>
        text is [not '-', ..] && text.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '_' or '-' or '.')
            ? text
            : throw new FormatException($"'{text}' is not a valid account name");

    // These flags set the members' identity and data location. Overriding them would contradict the plan.
    private static string ExtraArgument(string text)
    {
        string[] ours =
        [
            "--name",
            "--data-dir",
            "--wal-dir",
            "--initial-cluster",
            "--initial-advertise-",
            "--listen-client-",
            "--listen-peer-",
            "--advertise-",
            "--quota-backend-bytes",
        ];
        return !text.StartsWith("--", StringComparison.Ordinal)
                ? throw new FormatException($"'{text}' must begin with --")
            : ours.Any(argument => text.StartsWith(argument, StringComparison.Ordinal))
                ? throw new FormatException($"'{text}' is decided by the plan; remove it")
            : text;
    }
}

using System.Text.Json.Serialization;
using Dr.Errors;
using Dr.Infrastructure.KeyMaterial;
using Dr.Recovery;

namespace Dr.Modules.Topology;

/// <summary>The etcd members to create. Exactly one per host.</summary>
public sealed record EtcdInventory
{
    /// <summary>The unit name that packages use.</summary>
    public const string UsualUnit = "etcd";

    public required IReadOnlyList<EtcdMemberEntry> Members { get; init; }

    /// <summary>The folder of <c>etcd</c> and its tools on every host; null: the host's PATH.</summary>
    public string? Binaries { get; init; }

    /// <summary>The member's systemd unit on a remote host, without <c>.service</c>. The restore keeps it if it is configured, and otherwise writes it.</summary>
    public string Unit { get; init; } = UsualUnit;

    /// <summary>Null: as the planner decides.</summary>
    public long? QuotaBytes { get; init; }

    /// <summary>Null: etcd's own default, 1.5 MiB.</summary>
    public long? MaxRequestBytes { get; init; }

    /// <summary>Of the client port, as files on the hosts; null: plain HTTP.</summary>
    public TlsFiles? Tls { get; init; }

    /// <summary>Of the peer port, as files on the hosts.</summary>
    public TlsFiles? PeerTls { get; init; }

    /// <summary>Whether members require client certificates; null: as before the restore.</summary>
    public bool? ClientCertAuth { get; init; }

    /// <summary>The account of the members on remote hosts; null: as before the restore.</summary>
    public string? RunAs { get; init; }

    /// <summary>The files on this machine that are used to verify the restored cluster.</summary>
    public ClientTlsFiles? ClientTls { get; init; }

    /// <summary>Used instead of <see cref="ClientTls"/> if the run has issued its own certificate. Never stored in the plan.</summary>
    [JsonIgnore]
    public ClientCredentials? Credentials { get; init; }

    /// <summary>Whether the run issues the certificates that the hosts lack. Never stored in the plan.</summary>
    [JsonIgnore]
    public bool IssuesCertificates { get; init; }

    /// <summary>Runs the members if they are not systemd units, as in a kubeadm cluster. Never stored in the plan.</summary>
    [JsonIgnore]
    public IMemberRuntime? Runtime { get; init; }

    /// <summary>Further arguments of every member.</summary>
    public IReadOnlyList<string> ExtraArguments { get; init; } = [];

    /// <summary>The user for verification if authentication is enabled; <see cref="PasswordFile"/> is on this machine.</summary>
    public string? User { get; init; }

    public string? PasswordFile { get; init; }

    /// <summary>Client URLs of the old cluster, which must not respond. Null for those that the manifest recorded.</summary>
    public IReadOnlyList<Uri>? OldEndpoints { get; init; }

    /// <summary>The keys that the file sets for each member, by its name. Null in a stored plan.</summary>
    [JsonIgnore]
    public ILookup<string, string>? MemberKeys { get; init; }

    /// <summary>The members as the file describes them, once <see cref="Members"/> includes what was found on the hosts.</summary>
    public IReadOnlyList<EtcdMemberEntry>? Declared { get; init; }

    /// <summary>The longest election timeout that is known for the cluster; null for etcd's default of one second.</summary>
    public TimeSpan? ElectionTimeout { get; init; }

    /// <summary>The additional time that elections may take. Each takes up to two timeouts, and a split vote needs another.</summary>
    [JsonIgnore]
    public TimeSpan ElectionDelay => 4 * (ElectionTimeout ?? TimeSpan.Zero);

    /// <summary>This section without what was found on the hosts.</summary>
    public EtcdInventory AsDeclared() =>
        this with
        {
            Members = Declared ?? Members,
            Declared = null,
            ElectionTimeout = null,
        };

    public TlsFiles? TlsOf(EtcdMemberEntry member) => (member.Tls ?? Tls)?.For(member.Name);

    public TlsFiles? PeerTlsOf(EtcdMemberEntry member) =>
        (member.PeerTls ?? (PeerTls == Tls ? member.Tls : null) ?? PeerTls)?.For(member.Name);

    /// <exception cref="DrException">The inventory names no such member (<see cref="ErrorCode.Usage"/>).</exception>
    public EtcdMemberEntry Required(string member) =>
        Members.SingleOrDefault(entry => entry.Name == member)
        ?? throw new DrException(
            ErrorCode.Usage,
            $"the inventory has no etcd member '{member}'",
            $"it has {string.Join(", ", Members.Select(entry => entry.Name))}"
        );

    public EtcdMemberEntry MemberOn(string host) => Members.Single(member => member.Host == host);
}

/// <summary>One member.</summary>
public sealed record EtcdMemberEntry(string Name, string Host, Uri ClientUrl, Uri PeerUrl, string DataDirectory)
{
    /// <summary>The name of the dead member whose place it takes, if that differs from its own.</summary>
    public string? Replaces { get; init; }

    /// <summary>Null if the write-ahead log is at its default place in <see cref="DataDirectory"/>.</summary>
    public string? WalDirectory { get; init; }

    /// <summary>Replaces <see cref="EtcdInventory.Tls"/> for this member.</summary>
    public TlsFiles? Tls { get; init; }

    /// <summary>Replaces <see cref="EtcdInventory.PeerTls"/> for this member.</summary>
    public TlsFiles? PeerTls { get; init; }

    /// <summary>The configured etcd unit that its host had before the run; null if it had none.</summary>
    public MemberService? Installed { get; init; }

    /// <summary>The member of a host, with the usual ports and a data directory below the host's directory.</summary>
    public static EtcdMemberEntry On(HostEntry host, string scheme)
    {
        // why: a missing address has been reported already, and reading continues
        Uri Url(int port) => new UriBuilder(scheme, host.Address.Length > 0 ? host.Address : "unknown", port).Uri;
        return new(host.Name, host.Name, Url(2379), Url(2380), $"{host.Directory}/etcd/data");
    }

    /// <summary>Where a run keeps the data that it found in <see cref="DataDirectory"/>. Dr never removes it.</summary>
    public string KeptBeside(RunId run) => DataDirectory + KeptSuffix(run);

    public static string KeptSuffix(RunId run) => $".before-{run}";
}

/// <summary>PEM files of a client. It has no certificate if the members require none.</summary>
public sealed record ClientTlsFiles(string Ca, string? Certificate = null, string? Key = null);

/// <summary>PEM files. <c>{member}</c> in a path stands for the member's name.</summary>
public sealed record TlsFiles(string Ca, string Certificate, string Key)
{
    public TlsFiles For(string member) => new(Fill(Ca, member), Fill(Certificate, member), Fill(Key, member));

    public ClientTlsFiles ForClient() => new(Ca, Certificate, Key);

    private static string Fill(string path, string member) =>
        path.Replace("{member}", member, StringComparison.Ordinal);
}

using System.Globalization;
using Dr.Infrastructure.Hosts;
using Dr.Modules.Topology;
using Dr.Sources.Etcd.Planning;
using Dr.Sources.Etcd.Services;

namespace Dr.Sources.Etcd.Recovery;

/// <summary>The settings of a site's own unit that contradict the inventory or the restored data. All others are kept. Pure.</summary>
internal sealed class UnitOverrides(EtcdInventory etcd, EtcdMemberEntry member, EtcdUnit unit, StartOptions options)
{
    private readonly MemberService _service = unit.Service;

    /// <summary>By flag name. An empty value turns the setting off.</summary>
    public IReadOnlyDictionary<string, string> Flags =>
        field ??= EtcdFlags
            .OfArguments(SetupRule.ExtraArguments(etcd, member))
            .UnionBy(
                Storage()
                    .Concat(Addresses())
                    .Concat(ClientTls())
                    .Concat(PeerTls())
                    .Select(flag => KeyValuePair.Create(flag.Name, flag.Value)),
                flag => flag.Key
            )
            .Where(flag => (_service.Get(flag.Key) ?? "") != flag.Value)
            .ToDictionary();

    public string? User => etcd.RunAs is { } user && user != _service.User ? user : null;

    public string? Program =>
        etcd.Binaries is not null && options.Server != unit.Command.Program ? options.Server : null;

    /// <summary>The names of all that is overridden.</summary>
    public IReadOnlyList<string> Names =>
        [
            .. Flags.Keys.Select(flag => $"--{flag}"),
            .. new[] { User is null ? null : "the account", Program is null ? null : "the program" }.OfType<string>(),
        ];

    /// <summary>The unit's command with the overrides.</summary>
    /// <param name="initialCluster">For a member that joins; otherwise null.</param>
    public ServiceDefinition Apply(ServiceDefinition named, string? initialCluster)
    {
        var bootstrap = new Dictionary<string, string> { ["initial-cluster-state"] = "existing" };
        if (initialCluster is not null)
        {
            bootstrap["initial-cluster"] = initialCluster;
        }

        // etcd refuses a flag whose variable is set too, and discovery beside a member list.
        var command = unit.Command;
        var flags = bootstrap
            .UnionBy(Flags, flag => flag.Key)
            .UnionBy(command.Explicit, flag => flag.Key)
            .Where(flag => !IsDropped(flag.Key))
            .ToList();
        var unset = flags
            .Select(flag => flag.Key)
            .Union(command.Environment.Keys.Where(flag => command.HasConfigFile || IsDropped(flag)));
        return named with
        {
            User = User,
            Arguments =
            [
                "/usr/bin/env",
                .. unset.SelectMany(flag => new[] { "-u", EtcdFlags.Variable(flag) }),
                // A wrapper, which may well be called etcd, would ignore the flags.
                command.Explicit.Count > 0
                && EtcdFlags.IsServer(command.Program)
                    ? Program ?? command.Program
                    : options.Server,
                .. flags.Select(EtcdFlags.Argument),
            ],
        };

        bool IsDropped(string flag) =>
            initialCluster is not null && flag.StartsWith("discovery", StringComparison.Ordinal);
    }

    /// <summary>Whether the unit already has what a first start in that cluster needs.</summary>
    public bool CanJoin(string initialCluster) =>
        _service.Get("initial-cluster-state") == "existing"
        && (_service.Get("initial-cluster") ?? "").Split(',').ToHashSet().SetEquals(initialCluster.Split(','));

    private IEnumerable<(string Name, string Value)> Storage()
    {
        yield return ("data-dir", member.DataDirectory);
        yield return ("wal-dir", member.WalDirectory ?? _service.Get("wal-dir") ?? "");
        var quota =
            long.TryParse(_service.Get("quota-backend-bytes"), out var bytes) && bytes != 0
                ? bytes
                : QuotaRule.EtcdDefault;
        if (etcd.QuotaBytes is null ? quota > 0 && quota < options.NeededBytes : quota != etcd.QuotaBytes)
        {
            yield return ("quota-backend-bytes", options.QuotaBytes.ToString(CultureInfo.InvariantCulture));
        }

        if (etcd.MaxRequestBytes is { } request)
        {
            yield return ("max-request-bytes", request.ToString(CultureInfo.InvariantCulture));
        }

        if (options.ServesV2)
        {
            yield return ("enable-v2", "true");
        }

        // Left over from a manual recovery, it would make each member a cluster of its own.
        if (_service.IsOn("force-new-cluster"))
        {
            yield return ("force-new-cluster", "false");
        }
    }

    private IEnumerable<(string Name, string Value)> Addresses()
    {
        var hasMoved = !Listeners.Of(_service, "initial-advertise-peer-urls").Contains(member.PeerUrl);
        var listeners = Listeners.Of(_service, "listen-client-urls");
        var isServed = Listeners.Serve(listeners, member.ClientUrl);
        if (!isServed)
        {
            yield return ("listen-client-urls", Listeners.Text(Listeners.Merge(listeners, member.ClientUrl)));
        }

        if (!isServed || hasMoved)
        {
            yield return ("advertise-client-urls", Listeners.Text(member.ClientUrl));
        }

        if (!Listeners.Serve(Listeners.Of(_service, "listen-peer-urls"), member.PeerUrl))
        {
            yield return ("listen-peer-urls", Listeners.Text(Listeners.For(member.PeerUrl)));
        }

        if (hasMoved)
        {
            yield return ("initial-advertise-peer-urls", Listeners.Text(member.PeerUrl));
        }
    }

    private IEnumerable<(string Name, string Value)> ClientTls() =>
        member.ClientUrl.Scheme == Uri.UriSchemeHttps && etcd.TlsOf(member) is { } files
            ? Tls("", files, etcd.ClientCertAuth ?? (HasTls("") ? null : options.ClientCertAuth))
            : [];

    private IEnumerable<(string Name, string Value)> PeerTls() =>
        member.PeerUrl.Scheme == Uri.UriSchemeHttps
        && etcd.PeerTlsOf(member) is { } files
        && (SetupRule.SetsPeerTls(etcd, member) || !HasTls("peer-"))
            ? Tls("peer-", files, HasTls("peer-") ? null : true)
            : [];

    private bool HasTls(string prefix) =>
        _service.Get($"{prefix}cert-file") is not null || _service.IsOn($"{prefix}auto-tls");

    /// <param name="requiresCertificates">Null: as the unit has it.</param>
    private IEnumerable<(string Name, string Value)> Tls(string prefix, TlsFiles files, bool? requiresCertificates)
    {
        var before = _service.RequiresCertificates(prefix);
        yield return ($"{prefix}cert-file", files.Certificate);
        yield return ($"{prefix}key-file", files.Key);
        yield return ($"{prefix}trusted-ca-file", requiresCertificates ?? before ? files.Ca : "");
        if (requiresCertificates is { } after && after != before)
        {
            yield return ($"{prefix}client-cert-auth", after ? "true" : "false");
        }
    }
}

using Dr.Infrastructure.Hosts;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Sources.Etcd.Planning;
using Dr.Sources.Etcd.Services;

namespace Dr.Sources.Etcd.Recovery;

/// <summary>The service that Dr installs for a member whose host has no configured unit. Pure.</summary>
internal static class EtcdServiceDefinition
{
    /// <param name="access">Null if the host has everything that the captured settings need.</param>
    /// <param name="initialCluster">For a member that joins a running cluster; otherwise null.</param>
    public static ServiceDefinition Of(
        RestorePlan plan,
        EtcdMemberEntry member,
        HostAccess? access = null,
        string? initialCluster = null
    )
    {
        var etcd = plan.Inventory.RequiredEtcd;
        var options = StartOptions.Of(plan, member);
        var reference = options.Setup?.Reference;
        IReadOnlyList<string> arguments =
        [
            .. Own(plan.Inventory, member, reference),
            .. initialCluster is null && plan.Etcd is { } restored
                ? new[] { $"--initial-cluster={restored.InitialCluster}", $"--initial-cluster-token={restored.Token}" }
                : [$"--initial-cluster={initialCluster}"],
            // etcd ignores this while it has data. Without data it fails, where `new` would found an empty cluster.
            "--initial-cluster-state=existing",
            $"--quota-backend-bytes={options.QuotaBytes}",
            .. options.ServesV2 ? [V2Rule.Flag] : Array.Empty<string>(),
            .. Tls("--", etcd.TlsOf(member), options.ClientCertAuth),
            .. PeerTls(etcd, member, reference),
            .. SetupRule.ExtraArguments(etcd, member),
        ];
        return Named(plan.Inventory, member) with
        {
            Arguments = [options.Server, .. arguments],
            // As variables, because another version of etcd ignores those that it does not know, but refuses such flags.
            Environment = Inherited(reference, member)
                .ExceptBy(EtcdFlags.OfArguments(arguments).Keys, flag => flag.Key)
                .Where(flag => !HostAccess.FilesOf(flag.Value).Intersect(access?.MissingFiles ?? []).Any())
                .ToDictionary(flag => EtcdFlags.Variable(flag.Key), flag => flag.Value),
            User = etcd.RunAs is not null || access?.Obstacle is null ? HostAccess.UserOf(etcd, reference) : null,
            RequiredDirectories = DirectoriesOf(member),
        };
    }

    /// <summary>The service's name and folder, which need no plan: enough to check its state and stop it.</summary>
    public static ServiceDefinition Named(Inventory inventory, EtcdMemberEntry member)
    {
        var host = inventory.Host(member.Host);
        // On a dedicated machine the member has the old etcd's unit name, so that there is never a second one.
        var name = host.Kind == HostEntry.OverSsh ? inventory.RequiredEtcd.Unit : $"etcd-{member.Name}";
        return new ServiceDefinition(name, $"{host.Directory}/.dr", []);
    }

    /// <summary>The directories without which a member has no data. A mount point that is not mounted lacks the first.</summary>
    public static IReadOnlyList<string> DirectoriesOf(EtcdMemberEntry member) =>
        [.. new[] { $"{member.DataDirectory}/member", member.WalDirectory }.OfType<string>()];

    /// <summary>What runs members on that host: the kubelet in a kubeadm cluster, otherwise the host's service manager.</summary>
    public static IHostServices RunnerOn(IHost host, Inventory inventory) =>
        inventory.RequiredEtcd.Runtime?.On(host) ?? host.Services;

    /// <summary>A member's client listen URLs: its own address and, on a dedicated machine, the loopback address for local clients.</summary>
    public static IReadOnlyList<Uri> ClientListeners(
        Inventory inventory,
        EtcdMemberEntry member,
        MemberService? reference = null
    ) =>
        // Local hosts share this machine's loopback address, and a port can be bound only once.
        inventory.Host(member.Host).Kind == HostEntry.OverSsh
            ? Listeners.Merge(reference?.Urls("listen-client-urls") ?? [], member.ClientUrl)
            : [Listeners.For(member.ClientUrl)];

    private static IEnumerable<string> Own(Inventory inventory, EtcdMemberEntry member, MemberService? reference)
    {
        yield return $"--name={member.Name}";
        yield return $"--data-dir={member.DataDirectory}";
        if (member.WalDirectory is { } wal)
        {
            yield return $"--wal-dir={wal}";
        }

        yield return $"--listen-client-urls={Listeners.Text(ClientListeners(inventory, member, reference))}";
        yield return $"--advertise-client-urls={EtcdPlanner.Text(member.ClientUrl)}";
        yield return $"--listen-peer-urls={Listeners.Text(Listeners.For(member.PeerUrl))}";
        yield return $"--initial-advertise-peer-urls={EtcdPlanner.Text(member.PeerUrl)}";
        yield return "--logger=zap";
        if (inventory.RequiredEtcd.MaxRequestBytes is { } bytes)
        {
            yield return $"--max-request-bytes={bytes}";
        }
    }

    private static IEnumerable<KeyValuePair<string, string>> Inherited(
        MemberService? reference,
        EtcdMemberEntry member
    ) =>
        from flag in reference?.Settings ?? new Dictionary<string, string>()
        where EtcdFlags.IsPortable(flag.Key)
        select flag.Key == EtcdFlags.MetricsUrls
            ? KeyValuePair.Create(
                flag.Key,
                Listeners.Text(
                    reference!
                        .Urls(flag.Key)
                        .Where(url => url.Scheme == "http" || member.ClientUrl.Scheme == "https")
                        .Select(url => Listeners.Moved(url, member.ClientUrl))
                )
            )
            : flag;

    // Members that generate their peer certificates cannot join members that require signed ones.
    private static IEnumerable<string> PeerTls(EtcdInventory etcd, EtcdMemberEntry member, MemberService? reference) =>
        reference?.IsOn("peer-auto-tls") == true && !SetupRule.SetsPeerTls(etcd, member)
            ? ["--peer-auto-tls"]
            : Tls("--peer-", etcd.PeerTlsOf(member), requiresCertificates: true);

    private static IEnumerable<string> Tls(string prefix, TlsFiles? files, bool requiresCertificates) =>
        files is null
            ? []
            :
            [
                .. requiresCertificates
                    ? new[] { $"{prefix}client-cert-auth", $"{prefix}trusted-ca-file={files.Ca}" }
                    : [],
                $"{prefix}cert-file={files.Certificate}",
                $"{prefix}key-file={files.Key}",
            ];
}

using Dr.Infrastructure.Hosts;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Sources.Etcd.Planning;

namespace Dr.Sources.Etcd.Recovery;

/// <summary>Finds the stock etcd tools on a host and detects their capabilities.</summary>
internal static class EtcdTools
{
    private const string Hint =
        "install etcd with etcdutl (before 3.5: etcdctl) there, or set etcd.binaries in the inventory; for a kubeadm cluster, write the inventory with `dr-restore inventory`";

    private const string Script = """
        find() { if [ -n "$1" ]; then [ -x "$1/$2" ] && echo "$1/$2"; else command -v "$2"; fi; }
        server=$(find "$1" etcd) || { echo "there is no etcd in ${1:-PATH}" >&2; exit 1; }
        restorer=$(find "$1" etcdutl) || restorer=$(find "$1" etcdctl) || { echo "there is neither etcdutl nor etcdctl in ${1:-PATH}" >&2; exit 1; }
        version=$("$server" --version) || { echo "$server --version failed" >&2; exit 1; }
        echo "$version" | sed -n 's/^etcd Version: *//p'
        echo "$server"; echo "$restorer"
        ETCDCTL_API=3 "$restorer" snapshot restore --help 2>&1 | grep -c -e --bump-revision
        exit 0
        """;

    /// <summary>The tools that restore and serve a member on that host.</summary>
    /// <exception cref="HostException">They are missing, or the host runs etcd as a static pod and the inventory does not say so.</exception>
    public static async Task<EtcdToolFacts> FindAsync(
        IHost host,
        Inventory inventory,
        EtcdSourceFacts source,
        CancellationToken cancellationToken
    )
    {
        var entry = inventory.Host(host.Name);
        if (inventory.RequiredEtcd.Runtime is { } runtime)
        {
            // The new static pods run the same image as the captured ones.
            return EtcdToolFacts.InImage(source.ServerVersion ?? "", runtime.RestorerOn(entry));
        }

        return await StaticPodConflict.FindAsync(host, entry, cancellationToken) is { } conflict
            ? throw new HostException(conflict.Message, conflict.Hint)
            : await ProbeAsync(host, inventory.RequiredEtcd.Binaries, cancellationToken);
    }

    /// <exception cref="HostException">The tools are missing or do not run.</exception>
    public static async Task<EtcdToolFacts> ProbeAsync(
        IHost host,
        string? binaries,
        CancellationToken cancellationToken,
        string hint = Hint
    )
    {
        var result = await host.RunAsync(HostCommand.Shell(Script, binaries ?? ""), cancellationToken);
        var tools =
            result.Succeeded
            && result.Output.Split('\n') is [{ Length: > 0 } version, var server, var restorer, var bump, ..]
                ? new EtcdToolFacts(version.Trim(), server, restorer, bump.Trim() != "0")
                : throw new HostException($"cannot use the etcd tools of {host.Name}: {result.LastLine}", hint);
        return tools.LacksEtcdutl()
            ? throw new HostException(
                $"cannot use the etcd tools of {host.Name}: etcdctl of {tools.Version} cannot restore a snapshot, and etcdutl is missing",
                hint
            )
            : tools;
    }
}

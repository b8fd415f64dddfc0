using Dr.Infrastructure.Hosts;
using Dr.Modules.Sandboxes;
using Dr.Modules.Topology;
using Dr.Randomness;
using Dr.Recovery;
using Dr.Sources.Etcd.Client;
using Dr.Sources.Etcd.Client.Wire;
using Dr.Sources.Etcd.Planning;
using Google.Protobuf;

namespace Dr.Sources.Etcd.Recovery;

/// <summary>The sandbox hosts, five by default: folders, loopback addresses, and certificates that keep other clients out.</summary>
public static class SandboxMembers
{
    public const string Hint =
        "run `dr-service tools fetch`; or install etcd with etcdutl on this machine (it need not run), or name its folder under clusters[].proof.binaries.etcd in dr.yaml";

    private const int Count = 5;

    // Within etcd's default limits for one transaction.
    private const int MaxOperations = 128;
    private const int MaxBatchSize = 1 << 20;

    private const string Inspect = """
        has() { if [ -n "$1" ]; then [ -x "$1/$2" ]; else command -v "$2"; fi; }
        has "$1" etcd && { has "$1" etcdutl || has "$1" etcdctl; }
        """;

    /// <summary>Whether the tools are installed. The restore finds out whether they work, since a failure may be temporary.</summary>
    /// <exception cref="HostException">The check could not be run.</exception>
    public static async Task<bool> CanRunAsync(Sandbox sandbox, string? binaries, CancellationToken cancellationToken)
    {
        var result = await sandbox.Host.RunAsync(HostCommand.Shell(Inspect, binaries ?? ""), cancellationToken);
        return result.Succeeded;
    }

    public static Inventory Add(
        Inventory inventory,
        Sandbox sandbox,
        string? binaries,
        IRandomSource random,
        int count = Count
    )
    {
        var free = FreeLoopback.Find(count, random);
        var files = SandboxCertificates.Create(sandbox.NewFolder("tls"), free.Addresses, sandbox.Clock, random);
        var hosts = free
            .Addresses.Select(
                (address, index) =>
                    new HostEntry($"sandbox-{index + 1}", address, HostEntry.Local, sandbox.PathOf($"node-{index + 1}"))
            )
            .ToList();
        return inventory with
        {
            Hosts = hosts,
            Etcd = new EtcdInventory
            {
                Members = [.. hosts.Select((host, index) => Member(host, $"etcd-{index + 1}", free.Port))],
                Binaries = binaries,
                Tls = files.Server,
                PeerTls = files.Server,
                ClientTls = files.Client.ForClient(),
                // The real members keep serving while their point is proven. They and the sandbox are isolated from each other.
                OldEndpoints = [],
            },
        };
    }

    private static EtcdMemberEntry Member(HostEntry host, string name, int port) =>
        new(
            name,
            host.Name,
            new Uri($"https://{host.Address}:{port}"),
            new Uri($"https://{host.Address}:{port + 1}"),
            Path.Combine(host.Directory, "etcd", "data")
        );

    /// <summary>Writes keys to the first member of a sandbox.</summary>
    /// <param name="values">Each key at most once.</param>
    public static async Task PutAsync(
        EtcdInventory sandbox,
        IEnumerable<(byte[] Key, byte[] Value)> values,
        TimeProvider clock,
        CancellationToken cancellationToken
    )
    {
        using var member = new EtcdMember(
            sandbox.Members[0].ClientUrl,
            EtcdConnections.Options(sandbox, TimeSpan.FromSeconds(30)),
            clock
        );
        var batch = new TxnRequest();
        var size = 0;
        foreach (var (key, value) in values)
        {
            if (batch.Success.Count == MaxOperations || (size > 0 && size + value.Length > MaxBatchSize))
            {
                await member.TransactAsync(batch, cancellationToken);
                (batch, size) = (new TxnRequest(), 0);
            }

            var put = new PutRequest { Key = ByteString.CopyFrom(key), Value = ByteString.CopyFrom(value) };
            batch.Success.Add(new RequestOp { RequestPut = put });
            size += key.Length + value.Length;
        }

        await member.TransactAsync(batch, cancellationToken);
    }
}

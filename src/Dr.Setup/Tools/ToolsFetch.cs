using System.IO.Compression;
using System.Security.Cryptography;
using Dr.Application.Configuration;
using Dr.Application.Tools;
using Dr.Distributions.Capture;
using Dr.Distributions.Model;
using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.NodeAccess;
using Dr.Modules.Sandboxes;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Runs;
using Dr.Signing;
using Dr.Sources.Etcd;
using Dr.Sources.Etcd.Capture;
using Dr.Sources.Kubeadm.Capture;
using Dr.Sources.Kubernetes.Capture;
using Dr.Stores;

namespace Dr.Setup.Tools;

/// <summary>
/// Copies etcd, etcdutl and kube-apiserver from the cluster, to this machine and into every store. Proofs run them, so only a user's command
/// may call this: a compromised cluster must not be able to run code here.
/// </summary>
public sealed class ToolsFetch(DrConfiguration configuration, ClusterOptions cluster, ProgramEnvironment environment)
{
    private readonly List<Finding> _findings = [];

    /// <returns>What was not fetched or stored.</returns>
    /// <exception cref="DrException">The signing key is missing, or the programs cannot be installed here.</exception>
    public async Task<IReadOnlyList<Finding>> RunAsync(
        IProgress<RunEvent> progress,
        CancellationToken cancellationToken
    )
    {
        using var key = new ConfiguredKeys(configuration, environment.Variable).ReadSigningKey();
        await StoredTools.UpdateAsync(configuration, cluster, environment, cancellationToken);

        var folder = new ToolFolder(cluster.Proof);
        // The one program of k3s has both servers inside.
        var fetched =
            cluster.Source<DistributionOptions>()?.Distribution == Distribution.K3s
                ? PackOwnApiServer()
                : await FetchServersAsync(progress, cancellationToken);
        if (fetched.Count == 0)
        {
            return _findings;
        }

        // A server that is down today keeps its earlier copy.
        fetched.AddRange([
            .. from tool in folder.Read()?.Programs ?? []
            where !fetched.Exists(item => Tool.FolderOf(item.Tool.Name) == Tool.FolderOf(tool.Name))
            select Pack(folder.PathOf(tool), tool),
        ]);
        AddOwnEtcdutl(fetched);
        var set = new ToolSet(
            cluster.Name,
            environment.Clock.GetUtcNow(),
            ServerPrograms.Machine,
            [.. fetched.Select(item => item.Tool)]
        );
        var packed = fetched.ToDictionary(item => item.Tool.Name, item => item.Packed);
        await folder.InstallAsync(
            set,
            tool => Task.FromResult<Stream>(new MemoryStream(packed[tool.Name])),
            environment.Clock,
            cancellationToken
        );
        await StoreAsync(set, packed, key, cancellationToken);
        return _findings;
    }

    private static (Tool Tool, byte[] Packed) Pack(string path, Tool tool)
    {
        var content = File.ReadAllBytes(path);
        var packed = new MemoryStream();
        using (var compressor = new GZipStream(packed, CompressionLevel.Fastest))
        {
            compressor.Write(content);
        }

        return (
            tool with
            {
                Sha256 = Convert.ToHexStringLower(SHA256.HashData(content)),
                Size = content.Length,
            },
            packed.ToArray()
        );
    }

    private async Task<List<(Tool Tool, byte[] Packed)>> FetchServersAsync(
        IProgress<RunEvent> progress,
        CancellationToken cancellationToken
    )
    {
        var etcd = cluster.Source<EtcdOptions>();
        List<SshAccess> planes =
        [
            .. cluster.Source<KubeadmOptions>()?.ControlPlanes ?? [],
            .. cluster.Source<DistributionOptions>()?.Servers ?? [],
            .. cluster.Sources.SelectMany(source => source.HostLogins).Select(login => login.Ssh),
        ];
        var members = etcd is { Ssh: { } ssh }
            ? etcd.Connection.Endpoints.Select(url => ssh with { Address = url.IdnHost })
            : [];
        return
        [
            .. etcd is null ? [] : await FetchAsync(Tool.Etcd, [.. members, .. planes], progress, cancellationToken),
            .. cluster.Source<ObjectOptions>() is null
                ? []
                : await FetchAsync(Tool.ApiServer, planes, progress, cancellationToken),
        ];
    }

    // Dr's image has one. The machine that restores takes it from the store.
    private List<(Tool Tool, byte[] Packed)> PackOwnApiServer() =>
        configuration.Release is not null
        && new ServerPrograms(environment.Variable("PATH")).Find(null, Tool.ApiServer) is { } own
            ? [Pack(own, new Tool(Tool.ApiServer, null, "Dr's image", "", 0))]
            : [];

    // Some images have no etcdutl. etcdctl restores a snapshot only before 3.6.
    private void AddOwnEtcdutl(List<(Tool Tool, byte[] Packed)> fetched)
    {
        var tools = fetched.ConvertAll(item => item.Tool);
        if (
            tools.Find(tool => tool.Name == Tool.Etcd) is { } etcd
            && !tools.Exists(tool =>
                tool.Name == Tool.Etcdutl || (tool.Name == Tool.Etcdctl && EtcdModule.EtcdctlRestores(etcd.Version))
            )
            && new ServerPrograms(environment.Variable("PATH")).Find(null, Tool.Etcdutl) is { } own
        )
        {
            fetched.Add(Pack(own, new Tool(Tool.Etcdutl, null, Environment.MachineName, "", 0)));
        }
    }

    private async Task<List<(Tool, byte[])>> FetchAsync(
        string server,
        IReadOnlyList<SshAccess> machines,
        IProgress<RunEvent> progress,
        CancellationToken cancellationToken
    )
    {
        HostException? first = null;
        foreach (var access in machines)
        {
            try
            {
                var programs = await progress.StepAsync(
                    $"tools/{server}",
                    $"copy {server} from {access.Address}",
                    () =>
                        ProgramDownload.RunAsync(
                            HostSet.Reach(access, environment.Clock),
                            server,
                            server == Tool.Etcd ? [Tool.Etcdutl, Tool.Etcdctl] : [],
                            cancellationToken
                        ),
                    found =>
                        string.Join(
                            ", ",
                            found
                                .Select(item => $"{item.Tool.Name} {item.Tool.Version}")
                                .DefaultIfEmpty("it does not run there")
                        )
                );
                if (programs.Count > 0)
                {
                    return programs;
                }
            }
            catch (HostException exception)
            {
                first ??= exception;
            }
        }

        _findings.Add(
            new Finding(
                Severity.Warning,
                Codes.Tools.NotFetched,
                server,
                first?.Message
                    ?? (
                        machines.Count == 0
                            ? "dr.yaml has no login for its machines"
                            : $"no process of that name runs on {string.Join(", ", machines.Select(access => access.Address))}"
                    ),
                first?.Hint
                    ?? $"Dr must log in as root or with sudo, through `kubeadm`, `distribution`, `etcd.ssh` or `keys.hosts`; or install the cluster's version of {server} on this machine"
            )
        );
        return [];
    }

    private async Task StoreAsync(
        ToolSet set,
        Dictionary<string, byte[]> packed,
        SigningKey key,
        CancellationToken cancellationToken
    )
    {
        foreach (
            var (name, options) in configuration
                .Copies.Select(copy => (copy.Name, copy.Store))
                .Prepend((CopyOptions.Primary, configuration.Store))
        )
        {
            var store = ConfiguredStore.Open(options, environment);
            using var connections = store as IDisposable;
            try
            {
                var layout = new StoreLayout(options.Prefix, cluster.Name);
                await StoredTools.PutAsync(store, layout, set, packed, key, cancellationToken);
            }
            catch (StoreException exception)
            {
                var message = $"other machines cannot take the programs from this store: {exception.Message}";
                _findings.Add(new Finding(Severity.Warning, Codes.Tools.NotStored, name, message, exception.Hint));
            }
        }
    }
}

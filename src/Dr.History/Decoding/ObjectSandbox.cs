using Dr.Application.Configuration;
using Dr.Errors;
using Dr.EtcdObjects.Comparison;
using Dr.EtcdObjects.Sandboxes;
using Dr.Findings;
using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.KubernetesApi;
using Dr.Modules.Restores;
using Dr.Modules.Sandboxes;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Sources.Etcd.Browsing;
using Dr.Sources.Kubernetes.Model;
using Dr.Sources.Kubernetes.Planning;
using Dr.Sources.Kubernetes.Selection;

namespace Dr.History.Decoding;

/// <summary>An etcd and an API server that get only the keys which are to be read. Each starts once, when it is first needed.</summary>
internal sealed class ObjectSandbox(Func<Task<Sandbox>> open, ClusterOptions options, ProgramEnvironment environment)
    : IAsyncDisposable
{
    private readonly CancellationTokenSource _end = new();
    private Task<SandboxCluster>? _etcd;
    private Task<ObjectDecoder>? _decoder;

    /// <summary>Starts the servers in the background, without keys for encrypted values.</summary>
    public void Prepare()
    {
        _etcd ??= Task.Run(StartEtcdAsync);
        _decoder ??= StartAsync([], []);
    }

    /// <param name="points">Their key material is searched for the keys.</param>
    /// <param name="keys">The encryption keys of all values that this process may decode.</param>
    /// <exception cref="DrException">The servers do not start.</exception>
    public Task<ObjectDecoder> DecoderAsync(
        IReadOnlyList<RestoreSource.FromPoint> points,
        IReadOnlyCollection<string> keys,
        CancellationToken cancellationToken
    ) => (_decoder ??= StartAsync(points, keys)).WaitAsync(cancellationToken);

    /// <summary>Serves all objects of a point with its changes, apart from Events and Secrets, which no export lists.</summary>
    /// <exception cref="DrException">The servers do not start, or the snapshot is not of the cluster of the objects.</exception>
    public async Task<ServedPart> ServeAsync(RestoreSource.FromPoint source, CancellationToken cancellationToken)
    {
        var keys = await LoadAsync(source, cancellationToken);
        var client = (await DecoderAsync([source], keys, cancellationToken)).Client;
        var facts = ObjectsFacts.Of(source.Point.Manifest);
        if (facts?.ClusterUid is { } uid && uid != await KubeSystem.ReadUidAsync(client, cancellationToken))
        {
            throw OtherCluster(source);
        }

        await AwaitCustomTypesAsync(client, cancellationToken);
        var objects = new ObjectsInventory { Kubeconfig = client.Options.Kubeconfig };
        return new(new Inventory(source.Point.Cluster, []) { Objects = objects }, [.. Older(client, facts)]);
    }

    public static DrException OtherCluster(RestoreSource.FromPoint source) =>
        new(
            ErrorCode.Failed,
            $"the etcd snapshot of point {source.Point.Id} does not have the objects of its cluster below /registry",
            "use a point without a moment and without Secrets; check that clusters[].etcd in dr.yaml is this cluster's etcd"
        );

    public static IEnumerable<Finding> Older(ApiClient client, ObjectsFacts? facts) =>
        Version.TryParse(facts?.ServerVersion.TrimStart('v').Split('-', '+')[0], out var captured)
        && client.Capabilities.Version < new Version(captured.Major, captured.Minor)
            ?
            [
                new(
                    Severity.Warning,
                    Codes.Objects.OlderSandbox,
                    RestoreParts.Objects,
                    $"were read by kube-apiserver {client.Capabilities.Text}, which drops the fields that the cluster's {facts!.ServerVersion} has added",
                    SandboxApiServer.Hint
                ),
            ]
            : [];

    /// <summary>Waits for a start that is in progress, so that no server appears after the sandbox was cleared.</summary>
    public async ValueTask DisposeAsync()
    {
        await _end.CancelAsync();
        await Task.WhenAll(_etcd ?? Task.CompletedTask, _decoder ?? Task.CompletedTask)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (_decoder is { IsCompletedSuccessfully: true })
        {
            (await _decoder).Dispose();
        }

        _end.Dispose();
    }

    private async Task<SandboxCluster> StartEtcdAsync()
    {
        var cluster =
            SandboxCluster.Find(await open(), options.Proof, environment)
            ?? throw SandboxCluster.FindObstacle(options.Proof, environment)!;
        await cluster.StartEtcdAsync(options.Name, _end.Token);
        return cluster;
    }

    private async Task<ObjectDecoder> StartAsync(
        IReadOnlyList<RestoreSource.FromPoint> points,
        IReadOnlyCollection<string> keys
    )
    {
        var cluster = await (_etcd ??= StartEtcdAsync());
        var encryption = await EncryptionFile.FindAsync(points, keys, _end.Token);
        var path = encryption is null ? null : (await open()).PathOf("encryption.yaml");
        if (path is not null)
        {
            await using var file = LocalFiles.Create(path);
            await file.WriteAsync(encryption!.Content, _end.Token);
        }

        return new(cluster, await cluster.StartReaderAsync(path, _end.Token), encryption?.Keys ?? []);
    }

    /// <returns>The encryption keys of all values.</returns>
    private async Task<HashSet<string>> LoadAsync(RestoreSource.FromPoint source, CancellationToken cancellationToken)
    {
        var scratch = (await open()).Folder;
        var etcd = _etcd ??= StartEtcdAsync();
        using var spool = new ValueSpool(scratch);
        var values = new List<(string Key, ValueSpool.Place Place)>();
        var keys = new HashSet<string>();
        await KeyHistory.ReadReplayedAsync(
            source,
            scratch,
            (key, value) =>
            {
                keys.UnionWith(SecretLocks.KeyOf(value) is { } name ? [name] : []);
                if (key.Split('/') is ["", "registry", not ("events" or "secrets"), ..])
                {
                    values.Add((key, spool.Add(value)));
                }
            },
            cancellationToken
        );
        await (await etcd).PutAsync(
            values.Select(value => (KeyText.ToBytes(value.Key), spool.Read(value.Place))),
            cancellationToken
        );
        return keys;
    }

    // A server lists custom types some seconds after it has started. An export would lack them until then.
    private static async Task AwaitCustomTypesAsync(ApiClient client, CancellationToken cancellationToken)
    {
        var custom = new CustomTypes();
        await client.ListAsync(
            ApiTypes.Definitions,
            definition =>
            {
                if (definition.ListAt("spec", "versions").Any(version => version.IsTrueAt("served")))
                {
                    custom.Note(definition);
                }

                return true;
            },
            cancellationToken
        );
        await new Poll(client.Clock, TimeSpan.FromSeconds(30), TimeSpan.FromMilliseconds(250)).UntilAsync(
            AreListedAsync,
            cancellationToken
        );

        async Task<bool> AreListedAsync()
        {
            try
            {
                var listed = (await new Discovery(client, mayLack: true).ReadAsync(cancellationToken)).Preferred;
                return custom.Versions.All(wanted => listed.Any(type => type.Name == wanted.Name));
            }
            catch (ClusterException exception) when (exception.Kind == ClusterErrorKind.Unavailable)
            {
                // A group is not ready yet.
                return false;
            }
        }
    }
}

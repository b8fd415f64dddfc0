using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.FileSystem;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.KeyMaterial;
using Dr.Infrastructure.KubernetesApi;
using Dr.Modules.Restores;
using Dr.Modules.Sandboxes;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Runs;
using Dr.Sources.Etcd;
using Dr.Sources.Etcd.Recovery;
using Dr.Sources.Kubernetes;
using Dr.Sources.Kubernetes.Capture;
using Dr.Sources.Kubernetes.Model;
using Dr.Sources.Kubernetes.Planning;
using Dr.Sources.Kubernetes.Selection;

namespace Dr.Application.Proving;

/// <summary>Restores a point's snapshot with its changes into a sandbox, and starts an API server on it, as a proof does.</summary>
internal sealed class SnapshotApi(ProofOptions options, ProgramEnvironment environment)
{
    private readonly ServerPrograms _programs = new(environment.Variable("PATH"));

    private string? ApiServer => _programs.Find(options.FolderOf(KubernetesModule.ProofPrograms), "kube-apiserver");

    /// <summary>Null if this machine has the programs.</summary>
    public DrException? FindObstacle() =>
        _programs.Find(options.FolderOf(EtcdModule.ProofPrograms), "etcd") is null
            ? new(ErrorCode.Usage, "etcd is not installed on this machine", SandboxMembers.Hint)
        : ApiServer is null ? new(ErrorCode.Usage, "there is no kube-apiserver on this machine", SandboxApiServer.Hint)
        : null;

    public async Task<ServedPart> StartAsync(
        Sandbox sandbox,
        RestoreSource.FromPoint source,
        CancellationToken cancellationToken
    )
    {
        var inventory = SandboxMembers.Add(
            new Inventory(source.Point.Cluster, []),
            sandbox,
            options.FolderOf(EtcdModule.ProofPrograms),
            environment.Random,
            count: 1
        );
        var encryption = WriteEncryptionAsync(sandbox, source, cancellationToken);
        try
        {
            await new SandboxRestore(sandbox, environment, new Progress<RunEvent>()).RunAsync(
                inventory,
                source,
                cancellationToken
            );
        }
        finally
        {
            await ((Task)encryption).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        var locked = encryption.Exception?.InnerException as KeyException;
        using var client = await new SandboxApiServer(sandbox, ApiServer!, inventory)
        {
            EncryptionConfiguration = locked is null ? await encryption : null,
            HasWatchCache = false,
        }.StartAsync(cancellationToken);
        var facts = ObjectsFacts.Of(source.Point.Manifest);
        if (facts?.ClusterUid is { } uid && uid != await KubeSystem.ReadUidAsync(client, cancellationToken))
        {
            throw new DrException(
                ErrorCode.Failed,
                $"the etcd snapshot of point {source.Point.Id} does not have the objects of its cluster below /registry",
                "use a point without a moment and without Secrets; check that clusters[].etcd in dr.yaml is this cluster's etcd"
            );
        }

        await AwaitCustomTypesAsync(client, cancellationToken);
        return new ServedPart(
            inventory with
            {
                Objects = new ObjectsInventory { Kubeconfig = client.Options.Kubeconfig },
            },
            [.. Older(client, facts)]
        )
        {
            SecretsObstacle = locked,
        };
    }

    // A server lists custom types some seconds after it has started. An export would lack them until then.
    private static async Task AwaitCustomTypesAsync(ApiClient client, CancellationToken cancellationToken)
    {
        var (custom, startedAt) = (new CustomTypes(), client.Clock.GetTimestamp());
        await new ObjectList(
            client,
            new("apiextensions.k8s.io", "v1", "CustomResourceDefinition", "customresourcedefinitions", false)
        ).SelectAsync(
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
        while (client.Clock.GetElapsedTime(startedAt) < TimeSpan.FromSeconds(30))
        {
            try
            {
                var listed = (await new Discovery(client, mayLack: true).ReadAsync(cancellationToken)).Preferred.Select(
                    type => type.Name
                );
                if (!custom.Versions.Select(type => type.Name).Except(listed).Any())
                {
                    return;
                }
            }
            catch (ClusterException exception) when (exception.Kind == ClusterErrorKind.Unavailable)
            {
                // A group is not ready yet.
            }

            await Task.Delay(TimeSpan.FromMilliseconds(250), client.Clock, cancellationToken);
        }
    }

    private static IEnumerable<Finding> Older(ApiClient client, ObjectsFacts? facts) =>
        Version.TryParse(facts?.ServerVersion.TrimStart('v').Split('-', '+')[0], out var captured)
        && client.Capabilities.Version < new Version(captured.Major, captured.Minor)
            ?
            [
                new(
                    Severity.Warning,
                    "objects.older-sandbox",
                    RestoreParts.Objects,
                    $"were read by kube-apiserver {client.Capabilities.Text}, which drops the fields that the cluster's {facts!.ServerVersion} has added",
                    SandboxApiServer.Hint
                ),
            ]
            : [];

    /// <returns>The path of the captured EncryptionConfiguration; null if the Secrets are not encrypted.</returns>
    private static async Task<string?> WriteEncryptionAsync(
        Sandbox sandbox,
        RestoreSource.FromPoint source,
        CancellationToken cancellationToken
    )
    {
        using var snapshot = AnonymousFile.Create(sandbox.Folder, "snapshot");
        await source.CopyAsync(EtcdModule.Snapshot, snapshot.Content, cancellationToken);
        var keys = SecretLocks.Read(snapshot.Path, cancellationToken).Keys;
        if (keys.Count == 0)
        {
            return null;
        }

        foreach (
            var entry in source.Point.Manifest.Artifacts.Where(entry =>
                entry.Name.IsKeyMaterial && source.Reader.CanOpen(entry)
            )
        )
        {
            using var tar = new MemoryStream();
            await source.CopyAsync(entry.Name, tar, cancellationToken);
            tar.Position = 0;
            if (BundleArchive.Read(tar).FirstOrDefault(file => HasKeys(file, keys)) is { } found)
            {
                var path = sandbox.PathOf("encryption.yaml");
                await using var file = LocalFiles.Create(path);
                await file.WriteAsync(found.Content, cancellationToken);
                return path;
            }
        }

        throw new KeyException(
            $"cannot read the Secrets of point {source.Point.Id}: they are encrypted with {string.Join(", ", keys)}, and no key material that the identities open has an EncryptionConfiguration for that",
            "add the identity for the key material under identities in dr.yaml, and try again"
        );
    }

    private static bool HasKeys(BundleFile file, IReadOnlyList<string> keys) =>
        file.IsFile
        && KeyReading.Facts(file).Kind == KeyKind.EncryptionConfiguration
        && keys.All(key => KeyReading.Text(file).Contains(key, StringComparison.Ordinal));
}

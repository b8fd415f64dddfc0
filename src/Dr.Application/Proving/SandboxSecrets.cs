using System.Text.Json.Nodes;
using Dr.Errors;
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

namespace Dr.Application.Proving;

/// <summary>Reads Secrets by restoring a point's snapshot into a sandbox and asking an API server there, as a proof does.</summary>
/// <param name="folder">The folder of the sandbox, which is removed afterwards.</param>
public sealed class SandboxSecrets(ProofOptions options, string folder, ProgramEnvironment environment)
    : ISnapshotSecrets
{
    private static readonly ResourceType s_secrets = new("", "v1", "Secret", "secrets", true);

    private readonly ServerPrograms _programs = new(environment.Variable("PATH"));

    private string? ApiServer => _programs.Find(options.FolderOf(KubernetesModule.ProofPrograms), "kube-apiserver");

    public void EnsurePossible(RestoreSource.FromPoint source)
    {
        var (why, hint) =
            !source.Holds.Contains(RestoreParts.Etcd)
                ? ("it holds no etcd snapshot", "choose a point that holds etcd, or leave out --with-secrets")
            : _programs.Find(options.FolderOf(EtcdModule.ProofPrograms), "etcd") is null
                ? ("etcd is not installed on this machine", SandboxMembers.Hint)
            : ApiServer is null ? ("there is no kube-apiserver on this machine", SandboxApiServer.Hint)
            : default;
        if (why is not null)
        {
            throw new DrException(ErrorCode.Usage, $"cannot read the Secrets of point {source.Point.Id}: {why}", hint);
        }
    }

    public async Task<IReadOnlyList<JsonObject>> ReadAsync(
        RestoreSource.FromPoint source,
        Func<JsonObject, bool> isWanted,
        IProgress<RunEvent> progress,
        CancellationToken cancellationToken
    )
    {
        await using var sandbox = await Sandbox.OpenAsync(folder, environment.Clock);
        var inventory = SandboxMembers.Add(
            new Inventory(source.Point.Cluster, []),
            sandbox,
            options.FolderOf(EtcdModule.ProofPrograms),
            environment.Random,
            count: 1
        );
        var encryption = await WriteEncryptionAsync(sandbox, source, cancellationToken);
        await new SandboxRestore(sandbox, environment, progress).RunAsync(inventory, source, cancellationToken);
        using var client = await new SandboxApiServer(sandbox, ApiServer!, inventory)
        {
            EncryptionConfiguration = encryption,
        }.StartAsync(cancellationToken);
        var secrets = await new ObjectList(client, s_secrets).SelectAsync(
            secret => isWanted(secret) ? secret : null,
            cancellationToken
        );
        return [.. secrets.OfType<JsonObject>()];
    }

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
            "add the identity for the key material under identities in dr.yaml and resume, or start a run without --with-secrets"
        );
    }

    private static bool HasKeys(BundleFile file, IReadOnlyList<string> keys) =>
        file.IsFile
        && KeyReading.Facts(file).Kind == KeyKind.EncryptionConfiguration
        && keys.All(key => KeyReading.Text(file).Contains(key, StringComparison.Ordinal));
}

using System.Text.Json.Nodes;
using Dr.Errors;
using Dr.Infrastructure.KubernetesApi;
using Dr.Modules.Restores;
using Dr.Modules.Topology;
using Dr.Runs;
using Dr.Sources.Kubernetes.Model;
using Dr.Sources.Kubernetes.Planning;

namespace Dr.Sources.Kubernetes.Recovery;

/// <summary>Reads the Secrets in a point's etcd snapshot, through an API server in a sandbox.</summary>
internal static class SnapshotSecrets
{
    /// <exception cref="DrException">The source has no Secrets, or this machine cannot read them.</exception>
    public static IPointSandbox Require(RestoreSource source) =>
        source is RestoreSource.FromPoint { Sandbox: { } sandbox }
            ? sandbox.FindObstacle(RestoreParts.Objects) is { } obstacle
                ? throw new DrException(
                    obstacle.Code,
                    $"cannot read the Secrets of point {source.Origin.Point}: {obstacle.Message}",
                    obstacle.Hint
                )
                : sandbox
            : throw new DrException(
                ErrorCode.Usage,
                $"cannot restore Secrets from {source.Origin}: an export has none",
                "give a POINT that holds etcd"
            );

    /// <param name="namespaces">Null for all.</param>
    /// <param name="accept">The media type of the list.</param>
    /// <exception cref="DrException">They cannot be read or decrypted.</exception>
    public static async Task<List<JsonObject>> ListAsync(
        RestoreSource source,
        IEnumerable<string>? namespaces,
        string accept,
        IProgress<RunEvent> progress,
        TimeProvider clock,
        CancellationToken cancellationToken
    )
    {
        var served = await Require(source).StartAsync(RestoreParts.Objects, progress, cancellationToken);
        if (served.SecretsObstacle is { } locked)
        {
            throw locked;
        }

        using var client = await new TargetCluster(served.Inventory.RequiredObjects, clock).ConnectAsync(
            cancellationToken
        );
        var secrets = new List<JsonObject>();
        foreach (var space in namespaces?.Cast<string?>() ?? [null])
        {
            secrets.AddRange(
                await new ObjectList(client, CoreTypes.Secrets, space, accept).SelectAsync(
                    secret => secret,
                    cancellationToken
                )
            );
        }

        return secrets;
    }
}

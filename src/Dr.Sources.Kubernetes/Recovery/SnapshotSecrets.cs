using System.Text.Json.Nodes;
using Dr.Errors;
using Dr.Infrastructure.KubernetesApi;
using Dr.Modules.Restores;
using Dr.Modules.Topology;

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

    /// <inheritdoc cref="IPointSandbox.ReadSecretsAsync"/>
    public static async Task<List<JsonObject>> ListAsync(
        RestoreSource source,
        IEnumerable<string>? namespaces,
        CancellationToken cancellationToken
    ) =>
        [
            .. from secret in await Require(source).ReadSecretsAsync(namespaces?.ToHashSet(), cancellationToken)
            select new ApiAnswer(secret).ToJson(),
        ];
}

using System.Security.Cryptography;
using System.Text;
using Dr.Infrastructure.KubernetesApi;
using Dr.Json;
using Dr.Recovery;

namespace Dr.Distributions.Model;

/// <summary>
/// A Lease that Dr adds to the datastore which it sends. It names the run, so a cluster that serves it has started from that very file.
/// An API server reads JSON as well as protobuf, and no controller acts on this Lease.
/// </summary>
internal static class RestoreMark
{
    public const string Key = "/registry/leases/kube-system/dr-restore";

    public static ObjectName Name { get; } = new(ApiTypes.Leases, ApiCalls.KubeSystem, "dr-restore");

    /// <summary>An API server that encrypts Leases may refuse a plain one, and could then list none.</summary>
    public static bool FitsInto(SnapshotKeys snapshot) =>
        snapshot.Keys.All(key =>
            key.Value is not null || !key.Key.StartsWith("/registry/leases/", StringComparison.Ordinal)
        );

    public static byte[] Of(RestorePlan plan) =>
        DrJson.ToBytes(
            new
            {
                Name.Type.ApiVersion,
                Name.Type.Kind,
                Metadata = new
                {
                    Name.Name,
                    Name.Namespace,
                    Uid = new Guid(SHA256.HashData(Encoding.UTF8.GetBytes($"{plan.Run}")).AsSpan(0, 16)),
                    CreationTimestamp = $"{plan.PlannedAt.UtcDateTime:s}Z",
                },
                Spec = new { HolderIdentity = $"{plan.Run}" },
            }
        );

    public static async Task<bool> IsServedAsync(ApiClient api, RunId run, CancellationToken cancellationToken) =>
        (await api.FindAsync(Name, cancellationToken)).TextAt("spec", "holderIdentity") == $"{run}";
}

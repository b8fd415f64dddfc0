using System.Text.Json.Nodes;
using Dr.Infrastructure.KubernetesApi;

namespace Dr.Sources.Kubernetes.Model;

/// <summary>
/// What a restore must know about CloudNativePG. Its operator adopts the claims of a new Cluster only if the Cluster has no status and the
/// claims have no owner. It takes the primary from their labels. Pure.
/// </summary>
internal static class CloudNativePg
{
    public const string Clusters = $"clusters.{Group}";
    public const string Hibernation = "cnpg.io/hibernation";

    private const string Group = "postgresql.cnpg.io";

    public static bool IsCluster(OwnerReference owner) => owner is { Group: Group, Kind: "Cluster" };

    public static bool Adopts(OwnerReference owner, ObjectName name) =>
        name.Type == ApiTypes.Claims && IsCluster(owner);

    public static bool IsHibernated(JsonObject cluster) => cluster.Annotation(Hibernation) == "on";

    /// <summary>Whether the operator has chosen its first primary. From then on, it sees only the claims that the Cluster owns.</summary>
    public static bool IsInitialized(JsonObject? cluster) => PrimaryOf(cluster) is { Length: > 0 };

    /// <summary>An instance has the name of the claim with its data directory.</summary>
    public static string? PrimaryOf(JsonObject? cluster) => cluster.TextAt("status", "targetPrimary");

    public static bool HasDataOfPrimary(JsonObject claim) =>
        (claim.Label("role") ?? claim.Label("cnpg.io/instanceRole")) == "primary"
        && claim.Label("cnpg.io/pvcRole") == "PG_DATA";

    /// <returns>The field that may make it archive its WAL; null if there is none.</returns>
    public static string? FindArchive(JsonObject cluster)
    {
        if (cluster.At("spec", "backup", "barmanObjectStore") is not null)
        {
            return "spec.backup.barmanObjectStore";
        }

        // The operator offers each segment to every enabled plugin, also without isWALArchiver.
        return cluster
            .ListAt("spec", "plugins")
            .Any(plugin => plugin.At("enabled") is null || plugin.IsTrueAt("enabled"))
            ? "spec.plugins"
            : null;
    }
}

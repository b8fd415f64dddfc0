using System.Text.Json.Nodes;
using Dr.Errors;
using Dr.Infrastructure.KubernetesApi;

namespace Dr.Sources.Kubernetes.Recovery;

/// <summary>Refuses objects that are still being deleted, with advice that keeps the disks which would go with them.</summary>
internal static class Terminations
{
    public const string Retain = "Retain";

    public static bool IsTerminating(JsonObject? live) => live.At("metadata", "deletionTimestamp") is not null;

    public static string? PolicyOf(JsonObject? volume) => volume.TextAt("spec", "persistentVolumeReclaimPolicy");

    public static string RetainCommand(params IEnumerable<string> volumes) =>
        $$$"""`kubectl patch pv {{{string.Join(' ', volumes)}}} -p '{"spec":{"persistentVolumeReclaimPolicy":"Retain"}}'`""";

    /// <exception cref="DrException">The object is being deleted.</exception>
    public static async Task RefuseAsync(
        ApiClient client,
        ObjectName name,
        JsonObject? live,
        CancellationToken cancellationToken
    )
    {
        if (IsTerminating(live))
        {
            var describe =
                $"kubectl describe {name.Type.Name} {name.Name}{(name.Namespace is null ? "" : $" -n {name.Namespace}")}";
            throw new DrException(
                ErrorCode.Failed,
                $"cannot restore yet: {name} is still being deleted",
                $"{await PrecautionAsync(client, name, cancellationToken)}wait until it is gone; `{describe}` shows what holds it"
            );
        }
    }

    private static async Task<string> PrecautionAsync(
        ApiClient client,
        ObjectName name,
        CancellationToken cancellationToken
    )
    {
        if (name.Type == ApiTypes.Volumes)
        {
            return $"first keep its disk with {RetainCommand(name.Name)}, and save its definition to create it again; then ";
        }

        try
        {
            var bound = await FindEndingAsync(client, name, cancellationToken);
            var volumes = await client.ListAsync(
                ApiTypes.Volumes,
                volume => PolicyOf(volume) == Retain ? null : volume.TextAt("metadata", "name"),
                cancellationToken
            );
            return volumes.Intersect(bound).OfType<string>().ToList() is [_, ..] endangered
                ? $"first keep the disks that would be deleted too: {RetainCommand(endangered)}; then "
                : "";
        }
        catch (ClusterException exception) when (exception.Kind == ClusterErrorKind.Forbidden)
        {
            return $"if claims are being deleted too, first keep their disks with {RetainCommand("NAME")}; then ";
        }
    }

    // A pod may be all that holds a deleted claim, and an owner takes its claims with it.
    private static Task<IReadOnlyList<string?>> FindEndingAsync(
        ApiClient client,
        ObjectName name,
        CancellationToken cancellationToken
    )
    {
        var isNamespace = name.Type == ApiTypes.Namespaces;
        return new ObjectList(client, ApiTypes.Claims, isNamespace ? name.Name : name.Namespace).SelectAsync(
            claim =>
                isNamespace || IsTerminating(claim) || claim.ListAt("metadata", "ownerReferences").Count > 0
                    ? claim.TextAt("spec", "volumeName")
                    : null,
            cancellationToken
        );
    }
}

using System.Text.Json.Nodes;
using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.KubernetesApi;

namespace Dr.Sources.Kubernetes.Recovery;

/// <summary>Refuses objects that are still being deleted, with advice that keeps the disks which would go with them.</summary>
public static class Terminations
{
    public const string Retain = "Retain";

    public static bool IsTerminating(JsonObject? live) => live.At("metadata", "deletionTimestamp") is not null;

    public static string? PolicyOf(JsonObject? volume) => volume.TextAt("spec", "persistentVolumeReclaimPolicy");

    public static string RetainCommand(params IEnumerable<string> volumes) =>
        $$$"""`kubectl patch pv {{{string.Join(' ', volumes)}}} -p '{"spec":{"persistentVolumeReclaimPolicy":"Retain"}}'`""";

    /// <summary>A hint for an object with which claims or an operator's data may go.</summary>
    public static string DeleteAfterBackup(string command) =>
        $"if it is not needed, back up its data and that of what it owns, and then run {command}";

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

    /// <summary>A change of a workload replaces its pods, which may be all that holds a deleted claim.</summary>
    /// <param name="selected">The objects of the restore, as the target has them.</param>
    /// <returns>A warning for each such claim that is not selected, and whose volume is retained.</returns>
    /// <exception cref="DrException">The volume of one is not.</exception>
    public static async Task<List<Finding>> CheckUsedClaimsAsync(
        ApiClient client,
        IReadOnlyDictionary<ObjectName, JsonObject> selected,
        CancellationToken cancellationToken
    )
    {
        var findings = new List<Finding>();
        var used = selected.SelectMany(item =>
            ClaimUse.NamesIn(item.Value).Select(claim => new ObjectName(ApiTypes.Claims, item.Key.Namespace, claim))
        );
        foreach (var name in used.Where(name => name.Namespace is not null).Except(selected.Keys))
        {
            if (!IsTerminating(await FindIfAllowedAsync(client, name, cancellationToken)))
            {
                continue;
            }

            var hint = $"to get the claim back with its volume, add pvc/{name.Namespace}/{name.Name} to the command";
            if (await PrecautionAsync(client, name, cancellationToken) is [_, ..] precaution)
            {
                throw new DrException(
                    ErrorCode.Failed,
                    $"will not restore: {name} is being deleted, and its disk goes with the pods of a selected workload",
                    $"{hint}. Otherwise {precaution}run it again"
                );
            }

            findings.Add(
                new(
                    Severity.Warning,
                    Codes.Objects.Terminating,
                    $"{name}",
                    "is being deleted, and a selected workload uses it",
                    hint
                )
            );
        }

        return findings;
    }

    /// <returns>The start of a hint; empty if no disk is in danger.</returns>
    public static async Task<string> PrecautionAsync(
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
                volume =>
                    PolicyOf(volume) != Retain
                    && (bound.Contains(volume.TextAt("metadata", "name")) || IsReleased(volume))
                        ? volume.TextAt("metadata", "name")
                        : null,
                cancellationToken
            );
            return volumes.OfType<string>().ToList() is [_, ..] endangered
                ? $"first keep the disks that would be deleted too: {RetainCommand(endangered)}; then "
                : "";
        }
        catch (ClusterException exception) when (exception.Kind == ClusterErrorKind.Forbidden)
        {
            return $"if claims are being deleted too, first keep their disks with {RetainCommand("NAME")}; then ";
        }

        bool IsReleased(JsonObject volume) =>
            volume.TextAt("spec", "claimRef", "namespace") == (name.Namespace ?? name.Name)
            && (
                volume.TextAt("status", "phase") != "Bound"
                || (name.Type == ApiTypes.Claims && volume.TextAt("spec", "claimRef", "name") == name.Name)
            );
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

    private static async Task<JsonObject?> FindIfAllowedAsync(
        ApiClient client,
        ObjectName name,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return await client.FindAsync(name, cancellationToken);
        }
        catch (ClusterException exception) when (exception.Kind == ClusterErrorKind.Forbidden)
        {
            return null;
        }
    }
}

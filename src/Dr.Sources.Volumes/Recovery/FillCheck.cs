using System.Text.Json.Nodes;
using Dr.Findings;
using Dr.Infrastructure.KubernetesApi;
using Dr.Recovery.Running;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Planning;

namespace Dr.Sources.Volumes.Recovery;

/// <summary>Checks that each claim is bound to the volume that was filled for it.</summary>
internal static class FillCheck
{
    /// <returns>The volumes that count as restored.</returns>
    public static async Task<List<(VolumeSnapshot Snapshot, FilledVolume Filled)>> RunAsync(
        TargetApi api,
        StepContext context,
        List<Finding> findings,
        CancellationToken cancellationToken
    )
    {
        var fills = context.Plan.RequiredVolumes.Fills;
        var restored = new List<(VolumeSnapshot, FilledVolume)>();
        if (fills.Count == 0)
        {
            return restored;
        }

        using var client = await api.ConnectAsync(cancellationToken);
        foreach (
            var filled in context
                .Facts<FilledVolumes>(VolumesSteps.Fill)
                .Volumes.OrderBy(volume => volume.Claim, StringComparer.Ordinal)
        )
        {
            var fill = fills.First(planned => planned.Claim == filled.Claim);
            var snapshot = fill.Snapshot;
            var claim = await new VolumeObjects(client, context.Folder).AwaitAsync(
                VolumeObjects.ClaimOf(filled.Claim),
                found => found is null || IsBound(found),
                cancellationToken
            );
            if (!IsBound(claim) || claim.TextAt("spec", "volumeName") != filled.Volume)
            {
                findings.Add(NotBound(snapshot, filled));
            }
            else if (filled.IsKept)
            {
                // A new volume that holds data may be another application's.
                var hasSurvived =
                    fill is { IsNew: false, IsRecreated: false }
                    && context.Plan.RequiredVolumes.KeepsFiles
                    && !filled.IsUnread;
                var why = filled.IsUnread
                    ? "can be mounted, but Dr could not log in to its node to read it"
                    : "holds data";
                findings.Add(ClaimTargets.Kept(snapshot.Name, $"the volume {filled.Volume} {why}", hasSurvived));
            }
            else
            {
                restored.Add((snapshot, filled));
                findings.AddRange(
                    snapshot is { IsStale: false, IsIncomplete: false } ? [] : [PlaceAction.Partial(snapshot)]
                );
                findings.AddRange(VolumeFindings.Lacks(snapshot, filled.RefusedAttributes));
                findings.AddRange(VolumeFindings.OldFiles(snapshot, filled.OldData));
                findings.AddRange(filled.IsUnpinned ? [ClaimFiles.Unpinned(snapshot)] : []);
            }
        }

        return restored;
    }

    private static bool IsBound(JsonObject? claim) => claim.TextAt("status", "phase") == "Bound";

    private static Finding NotBound(VolumeSnapshot snapshot, FilledVolume filled) =>
        new(
            Severity.Warning,
            Codes.Volumes.NotRestored,
            snapshot.Name,
            $"its files are in the PersistentVolume {filled.Volume}, but the claim {filled.Claim} is not bound to that",
            "if a controller has created the claim again, stop its pods and restore it with --overwrite"
        );
}

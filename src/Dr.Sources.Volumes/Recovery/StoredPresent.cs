using System.Text.Json.Serialization;
using Dr.Errors;
using Dr.Manifests;
using Dr.Modules.Restores;
using Dr.Recovery;
using Dr.Recovery.Running;
using Dr.Runs;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Gateway;
using Dr.Sources.Volumes.Planning;
using Dr.Sources.Volumes.Restic;

namespace Dr.Sources.Volumes.Recovery;

/// <summary>The facts of <see cref="StoreAction"/>, which an undo restores. Other parts read them as <see cref="StoredClaims"/>.</summary>
internal sealed record StoredPresent(IReadOnlyList<VolumeSnapshot> Snapshots)
{
    public IReadOnlyDictionary<string, string> Volumes =>
        Snapshots.ToDictionary(snapshot => snapshot.Name, snapshot => snapshot.Volume);

    /// <summary>Of a backup before the stop: all that it has read, also in an abnormal state. Otherwise null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<VolumeSnapshot>? Found { get; init; }

    /// <summary>What a step has stored of a volume; null if it has nothing of it.</summary>
    public static VolumeSnapshot? Find(StepContext context, string step, NodeVolume volume)
    {
        var stored = context.Ended.ContainsKey(step) ? context.Facts<StoredPresent>(step) : new([]);
        return (stored.Found ?? stored.Snapshots).FirstOrDefault(snapshot => snapshot.Volume == volume.Volume);
    }

    /// <summary>The source with the snapshots that a rollback has stored, instead of its own.</summary>
    /// <exception cref="DrException">That run is unknown or still running, or a snapshot is gone.</exception>
    public static async Task<RestoreSource> OpenAsync(
        VolumeTools tools,
        string runs,
        RunId run,
        RestoreSource.FromPoint source,
        CancellationToken cancellationToken
    )
    {
        var snapshots = Read(runs, run);
        foreach (var snapshot in snapshots)
        {
            var files = new PointRepositories(tools, source, null, cancellationToken).FilesOf(snapshot);
            if (
                (snapshot.LocalStore is { } root && !Directory.Exists(root))
                || await files.FindSizeAsync(new(ResticFile.Snapshots, snapshot.Snapshot), cancellationToken) is null
            )
            {
                throw new DrException(
                    ErrorCode.NoSuchPoint,
                    $"cannot undo {run}: the files that it stored of {snapshot.Name} were pruned, or are not in {snapshot.LocalStore ?? "this store"}",
                    "roll back to a point that `dr-restore list` shows, or add --no-files"
                );
            }
        }

        var manifest = source.Point.Manifest;
        var sources = manifest.Sources.DeepClone().AsObject();
        sources[VolumesFacts.Source] = SourceFacts.ToJson(new VolumesFacts(snapshots, 0));
        var findings = manifest.Findings.Where(finding => finding.Code.Split('.')[0] != VolumesFacts.Source);
        return source.With(manifest with { Sources = sources, Findings = [.. findings] });
    }

    /// <summary>For an undo: the volumes whose files its rollback has replaced without storing them.</summary>
    public static IEnumerable<RestoreItem> Lacking(string runs, RestorePlan plan)
    {
        if (plan.Inventory.Rollback?.Undoes is not { } run)
        {
            return [];
        }

        var (folder, undone) = RunFolder.Find(runs, run);
        using var journal = folder.OpenJournal(run);
        var hasExchanged = journal.Earlier.Any(entry =>
            entry.Step.Split('@')[0] is VolumesSteps.Place or VolumesSteps.Fill
        );
        return hasExchanged ? UnstoredFiles.RowsAfter(undone) : [];
    }

    private static IReadOnlyList<VolumeSnapshot> Read(string runs, RunId run)
    {
        var (folder, plan) = RunFolder.Find(runs, run);
        using var journal = folder.OpenJournal(run);
        var newestFirst = journal.Earlier.Where(entry => entry.Kind == RunEventKind.Ended).Reverse().ToList();
        return StoredClaims.HasExchangeBegun(plan, journal.Earlier)
            ? newestFirst.FactsOf<StoredPresent>(StoredClaims.Step)!.Snapshots
            : [];
    }
}

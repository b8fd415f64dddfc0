using Dr.Application.Configuration;
using Dr.Application.Recovery;
using Dr.Errors;
using Dr.Infrastructure.CommandLine;
using Dr.Manifests;
using Dr.Modules.Restores;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Recovery.Running;
using Dr.Restore.Views;
using Dr.Sources.Kubernetes.Recovery;
using Dr.Sources.Volumes.Format;

namespace Dr.Restore.Commands;

/// <summary>Lists the applications of a stored state, and decides which of them a batch restores. Changes nothing.</summary>
internal sealed class BatchSurvey(Invocation invocation, ApplicationRequest request, TargetApplications target)
{
    private readonly string? _ownNamespace = invocation.ReadConfiguration().Release?.Namespace;

    /// <returns>Smallest first.</returns>
    /// <exception cref="DrException">The state has none (<see cref="ErrorCode.Usage"/>), or cannot be read.</exception>
    public async Task<List<BatchEntry>> RunAsync(CancellationToken cancellationToken)
    {
        using var composition = new RestoreComposition(invocation)
        {
            Kind = RestoreKind.Items,
            ClusterUid = request.SourceUid,
        };
        await using var sandbox = composition.SandboxOf($"{request.Cluster}");
        var source = await RequestResolution.OpenNamedAsync(
            composition,
            request.Cluster,
            request.StateOrNewest,
            [RestoreParts.Objects, RestoreParts.Volumes],
            cancellationToken
        );
        var stored = StoredNamespace.WithData(source.Point.Manifest);
        if (request.Data is null)
        {
            var module = invocation.Modules().First(module => module.Name == RestoreParts.Objects);
            var objects = await invocation.WithProgressAsync(progress =>
                module.ApplyChangesAsync(source, progress, cancellationToken)
            );
            var spaces = await StoredNamespaces.ReadAsync(objects, composition.RunsFolder, cancellationToken);
            stored =
            [
                .. spaces.Select(space =>
                    (stored.Find(other => other.Name == space.Key) ?? new(space.Key, 0, [])) with
                    {
                        Workloads = space.Value,
                    }
                ),
            ];
        }

        var entries = stored
            .Where(space => space.Claims.Count > 0 || !IsOfSystem(space.Name) || !target.IsInstalled(space))
            .OrderBy(space => space.Bytes)
            .ThenBy(space => space.Name, StringComparer.Ordinal)
            .Select(space => new BatchEntry(space.Name, space.Bytes) { Skipped = WhySkipped(space, source) })
            .ToList();
        return entries.Count > 0
            ? entries
            : throw new DrException(
                ErrorCode.Usage,
                $"{source.Origin} has no application{(request.Data is null ? "" : " with files")}",
                "choose another state from `dr-restore list`"
            );
    }

    // A second Dr with the keys of the first would write to the same store.
    private bool IsOfSystem(string space) => StoredNamespaces.IsOfSystem(space) || space == _ownNamespace;

    private RestoreItem? WhySkipped(StoredNamespace space, RestoreSource.FromPoint source)
    {
        var row = BatchReport.RowOf(space.Name);
        var isInstalled = target.IsInstalled(space);
        if (IsOfSystem(space.Name))
        {
            return Kept(
                row,
                $"it belongs to the system of a cluster; `{request.CommandFor(space.Name, isDataOnly: isInstalled && space.Claims.Count > 0)}` restores it"
            );
        }

        if (!isInstalled)
        {
            return request.Data is null
                ? null
                : row.Require(
                    false,
                    $"it is not installed; `{request.CommandFor(space.Name, isDataOnly: false)}` restores it with its objects"
                );
        }

        return request.Data is null ? RowOfInstalled(space, source.Point) : WhyDataIsKept(space, source);
    }

    // It may have newer data by now, so a batch never gives it the data of the old cluster twice.
    private RestoreItem? WhyDataIsKept(StoredNamespace space, RestoreSource.FromPoint source)
    {
        var restored = target.RestoredOf(space, source.Point.ClusterUid);
        if (restored.Count == 0)
        {
            return null;
        }

        var (row, command) = (BatchReport.RowOf(space.Name), request.CommandFor(space.Name, isDataOnly: true));
        if (restored.Count < space.Claims.Count)
        {
            return row.Require(false, $"only {string.Join(", ", restored)} has its data; `{command}` replaces all");
        }

        var hasThisState = VolumesFacts
            .Of(source.Point.Manifest)
            .Snapshots.IntersectBy(restored, snapshot => snapshot.Name)
            .All(snapshot =>
                target.Claims[snapshot.Name].Record?.State == RestoreRecord.StateOf(snapshot, source.Origin)
            );
        return FindDoubt(space)
            ?? (
                hasThisState
                    ? Kept(row, "it has got its data already")
                    : row.Require(
                        false,
                        $"it has got the data of another state, and may have changed them since; `{command}` replaces them"
                    )
            );
    }

    private RestoreItem RowOfInstalled(StoredNamespace space, RecoveryPoint point)
    {
        var row = BatchReport.RowOf(space.Name);
        var isElsewhere = point.ClusterUid != target.Uid && request.WithFiles;
        if (isElsewhere && target.RestoredOf(space, point.ClusterUid).Count < space.Claims.Count)
        {
            return row.Require(
                false,
                $"it is installed, and lacks its data; run `{request.CommandFor(space.Name, isDataOnly: true)}`"
            );
        }

        var missing = string.Join(", ", target.MissingOf(space));
        return (isElsewhere ? FindDoubt(space) : null)
            ?? (
                missing.Length > 0
                    ? row.AtBest(
                        ItemState.NotChecked,
                        $"it is installed, but lacks {missing}; install them, or restore each with `--from {point.Id}`"
                    )
                    : Kept(row, "it is installed")
            );
    }

    /// <returns>Null unless an application that is left as it is may lack data.</returns>
    private RestoreItem? FindDoubt(StoredNamespace space)
    {
        var row = BatchReport.RowOf(space.Name);
        if (space.Uncaptured.Count > 0)
        {
            return row.Require(
                false,
                $"the chosen state has no files of {string.Join(", ", space.Uncaptured)}; `dr-restore status -n {space.Name}` lists its backups"
            );
        }

        var runs = RestoreComposition.RunsFolderOf(invocation);
        return target
            .RunsIn(space.Name)
            .Where(run => RunFolder.Exists(runs, run) && !HasVerified(run))
            .Select(run =>
                row.AtBest(
                    ItemState.NotChecked,
                    $"its restore has not verified its data; run `dr-restore resume {run}`"
                )
            )
            .FirstOrDefault();

        // What the plan has announced, such as an older state, is not a failure of the run.
        bool HasVerified(RunId run)
        {
            var (folder, plan) = RunFolder.Find(runs, run);
            var worse =
                from item in folder.FindPast()?.Report?.Rows ?? []
                join planned in plan.Items on item.Name equals planned.Name
                where space.Claims.Contains(item.Name) && item.State > planned.State && item.State != ItemState.Older
                select item;
            return folder.FindPast()?.Report is not null && !worse.Any();
        }
    }

    private static RestoreItem Kept(RestoreItem row, string reason) => row with { IsKept = true, Reason = reason };
}

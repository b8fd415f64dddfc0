using Dr.Application.Configuration;
using Dr.Application.Recovery;
using Dr.Errors;
using Dr.Infrastructure.CommandLine;
using Dr.Manifests;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Restore.Views;
using Dr.Sources.Kubernetes.Recovery;

namespace Dr.Restore.Commands;

/// <summary>Lists the applications of a stored state, and decides which of them a batch restores. Changes nothing.</summary>
internal sealed class BatchSurvey(Invocation invocation, ApplicationRequest request, TargetApplications target)
{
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
            .Where(space =>
                space.Claims.Count > 0 || !StoredNamespaces.IsOfSystem(space.Name) || !target.IsInstalled(space)
            )
            .OrderBy(space => space.Bytes)
            .ThenBy(space => space.Name, StringComparer.Ordinal)
            .Select(space => new BatchEntry(space.Name, space.Bytes) { Skipped = WhySkipped(space, source.Point) })
            .ToList();
        return entries.Count > 0
            ? entries
            : throw new DrException(
                ErrorCode.Usage,
                $"{source.Origin} has no application{(request.Data is null ? "" : " with files")}",
                "choose another state from `dr-restore list`"
            );
    }

    private RestoreItem? WhySkipped(StoredNamespace space, RecoveryPoint point)
    {
        var origin = point.ClusterUid;
        var row = BatchReport.RowOf(space.Name);
        var isInstalled = target.IsInstalled(space);
        if (StoredNamespaces.IsOfSystem(space.Name))
        {
            return Kept(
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

        // It may have newer data by now.
        var restored = target.RestoredOf(space, origin);
        var lacksData = origin != target.Uid && restored.Count < space.Claims.Count;
        if (request.Data is not null)
        {
            return restored.Count == 0 ? null
                : lacksData
                    ? row.Require(
                        false,
                        $"only {string.Join(", ", restored)} has its data; `{request.CommandFor(space.Name, isDataOnly: true)}` replaces all"
                    )
                : Kept("it has got its data already");
        }

        var missing = string.Join(", ", target.MissingOf(space));
        return lacksData && request.WithFiles
                ? row.Require(
                    false,
                    $"it is installed, and lacks its data; run `{request.CommandFor(space.Name, isDataOnly: true)}`"
                )
            : missing.Length > 0
                ? row.AtBest(
                    ItemState.NotChecked,
                    $"it is installed, but lacks {missing}; install them, or restore each with `--from {point.Id}`"
                )
            : Kept("it is installed");

        RestoreItem Kept(string reason) => row with { IsKept = true, Reason = reason };
    }
}

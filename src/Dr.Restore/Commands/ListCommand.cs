using System.CommandLine;
using Dr.Application.Configuration;
using Dr.Application.Status;
using Dr.Catalogs;
using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.Wording;
using Dr.Manifests;
using Dr.Modules.Sources;
using Dr.Proofs;
using Dr.Restore.Views;
using Dr.Segments;
using Spectre.Console;

namespace Dr.Restore.Commands;

internal sealed class ListCommand : DrCommand
{
    private readonly Option<string> _cluster;

    public ListCommand(ProgramEnvironment environment)
        : base(environment, "list", "List the recovery points of a cluster, newest first.")
    {
        Options.Add(_cluster = RestoreArguments.Cluster(environment));
    }

    public override IReadOnlyList<Example> Examples =>
        [
            new("dr-restore list", "list the points with their age and state"),
            new("dr-restore list --json | jq -r '.points[0].id'", "print the newest id, for a script"),
        ];

    protected override async Task<ErrorCode?> RunAsync(Invocation invocation, CancellationToken cancellationToken)
    {
        var configuration = invocation.ReadConfiguration();
        var environment = invocation.ProgramEnvironment;
        var cluster = configuration.Cluster(invocation.Value(_cluster));
        using var points = new ConfiguredPoints(configuration, cluster, environment);
        var cache = new ListCache(configuration.StoreState, points, invocation.Clock);
        var listing = await invocation.WaitForAsync(points.Reader.Description, cache.ListAsync(cancellationToken));
        var holds = await KnownHolds.ReadAsync(points.Catalog, cancellationToken);
        List<(RecoveryPointId, DateTimeOffset)> usable =
        [
            .. listing
                .Points.Where(point => point.State != PointState.Suspect || point.IsDamagedInPart)
                .Select(point => (point.Id, point.CompletedAt)),
        ];
        var reach = new RestoreReach(configuration, cluster, environment);
        var covered = CoveredWindow.Of(await RunsAsync(invocation, points, reach, listing, cancellationToken), usable);
        var view = ListView.Of(points.Layout.Cluster, points.Reader.Description, listing, holds) with
        {
            Covered = [.. covered, .. await OfDatabasesAsync(invocation, points, cancellationToken)],
            Copies = await ListedCopies.ReadAsync(
                invocation,
                configuration,
                cluster,
                points,
                usable,
                covered,
                cancellationToken
            ),
        };
        var hidden = await FindHiddenAsync(configuration, cluster, environment, listing, cancellationToken);
        view = hidden is null ? view : view with { Findings = [hidden, .. view.Findings] };
        if (
            view.Points.Count == 0
            && await StoredClusters.DescribeAsync(configuration, $"{cluster.Name}", environment, cancellationToken)
                is { } others
        )
        {
            invocation.Note($"hint: {others}");
        }

        invocation.Write(
            view,
            console => Show(console, view, points.Layout.PointsPrefix, invocation.Clock.GetUtcNow())
        );
        return listing.Findings.Append(hidden).Any(finding => finding?.Severity == Severity.Critical)
            ? ErrorCode.Damaged
            : null;
    }

    // An unreadable segment must not hide the points.
    private static async Task<IReadOnlyList<SegmentRun>> RunsAsync(
        Invocation invocation,
        ConfiguredPoints points,
        RestoreReach reach,
        SummaryListing listing,
        CancellationToken cancellationToken
    )
    {
        var starts =
            from point in listing.Points
            where point.State != PointState.Suspect || point.IsDamagedInPart
            from source in point.Sources
            select (point.Id, Source: source, point.StartedAt);
        try
        {
            return await reach.ReadChangesAsync(
                points.Segments,
                [.. starts.DistinctBy(start => start.Source)],
                cancellationToken
            );
        }
        catch (DrException exception)
        {
            invocation.Warn($"cannot determine which moments are covered: {exception.Message}");
            return [];
        }
    }

    private static async Task<IReadOnlyList<CoveredWindow>> OfDatabasesAsync(
        Invocation invocation,
        ConfiguredPoints points,
        CancellationToken cancellationToken
    )
    {
        try
        {
            var timelines = invocation
                .Modules()
                .ApplicationData()
                ?.TimelinesIn(points.Reader, points.Layout, points.Trusted);
            return timelines is null
                ? []
                : await timelines.ReadWindowsAsync(() => points.ListAsync(cancellationToken), cancellationToken);
        }
        catch (DrException exception)
        {
            invocation.Warn(
                $"cannot determine which moments of the databases on volumes are covered: {exception.Message}"
            );
            return [];
        }
    }

    private static void Show(IAnsiConsole console, ListView view, string folder, DateTimeOffset now)
    {
        if (view.Points.Count == 0)
        {
            console.WriteLine(
                view.Findings.Any(finding => finding.IsDegrading)
                    ? $"No recovery point of cluster {view.Cluster} in {view.Store} can be trusted or read."
                    // With a different name or prefix in dr.yaml, a full store looks empty.
                    : $"Cluster {view.Cluster} has no recovery points in {view.Store} under {folder}. If you expected some, check whether `name` or `prefix` in dr.yaml has changed since they were created."
            );
        }
        else
        {
            LongTable.Write(
                console,
                ["POINT", ">AGE", "STATE", ">SIZE", "HOLDS", "NOTES"],
                [.. view.Points.Select(point => Cells(point, now))]
            );
        }

        if (view.Covered.Count > 0)
        {
            console.Heading("Moments that --at can restore");
            console.Facts([
                .. view.Covered.Select(window =>
                    (
                        window.Source,
                        $"{window}; {(window.Gap is { } gap ? $"then {gap}" : $"lag {HumanText.Duration(now - window.Until)}")}"
                    )
                ),
            ]);
        }

        if (view.Copies.Count > 0)
        {
            console.Heading("Copies");
            console.Facts([.. view.Copies.Select(copy => (copy.Name, copy.Describe()))]);
        }

        if (view.Unfinished.Count > 0)
        {
            console.WriteLine();
            console.WriteLine($"Unfinished captures (not restorable): {string.Join(", ", view.Unfinished)}");
        }

        console.Findings(view.Findings);
    }

    private static string[] Cells(ListedPoint point, DateTimeOffset now) =>
        [
            $"{point.Id}",
            HumanText.Age(now - point.Time),
            point.Archived && point.State != PointState.Suspect ? "archived" : point.State.Word(),
            HumanText.Size(point.Size),
            string.Join(", ", point.Sources),
            string.Join("; ", Notes(point)),
        ];

    private static IEnumerable<string> Notes(ListedPoint point)
    {
        if (point.Degraded)
        {
            yield return PointGaps.Describe(point.Gaps, point.Missing) ?? "degraded at capture";
        }

        if (point.Interim)
        {
            yield return "interim: volumes were still being copied";
        }
        else if (point.Pending.Count > 0)
        {
            yield return $"lacks {HumanText.Count(point.Pending.Count, "volume")} whose first copy had not ended";
        }

        if (point.Held)
        {
            yield return "held";
        }
    }

    // Without Object Lock, Dr's own prunes hide points too, so only a store without an intact point is examined.
    private static async Task<Finding?> FindHiddenAsync(
        DrConfiguration configuration,
        ClusterOptions cluster,
        ProgramEnvironment environment,
        SummaryListing listing,
        CancellationToken cancellationToken
    )
    {
        var intact = listing
            .Points.Where(point => point.State != PointState.Suspect)
            .Select(point => point.Id)
            .ToHashSet();
        var hidden =
            intact.Count == 0 || configuration.Store.Settings.LocksObjects
                ? await HiddenPointsCheck.RunAsync(
                    configuration,
                    cluster.Name,
                    environment,
                    id => !intact.Contains(id),
                    cancellationToken
                )
                : null;
        return intact.Count == 0 || hidden?.Code == Codes.Store.PointsHidden ? hidden : null;
    }
}

using Dr.Application.Configuration;
using Dr.Drills;
using Dr.Infrastructure.CommandLine;
using Dr.Protection;
using Dr.Segments;

namespace Dr.Application.Status;

/// <summary>What a command reads from one store to judge it: the primary, or a copy.</summary>
internal sealed record StoreReading(
    ClusterProtection Protection,
    IReadOnlyList<SegmentRun> Runs,
    IReadOnlyList<DrillReport> Drills,
    DatabaseReach Databases
)
{
    public static async Task<StoreReading> ReadAsync(
        DrConfiguration configuration,
        ClusterOptions cluster,
        ConfiguredPoints points,
        ProgramEnvironment environment,
        CancellationToken cancellationToken
    )
    {
        var listing = await points.ListAsync(cancellationToken);
        var drills = await points.Catalog.ListDrillsAsync(cancellationToken);
        var seen = ClusterProtection
            .Of(cluster.Name, listing, drills.Drills, cluster.Objective, environment.Clock.GetUtcNow())
            .With(drills.Findings);
        var reach = new RestoreReach(configuration, cluster, environment);
        var runs = await reach.ReadChangesAsync(points.Segments, reach.StartsIn(seen), cancellationToken);
        var databases = await reach.ReadDatabasesAsync(points.Segments, listing, cancellationToken);
        return new(
            reach.AddTo(seen, runs).With(databases.Damage).WithLogs(databases.LogBytes),
            runs,
            drills.Drills,
            databases
        );
    }
}

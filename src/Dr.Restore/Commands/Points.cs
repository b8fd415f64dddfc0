using Dr.Application.Configuration;
using Dr.History.Changes;
using Dr.History.Decoding;
using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.FileSystem;
using Dr.Segments;

namespace Dr.Restore.Commands;

/// <summary>The points that a command operates on.</summary>
internal static class Points
{
    /// <summary>They stay open until the command ends, because a source that was opened from them still reads the store.</summary>
    /// <param name="cluster">May be null if only one cluster is configured.</param>
    public static ConfiguredPoints Of(Invocation invocation, string? cluster) => Open(invocation, cluster, null, null);

    /// <summary>The same for a command that replays changes. It downloads each small segment once.</summary>
    /// <param name="uid">See <see cref="ConfiguredPoints.ClusterUid"/>.</param>
    public static ConfiguredPoints ForReplay(Invocation invocation, string? cluster, string? uid = null) =>
        Open(invocation, cluster, uid, invocation.OwnSingle(() => CreateCache(invocation.ReadConfiguration().State)));

    /// <summary>A sandbox for one point of the cluster. It is removed when the command ends.</summary>
    /// <param name="cluster">May be null if only one cluster is configured.</param>
    public static PointSandbox SandboxOf(Invocation invocation, string? cluster)
    {
        var configuration = invocation.ReadConfiguration();
        return invocation.Own(
            new PointSandbox(configuration, configuration.Cluster(cluster), invocation.ProgramEnvironment)
        );
    }

    public static async Task<StoredHistory> HistoryOfAsync(
        Invocation invocation,
        ConfiguredPoints points,
        CancellationToken cancellationToken
    ) =>
        new(
            points,
            await invocation.WaitForAsync(points.Reader.Description, points.ListAsync(cancellationToken)),
            invocation.Modules(),
            invocation.ReadConfiguration().State,
            invocation.Clock
        );

    private static ConfiguredPoints Open(Invocation invocation, string? cluster, string? uid, SegmentCache? cache)
    {
        var configuration = invocation.ReadConfiguration();
        return invocation.Own(
            new ConfiguredPoints(configuration, configuration.Cluster(cluster), invocation.ProgramEnvironment)
            {
                ClusterUid = uid,
                SegmentCache = cache,
            }
        );
    }

    private static SegmentCache CreateCache(string folder) =>
        new(new ScratchStream(folder), ScratchStream.SpareSpaceIn(folder));
}

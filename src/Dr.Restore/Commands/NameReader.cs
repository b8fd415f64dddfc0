using Dr.Application.Configuration;
using Dr.Errors;
using Dr.Infrastructure.CommandLine;
using Dr.Manifests;
using Dr.Modules.Topology;
using Dr.Sources.Kubernetes.Model;
using Dr.Sources.Kubernetes.Naming;
using Dr.Sources.Volumes.Format;

namespace Dr.Restore.Commands;

/// <summary>Gives the commands their <see cref="NameParser"/>, and words its refusals.</summary>
internal static class NameReader
{
    /// <summary>The parser for one name. The store is read only if the name is not clear without it.</summary>
    /// <param name="point">If it is an id, only that point is read.</param>
    /// <param name="space">The value of <c>-n</c>.</param>
    public static async Task<NameParser> ParserAsync(
        Invocation invocation,
        string text,
        string? point,
        string? space,
        CancellationToken cancellationToken
    )
    {
        var parts = SourceModules.SourceNames(invocation.ProgramEnvironment);
        var part = text.Split(':')[0];
        if (parts.Contains(part) && (part != RestoreParts.Volumes || space is null))
        {
            return new(parts, StoredNames.None, space);
        }

        var points = Points.Of(invocation, CopyHint.ClusterOf(invocation));
        var stored = await invocation.WaitForAsync(
            points.Reader.Description,
            ReadNamesAsync(points, point, cancellationToken)
        );
        return new(parts, stored, space);
    }

    /// <summary>The error for a Helm release in a command other than <c>rollback</c>.</summary>
    public static DrException NotForReleases(Invocation invocation, TypedName release) =>
        new(
            ErrorCode.Usage,
            $"{release.Name} is a Helm release, which `{invocation.Command.Name}` does not take",
            $"write {release.Enclosing} for its application; `dr-restore rollback {release.Name}` sets the release back"
        );

    private static async Task<StoredNames> ReadNamesAsync(
        ConfiguredPoints points,
        string? point,
        CancellationToken cancellationToken
    ) =>
        NamesIn(
            point is not null && RecoveryPointId.TryParse(point, out _)
                ? [await points.OpenAsync(point, cancellationToken)]
                : [.. (await points.ListAsync(cancellationToken)).Points.Select(entry => entry.Point)]
        );

    // A manifest is decoded only if a name is looked up, and the newer ones lack it.
    private static StoredNames NamesIn(IReadOnlyList<RecoveryPoint> points) =>
        new(
            points.SelectMany(point => VolumesFacts.Of(point.Manifest).Snapshots).Select(snapshot => snapshot.Name),
            points.SelectMany(point => ObjectsFacts.Of(point.Manifest)?.Types ?? []).Select(type => type.ToResource())
        );
}

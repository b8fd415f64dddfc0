using Dr.Findings;
using Dr.Node.Protocol;
using Dr.Sources.Volumes.Cluster;
using Dr.Sources.Volumes.Databases;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Capture;

/// <summary>The patterns that apply to one volume, and those that Dr has refused. Pure.</summary>
/// <param name="Patterns">See <see cref="PathPattern"/>.</param>
/// <param name="Refusals">Each names its pattern, and says why.</param>
internal sealed record LeftOutPaths(IReadOnlyList<string> Patterns, IReadOnlyList<string> Refusals)
{
    public static LeftOutPaths None { get; } = new([], []);

    /// <summary>For <see cref="ListFiles"/>.</summary>
    public IReadOnlyList<string> Skipped => [.. FileScan.OwnDirectories, .. Patterns];

    /// <param name="earlier">Its last snapshot; null if it has none.</param>
    public static LeftOutPaths Of(VolumeOptions options, ClusterVolume volume, VolumeSnapshot? earlier)
    {
        var patterns = options
            .ExcludedPaths.Where(entry => entry.Selector.Matches(volume))
            .SelectMany(entry => entry.Patterns)
            .ToList();
        var refusals = new List<string>();
        foreach (
            var text in volume.ExcludedPaths.Split(
                [',', '\n'],
                StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries
            )
        )
        {
            try
            {
                patterns.Add(PathPattern.Parse(text));
            }
            catch (FormatException exception)
            {
                refusals.Add(exception.Message);
            }
        }

        // The dr.yaml of a restore may be older than that of the service.
        if (options.RestoredSnapshots is { } restored)
        {
            var snapshots = restored
                .Where(snapshot => snapshot.Name == volume.Name)
                .Append(earlier)
                .OfType<VolumeSnapshot>()
                .ToList();
            patterns.AddRange(snapshots.SelectMany(snapshot => snapshot.LeftOut ?? []));

            // A restore stops the server, whose files must still be stored for the undo.
            var servers = snapshots
                .SelectMany(snapshot => snapshot.Databases ?? [])
                .Where(database => options.Engines.Named(database.Engine).Server is not null);
            var refused = patterns
                .Where(pattern => servers.Any(server => PathPattern.Covers(pattern, server.Path)))
                .Distinct()
                .ToList();
            patterns.RemoveAll(refused.Contains);
            refusals.AddRange(
                refused.Select(pattern => $"'{pattern}' would leave out a database that the backups have")
            );
        }

        return new([.. patterns.Distinct().Order(StringComparer.Ordinal)], refusals);
    }

    /// <summary>Adds the logs of left-out database files, which would otherwise be restored beside a database of another time.</summary>
    /// <param name="databases">See <see cref="FileScan.Skipped"/>.</param>
    public LeftOutPaths WithLogsOf(IReadOnlyList<FoundDatabase> databases)
    {
        var logs =
            from pattern in Patterns
            where !pattern.EndsWith('*')
            from database in databases
            where PathPattern.Matches(pattern, database.Path)
            from log in database.Engine.PathsOf(pattern).Concat(database.Engine.FileCopy?.RebuiltPathsOf(pattern) ?? [])
            select log;
        return this with { Patterns = [.. Patterns.Union(logs).Order(StringComparer.Ordinal)] };
    }

    /// <summary>Refuses the patterns that leave out a part of a database, or all of one whose server is being copied.</summary>
    /// <param name="skipped">See <see cref="FilesListed.Skipped"/>.</param>
    /// <param name="owned">See <see cref="WantedVolume.Owned"/>.</param>
    public LeftOutPaths Sparing(
        IReadOnlyList<FoundDatabase> databases,
        IReadOnlyList<string> skipped,
        IReadOnlyList<string> owned
    )
    {
        var stored = databases
            .Where(database => !Patterns.Any(pattern => PathPattern.Covers(pattern, database.Path)))
            .ToList();
        var refused = (
            from pattern in Patterns
            let why = FindCut(pattern)
            where why is not null
            select (pattern, why)
        ).ToList();
        return new(
            [.. Patterns.Except(refused.Select(entry => entry.pattern))],
            [.. Refusals, .. refused.Select(entry => $"'{entry.pattern}' {entry.why}")]
        );

        string? FindCut(string pattern)
        {
            var matched = skipped.Where(path => PathPattern.Matches(pattern, path)).ToList();
            if (stored.Find(database => Cuts(pattern, matched, database)) is { } cut)
            {
                return $"would leave out a part of {cut.Engine.Name} at /{cut.Path}";
            }

            if (
                matched.Exists(path =>
                    FileScan.HasPrefix(path, owned)
                    || owned.Any(prefix => prefix.StartsWith($"{path}/", StringComparison.Ordinal))
                )
            )
            {
                return "would leave out files of a running database";
            }

            return skipped.Count >= FilesListed.MaxSkipped && databases.Count + owned.Count > 0
                ? $"cannot be checked against the volume's databases, because its patterns match {FilesListed.MaxSkipped} entries or more"
                : null;
        }
    }

    /// <returns>Null if no pattern was refused.</returns>
    public Finding? FindingFor(string claim) =>
        Refusals.Count == 0
            ? null
            : new(
                Severity.Warning,
                Codes.Volumes.HookUnused,
                claim,
                $"a pattern was refused, so its files are backed up: {string.Join("; ", Refusals)}",
                $"correct volumes.excludePaths in dr.yaml, or the claim's annotation {PathPattern.Annotation}"
            );

    // A journal may exist only during a transaction.
    private static bool Cuts(string pattern, List<string> matched, FoundDatabase database) =>
        matched.Exists(path => database.Engine.Owns(database.Path, path))
        || database.Engine.PathsOf(database.Path).Any(path => PathPattern.Matches(pattern, path));
}

using System.Text.RegularExpressions;
using Dr.Errors;
using Dr.Sources.Volumes.Cluster;
using Dr.Sources.Volumes.Databases;

namespace Dr.Sources.Volumes.Engines.MySql;

/// <summary>Finds the directories of a running MySQL or MariaDB server by the files that it has open.</summary>
internal sealed partial class MySqlServer(string program) : IServerEngine
{
    public IReadOnlyList<string> Programs => [program];

    public async Task<DatabaseServer> DescribeAsync(
        DatabaseServer server,
        Func<string, VolumePlace?> placeOf,
        CancellationToken cancellationToken
    )
    {
        var files = (await server.Process.ListOpenFilesAsync(cancellationToken)).Files;
        var outside = DirectoriesOf(files.Where(file => InnoDbFile().IsMatch(file))).Where(IsOutside).ToList();

        // The indexes of its binary logs and relay logs are open while it runs.
        var ofLogs = DirectoriesOf(files.Where(file => file.EndsWith("index", StringComparison.Ordinal))).ToList();
        var parts = server.Parts.ToDictionary();
        foreach (var directory in outside.Union(ofLogs))
        {
            if (placeOf(directory) is { } place)
            {
                parts[directory] = place;
            }
        }

        // Only a login shows which servers belong together.
        var mayReplicate = ofLogs.Count > 0 || files.Any(file => Path.GetFileName(file) == "galera.cache");
        return server with
        {
            Family = mayReplicate ? $"{nameof(MySqlServer)} {ClaimName.Of(server.Data.Volume.Name).Namespace}" : null,
            Parts = parts,
            HasDataElsewhere = !outside.TrueForAll(parts.ContainsKey),
            Problem = outside.Count == 0 ? null : FilesElsewhere(),
        };

        bool IsOutside(string directory) =>
            !NodeDirectories.IsWithin(directory, server.Process.Directory)
            || placeOf(directory)?.Volume != server.Data.Volume;
    }

    public async Task<IServerLogin> LogInAsync(DatabaseServer server, CancellationToken cancellationToken) =>
        await MySqlLogin.FindAsync(server, cancellationToken);

    // Such a server can only be paused, and then all its volumes must be.
    private static SourceUnavailableException FilesElsewhere() =>
        new(
            "it has InnoDB files outside its data directory, or on another volume",
            "list all its volumes under volumes.pause in dr.yaml"
        );

    private static IEnumerable<string> DirectoriesOf(IEnumerable<string> files) =>
        files.Select(file => Path.GetDirectoryName(file)!).Distinct();

    [GeneratedRegex(@"^/.*/(ibdata\d+|ib_logfile\d+|#ib_redo\d+|undo_?\d+|[^/]+\.ib[du])$")]
    private static partial Regex InnoDbFile();
}

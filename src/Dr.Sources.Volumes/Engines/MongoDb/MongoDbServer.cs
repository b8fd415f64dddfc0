using Dr.Errors;
using Dr.Sources.Volumes.Cluster;
using Dr.Sources.Volumes.Databases;

namespace Dr.Sources.Volumes.Engines.MongoDb;

/// <summary>Finds the directories of a running server by the files that it has open. It recovers from its journal, so it needs no copy of its own.</summary>
internal sealed class MongoDbServer : IServerEngine
{
    public const string Program = "mongod";
    public const string Journal = "journal";

    public IReadOnlyList<string> Programs => [Program];

    public bool NeedsServerUser => false;

    public async Task<string?> FindDataAsync(ServerProcess process, CancellationToken cancellationToken)
    {
        var files = await ListFilesAsync(process, cancellationToken);
        return Path.GetDirectoryName(files.FirstOrDefault(file => Path.GetFileName(file) == "WiredTiger.lock"));
    }

    public async Task<DatabaseServer> DescribeAsync(
        DatabaseServer server,
        Func<string, VolumePlace?> placeOf,
        CancellationToken cancellationToken
    )
    {
        var files = await ListFilesAsync(server.Process, cancellationToken);
        var ofData = files.Where(file => IsJournal(file) || Path.GetExtension(file) == ".wt");
        var parts = server.Parts.ToDictionary();
        foreach (var file in ofData.DistinctBy(Path.GetDirectoryName))
        {
            var directory = Path.GetDirectoryName(file)!;
            if (placeOf(directory) is not { } place)
            {
                var problem = new SourceUnavailableException(
                    "its journal or some of its collections are on no volume that is backed up",
                    $"put {directory} on a claim, and include that in the backup"
                );
                return server with { HasDataElsewhere = true, Problem = problem };
            }

            parts[IsJournal(file) ? Journal : NameOf(directory)] = place;
        }

        return server with
        {
            Parts = parts,
        };

        string NameOf(string directory) =>
            NodeDirectories.IsWithin(directory, server.Data.Seen)
                ? Path.GetRelativePath(server.Data.Seen, directory)
                : directory;
    }

    public async Task<IServerLogin> LogInAsync(DatabaseServer server, CancellationToken cancellationToken) =>
        await FilesOnlyLogin.CreateAsync(
            server,
            "is copied with its journal; under constant writes, it may need volumes.pause",
            cancellationToken
        );

    private static async Task<IEnumerable<string>> ListFilesAsync(
        ServerProcess process,
        CancellationToken cancellationToken
    ) => (await process.ListOpenFilesAsync(cancellationToken)).Files.Where(file => !MongoDbEngine.IsTemporary(file));

    private static bool IsJournal(string file) =>
        Path.GetFileName(file).StartsWith("WiredTigerLog.", StringComparison.Ordinal);
}

using System.Text.RegularExpressions;
using Dr.Errors;
using Dr.Sources.Volumes.Databases;

namespace Dr.Sources.Volumes.Engines.Redis;

/// <summary>Finds a running Redis or Valkey server, and whether it writes each change to a file.</summary>
internal sealed partial class RedisServer(string prefix) : IServerEngine
{
    // These are one program, and a package may install any of them as the target of the others' links.
    public IReadOnlyList<string> Programs => [$"{prefix}-server", $"{prefix}-check-rdb", $"{prefix}-check-aof"];

    public bool NeedsServerUser => false;

    public Task<string?> FindDataAsync(ServerProcess process, CancellationToken cancellationToken) =>
        Task.FromResult(WithoutData().IsMatch(process.Title) ? null : process.Directory);

    public async Task<DatabaseServer> DescribeAsync(
        DatabaseServer server,
        Func<string, VolumePlace?> placeOf,
        CancellationToken cancellationToken
    )
    {
        var files = (await server.Process.ListOpenFilesAsync(cancellationToken)).Files;
        if (Path.GetDirectoryName(files.FirstOrDefault(RedisFiles.IsAppendOnly)) is not { } directory)
        {
            return server with { HasDataElsewhere = true };
        }

        if (placeOf(directory) is not { } place)
        {
            var problem = new SourceUnavailableException(
                "its append-only files are on no volume that is backed up",
                $"keep {directory} on the volume of its data directory"
            );
            return server with { HasDataElsewhere = true, Problem = problem };
        }

        return server with
        {
            Parts = new Dictionary<string, VolumePlace>(server.Parts) { [directory] = place },
        };
    }

    public async Task<IServerLogin> LogInAsync(DatabaseServer server, CancellationToken cancellationToken)
    {
        try
        {
            return await RedisLogin.FindAsync(server, cancellationToken);
        }
        catch (SourceUnavailableException) when (!server.HasDataElsewhere)
        {
            return await FilesOnlyLogin.CreateAsync(server, RedisLogin.AppendOnlyMethod, cancellationToken);
        }
    }

    [GeneratedRegex(@"\[sentinel\]|-(sentinel|check-rdb|check-aof)( |$)")]
    private static partial Regex WithoutData();
}

using Dr.Sources.Volumes.Databases;
using Dr.Sources.Volumes.Editing;

namespace Dr.Sources.Volumes.Engines.PostgreSql;

/// <summary>Finds out whether a server's snapshots have the files of an application beside its own directories.</summary>
internal static class OtherFiles
{
    // What the usual images leave there, apart from hidden files.
    private static readonly string[] s_ofServer = ["lost+found", "log", "pg_log", "conf", "pgbackrest", "patroni"];

    public static async Task<bool> ExistAsync(
        DatabaseServer server,
        IReadOnlyDictionary<string, SnapshotEditor> editors,
        CancellationToken cancellationToken
    )
    {
        foreach (var own in server.Parts.Values.GroupBy(place => place.Volume.Name, place => place.Path))
        {
            if (
                await ExistAsync(
                    await editors[own.Key].OpenAsync("", cancellationToken),
                    "",
                    [.. own],
                    cancellationToken
                )
            )
            {
                return true;
            }
        }

        return false;
    }

    private static async Task<bool> ExistAsync(
        SnapshotDirectory directory,
        string path,
        List<string> own,
        CancellationToken cancellationToken
    )
    {
        if (own.Contains(path))
        {
            return false;
        }

        foreach (var key in directory.Keys.Except(s_ofServer).Where(key => !key.StartsWith('.')))
        {
            var exists = await directory.ChildAsync(key, cancellationToken) is { } child
                ? await ExistAsync(child, Path.Join(path, key), own, cancellationToken)
                : (await directory.SizeAsync(key, cancellationToken)).Files > 0;
            if (exists)
            {
                return true;
            }
        }

        return false;
    }
}

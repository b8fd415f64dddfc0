using Dr.Errors;
using Dr.Stores;

namespace Dr.Sources.Volumes.Gateway;

/// <summary>Finds files that a repository has lost, without its password.</summary>
internal static class MissingFiles
{
    private static readonly string[] s_required =
    [
        ResticFile.Config,
        ResticFile.Keys,
        ResticFile.Index,
        ResticFile.Data,
    ];

    /// <param name="stored">A listing of a repository that has held a snapshot.</param>
    /// <returns>The first loss, beginning with the path of the file; null if there is none.</returns>
    public static async Task<string?> FindAsync(
        ResticFiles files,
        Dictionary<ResticFile, long> stored,
        CancellationToken cancellationToken
    )
    {
        foreach (var type in s_required.Except(stored.Keys.Select(file => file.Type)))
        {
            if (type == ResticFile.Config || (await files.ListAsync(type, cancellationToken)).Count == 0)
            {
                return type == ResticFile.Config ? $"{type} is missing" : $"all files in {type}/ are missing";
            }
        }
        foreach (var list in stored.Keys.Where(file => file.Type == ResticFile.Packs))
        {
            // A prune removes the list first, then its index, then the packs.
            if (
                await FindInListAsync(files, stored, list, cancellationToken) is { } loss
                && (await files.ListAsync(ResticFile.Packs, cancellationToken)).ContainsKey(list)
            )
            {
                return loss;
            }
        }
        return null;
    }

    private static async Task<string?> FindInListAsync(
        ResticFiles files,
        Dictionary<ResticFile, long> stored,
        ResticFile list,
        CancellationToken cancellationToken
    )
    {
        try
        {
            foreach (
                var (file, size) in (await PackList.ReadAsync(files, list, cancellationToken)).Prepend(
                    (PackList.IndexOf(list), 1)
                )
            )
            {
                // A running backup may have added the file after its folder was listed.
                if (
                    stored.GetValueOrDefault(file) < size
                    && (await files.FindSizeAsync(file, cancellationToken) ?? 0) < size
                )
                {
                    return $"{file} is {(stored.ContainsKey(file) ? "truncated" : "missing")}";
                }
            }
            return null;
        }
        catch (StoreException exception) when (exception.IsArchived)
        {
            // Not a loss: the point is reported as archived.
            return null;
        }
        catch (DrException exception) when (exception is IntegrityException or StoreException { IsTransient: false })
        {
            return exception.Message;
        }
    }
}

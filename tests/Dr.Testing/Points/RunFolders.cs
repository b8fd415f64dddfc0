using Dr.Recovery;

namespace Dr.Testing.Points;

/// <summary>The folders of restore runs, one per run.</summary>
public static class RunFolders
{
    /// <summary>
    /// The most recently started run, by folder creation time. Ids of runs started in the same second differ only in a random part.
    /// </summary>
    public static RunId Last(string folder) =>
        RunId.Parse(Path.GetFileName(Directory.GetDirectories(folder).OrderBy(Directory.GetCreationTimeUtc).Last()));
}

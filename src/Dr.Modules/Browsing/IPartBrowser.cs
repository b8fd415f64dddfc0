namespace Dr.Modules.Browsing;

/// <summary>Lists and reads the items of one part of a point, without a server. Reads only the artifacts that a call needs.</summary>
public interface IPartBrowser : IDisposable
{
    /// <summary>What could not be captured. Items there are neither present nor absent.</summary>
    IReadOnlyList<string> Gaps => [];

    /// <summary>Whether an item of another point falls into one of the <see cref="Gaps"/>.</summary>
    bool IsInGap(PointItem item) => false;

    /// <summary>The item with that name and all below it, in any order.</summary>
    /// <param name="prefix">Empty for all items.</param>
    /// <param name="withSizes">If false, sizes that need further artifacts are left out.</param>
    Task<List<PointItem>> ListAsync(string prefix, bool withSizes, CancellationToken cancellationToken);

    /// <summary>Writes one item in the form that the source's stock tools accept. The output is verified only when this returns.</summary>
    /// <returns>Null if no single item has that name.</returns>
    Task<WrittenItem?> WriteAsync(string name, Stream output, CancellationToken cancellationToken);

    /// <summary>Writes a directory as a tar stream, without temporary files.</summary>
    /// <param name="output">Called once the directory is found.</param>
    /// <returns>Why its files may not be those of the point; null if no directory has that name.</returns>
    Task<IReadOnlyList<string>?> WriteDirectoryAsync(
        string name,
        Func<Stream> output,
        CancellationToken cancellationToken
    ) => Task.FromResult<IReadOnlyList<string>?>(null);

    /// <summary>The text of those items that can be shown in a patch, by <see cref="PointItem.Key"/>. Never includes a secret.</summary>
    Task<IReadOnlyDictionary<string, string>> ReadTextsAsync(
        IReadOnlySet<string> keys,
        CancellationToken cancellationToken
    ) => Task.FromResult<IReadOnlyDictionary<string, string>>(new Dictionary<string, string>());
}

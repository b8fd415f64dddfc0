namespace Dr.Sources.Volumes.Differences;

/// <summary>A file whose content must be written. Pure.</summary>
/// <param name="Path">Relative to the volume, as keys of <see cref="Editing.TreeName"/>.</param>
/// <param name="Content">The ids of its blobs.</param>
internal sealed record ChangedFile(string Path, long Size, IReadOnlyList<string> Content)
{
    /// <summary>The blobs of the present file, if restic changes that. Null if it is created.</summary>
    public IReadOnlyList<string>? Present { get; init; }

    public long PresentSize { get; init; }

    /// <summary>It has hard links, which restic must create in the same run.</summary>
    public bool IsLinked { get; init; }

    /// <summary>Whether a staged file should start as a copy of the present one, so that restic fetches only what that lacks.</summary>
    public static bool IsWorthCopying(long presentSize, long size) => presentSize <= size + (size / 8);

    /// <summary>The blobs that restic fetches: those that the present file does not have at the same offset.</summary>
    /// <param name="lengthOf">Null for a blob that is unknown.</param>
    public IEnumerable<string> Lacking(Func<string, long?> lengthOf)
    {
        var present = Placed(Present ?? []).Where(blob => blob.Offset is not null).ToHashSet();
        return Placed(Content).Where(blob => !present.Contains(blob)).Select(blob => blob.Id);

        IEnumerable<(string Id, long? Offset)> Placed(IEnumerable<string> blobs)
        {
            long? offset = 0;
            foreach (var blob in blobs)
            {
                yield return (blob, offset);
                offset += lengthOf(blob);
            }
        }
    }
}

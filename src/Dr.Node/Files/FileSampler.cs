using Dr.Node.Linux;
using Dr.Node.Protocol;

namespace Dr.Node.Files;

/// <summary>Reads the start of the files that a <see cref="FileSearch"/> selects.</summary>
internal sealed class FileSampler(FileSearch search)
{
    private readonly FileName[] _names = [.. search.Names.Select(pattern => new FileName(pattern))];

    /// <returns>Null if the search does not select it.</returns>
    public FileSample? Sample(WalkedEntry entry)
    {
        if (!entry.Status.IsRegularFile)
        {
            return null;
        }

        var size = entry.Status.Size;
        if (entry.Name.MatchesAny(_names))
        {
            return new FileSample(entry.PathText, size, ReadHead(entry));
        }

        if (size == 0 || !search.Signatures.Any(signature => size % signature.BlockSize == 0))
        {
            return null;
        }

        var head = ReadHead(entry);
        return search.Signatures.Any(signature => signature.IsIn(head)) ? new(entry.PathText, size, head) : null;
    }

    private static byte[] ReadHead(WalkedEntry entry)
    {
        try
        {
            return entry.Parent!.ReadHead(entry.Name, FileSample.HeadSize);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // It was replaced meanwhile, or cannot be read. restic reports a file that it cannot read.
            return [];
        }
    }
}

using System.Collections.Concurrent;
using Dr.Errors;
using Dr.Sources.Volumes.Gateway;

namespace Dr.Sources.Volumes.Differences;

/// <summary>Reads data blobs from the store and verifies them, each once. Safe for concurrent use.</summary>
internal sealed class BlobCheck(SnapshotTrees trees)
{
    private const int ReadsAtOnce = 4;

    // Skipping less than this takes longer than reading it.
    private const int SmallGap = 128 << 10;

    private readonly ConcurrentDictionary<string, bool> _intact = new();

    public SnapshotTrees Trees => trees;

    /// <summary>Verifies what restic will fetch to write these files.</summary>
    /// <returns>The problem; null if all of it is intact.</returns>
    /// <exception cref="DrException">The store failed.</exception>
    public async Task<string?> RunAsync(IReadOnlyList<ChangedFile> files, CancellationToken cancellationToken)
    {
        var indexes = await trees.Reader.Files.ListAsync(ResticFile.Index, cancellationToken);
        var problem = await FindProblemAsync(files, cancellationToken);
        if (problem is null || !await trees.Reader.Files.WasPrunedAsync(indexes.Keys, cancellationToken))
        {
            return problem;
        }

        trees.Index.Clear();
        return await FindProblemAsync(files, cancellationToken);
    }

    private static IEnumerable<List<IndexEntry>> RangesOf(IEnumerable<IndexEntry> ofPack)
    {
        List<IndexEntry> range = [];
        foreach (var entry in ofPack.OrderBy(entry => entry.Blob.Offset))
        {
            if (range is [.., var last] && entry.Blob.Offset - last.Blob.Offset - last.Blob.Length > SmallGap)
            {
                yield return range;
                range = [];
            }

            range.Add(entry);
        }

        yield return range;
    }

    private async Task<string?> FindProblemAsync(IReadOnlyList<ChangedFile> files, CancellationToken cancellationToken)
    {
        var index = trees.Index;
        await index.LoadAsync(files.SelectMany(file => file.Content.Concat(file.Present ?? [])), cancellationToken);
        var entries = new List<IndexEntry>();
        foreach (var blob in files.SelectMany(file => file.Lacking(id => index[id]?.Blob.ContentLength)).Distinct())
        {
            if (index[blob] is not { } entry)
            {
                return $"no index has the blob {blob}";
            }

            entries.AddRange(_intact.ContainsKey(blob) ? [] : [entry]);
        }

        string? problem = null;
        await Parallel.ForEachAsync(
            entries.GroupBy(entry => entry.Pack).SelectMany(RangesOf),
            new ParallelOptions { MaxDegreeOfParallelism = ReadsAtOnce, CancellationToken = cancellationToken },
            async (range, stop) =>
            {
                if (problem is null && !await IsIntactAsync(range, stop))
                {
                    problem = $"{range[0].Pack} is damaged or missing";
                }
            }
        );
        return problem;
    }

    private async Task<bool> IsIntactAsync(List<IndexEntry> range, CancellationToken cancellationToken)
    {
        var (pack, first) = range[0];
        var length = range[^1].Blob.Offset + range[^1].Blob.Length - first.Offset;
        if ((await trees.Reader.Files.FindSizeAsync(pack, cancellationToken) ?? 0) < first.Offset + length)
        {
            return false;
        }

        await using var stored = await trees.Reader.Files.OpenAsync(pack, first.Offset, length, cancellationToken);
        var content = await ResticFiles.ReadAllAsync(stored, cancellationToken);
        foreach (var (_, blob) in range)
        {
            var start = (int)(blob.Offset - first.Offset);
            if (trees.Reader.OpenBlob(content[start..(start + (int)blob.Length)], blob) is null)
            {
                return false;
            }

            _intact[blob.Id] = true;
        }

        return true;
    }
}

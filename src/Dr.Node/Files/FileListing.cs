using System.IO.Hashing;
using System.Runtime.InteropServices;
using Dr.Node.Linux;
using Dr.Node.Protocol;

namespace Dr.Node.Files;

/// <summary>Carries out one <see cref="ListFiles"/>.</summary>
public sealed class FileListing
{
    private const int EntriesPerReport = 10_000;
    private const int SamplesPerReport = 1_000;

    private readonly ListFiles _request;
    private readonly Action<ListingProgress> _report;
    private readonly FileSampler _sampler;
    private readonly ListingComparison? _comparison;
    private readonly XxHash128 _digest = new();
    private List<FileSample> _samples = [];
    private long _entries;
    private long _files;
    private long _bytes;
    private bool _isAllRead = true;

    /// <param name="earlier">The listing to compare with; null for none.</param>
    internal FileListing(ListFiles request, Baseline? earlier, Action<ListingProgress> report)
    {
        _request = request;
        _report = report;
        _sampler = new FileSampler(request.Search);
        _comparison = earlier is null ? null : new ListingComparison(earlier);
    }

    /// <summary>Records this listing. It becomes null if the disk is full, which costs only the comparison.</summary>
    internal Baseline? Baseline { get; set; }

    /// <summary>Searches a directory of this machine, without a session.</summary>
    /// <exception cref="IOException">The directory cannot be opened.</exception>
    public static List<FileSample> Search(string directory, FileSearch search, CancellationToken cancellationToken)
    {
        var samples = new List<FileSample>();
        using var root = OpenDirectory.Open(directory);
        var listing = new FileListing(new ListFiles([], search), null, progress => samples.AddRange(progress.Samples));
        listing.Run(root, cancellationToken);
        return samples;
    }

    internal FilesListed Run(OpenDirectory root, CancellationToken cancellationToken)
    {
        var walk = new FileWalk(root, _request.Skipped);
        foreach (var entry in walk.Run(cancellationToken))
        {
            Add(entry);
            if (++_entries % EntriesPerReport == 0 || _samples.Count >= SamplesPerReport)
            {
                Report();
            }
        }

        Report();
        Record(baseline => baseline.Complete());
        var digest = _isAllRead ? Convert.ToHexStringLower(_digest.GetCurrentHash()) : null;
        return new FilesListed(_files, digest, _comparison?.Complete(), walk.SkippedInRoot);
    }

    private void Add(WalkedEntry entry)
    {
        var stamp = StampOf(entry.Status);
        _digest.Append(entry.Path);
        _digest.Append([0]);
        _digest.Append(MemoryMarshal.AsBytes([stamp]));
        _isAllRead &= entry.IsRead;
        if (entry.Status.IsRegularFile)
        {
            _files++;
            _bytes += entry.Status.Size;
        }

        // A file that has not changed need not be opened again if it was not a sample.
        var unchanged = _comparison?.Compare(entry, stamp);
        var sample = unchanged is { IsSample: false } ? null : _sampler.Sample(entry);
        if (sample is not null)
        {
            _samples.Add(sample);
        }

        var listed = new ListedEntry(entry.Path, stamp, entry.IsRead, IsSample: sample is not null);
        Record(baseline => baseline.Add(listed));
    }

    private void Record(Action<Baseline> write)
    {
        if (Baseline is null)
        {
            return;
        }

        try
        {
            write(Baseline);
        }
        catch (IOException)
        {
            Baseline.Dispose();
            Baseline = null;
        }
    }

    private void Report()
    {
        _report(new ListingProgress(_bytes, _samples));
        _samples = [];
    }

    private static ulong StampOf(FileStatus status)
    {
        ReadOnlySpan<long> fields =
        [
            status.Mode,
            status.Size,
            status.Inode,
            status.Changed.Seconds,
            status.Changed.Nanoseconds,
            status.Modified.Seconds,
            status.Modified.Nanoseconds,
        ];
        return XxHash3.HashToUInt64(MemoryMarshal.AsBytes(fields));
    }
}

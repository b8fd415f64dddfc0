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
    private readonly List<string> _skipped = [];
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

    /// <summary>Records this listing; null for no record.</summary>
    internal Baseline? Baseline { get; init; }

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
        var walk = new FileWalk(root, _request.Skipped) { IsUncached = _comparison is not null, Skipped = AddSkipped };
        foreach (var entry in walk.Run(cancellationToken))
        {
            Add(entry);
            if (++_entries % EntriesPerReport == 0 || _samples.Count >= SamplesPerReport)
            {
                Report();
            }
        }

        Report();

        var digest = _isAllRead ? Convert.ToHexStringLower(_digest.GetCurrentHash()) : null;
        return new FilesListed(_files, digest, _comparison?.Changed, _skipped);
    }

    private void Add(WalkedEntry entry)
    {
        var stamp = entry.Status.Stamp;
        _digest.Append(entry.Path);
        _digest.Append([0]);
        _digest.Append(MemoryMarshal.AsBytes([stamp]));
        _isAllRead &= entry.IsRead;
        if (entry.Status.IsRegularFile)
        {
            _files++;
            _bytes += entry.Status.Size;
        }

        var key = Baseline.KeyOf(entry.Path, entry.Status);
        if (entry.IsRead)
        {
            Baseline?.Add(key);
        }

        var mayBeSample = _comparison?.Add(entry, key) ?? true;
        if (mayBeSample && _sampler.Sample(entry) is { } sample)
        {
            _samples.Add(sample);
            Baseline?.Samples.Add(key);
        }
    }

    private void AddSkipped(WalkedEntry entry)
    {
        if (_skipped.Count >= FilesListed.MaxSkipped && !entry.Path.AsSpan().StartsWith(".dr-"u8))
        {
            return;
        }

        _skipped.Add(entry.PathText);
        if (
            FileStatus.TryRead(entry.Parent!.Handle, entry.Name, out var status)
            && _sampler.Sample(entry with { Status = status }) is { } sample
        )
        {
            _samples.Add(sample);
        }

        if (_samples.Count >= SamplesPerReport)
        {
            Report();
        }
    }

    private void Report()
    {
        _report(new ListingProgress(_bytes, _samples));
        _samples = [];
    }
}

using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Restic;

namespace Dr.Sources.Volumes.Proving;

/// <summary>What the proof of one day reads and restores. Pure.</summary>
/// <param name="Day">Any number that grows by one each day.</param>
/// <param name="ReadLimit">The bytes that the check and the sample may read together; null if unlimited.</param>
internal sealed record ProofRotation(long Day, long? ReadLimit = null)
{
    private const long ReadBytes = 1L << 30;
    private const int MaxCycleLength = 30;

    // restic divides the packs into at most this many parts.
    private const int MaxParts = 256;
    private const int SampleVolumes = 3;
    private const int SampleFiles = 200;
    private const long SampleBytes = 256L << 20;

    private long SampleLimit => Math.Min(SampleBytes, (ReadLimit / (2 * SampleVolumes)) ?? SampleBytes);

    /// <summary>For <c>--read-data-subset</c>: about 1 GiB, or more so that everything is read within 30 days, if the limit allows.</summary>
    public string PartOf(long storedBytes)
    {
        var parts = Math.Clamp((storedBytes + ReadBytes - 1) / ReadBytes, 1, MaxCycleLength);
        if (ReadLimit - (SampleVolumes * SampleLimit) is { } allowed)
        {
            parts = Math.Max(parts, (storedBytes / Math.Max(1, allowed)) + 1);
        }

        // A percentage selects packs at random.
        return parts <= MaxParts
            ? $"{(Day % parts) + 1}/{parts}"
            : FormattableString.Invariant($"{100.0 / parts:0.##########}%");
    }

    public IEnumerable<VolumeSnapshot> Volumes(IReadOnlyList<VolumeSnapshot> snapshots) =>
        Window([.. snapshots.Where(snapshot => snapshot.Files > 0)], SampleVolumes);

    /// <summary>Whether a file of a volume may be in today's sample, so that a million files need not be in memory.</summary>
    public bool IsCandidate(long index, long count) =>
        (index + count - (Day * SampleFiles % count)) % count < SampleFiles;

    /// <summary>A file that exceeds the limit is left to the check. So is one whose name is not valid UTF-8 or is very long.</summary>
    public List<SnapshotFile> Files(IReadOnlyList<SnapshotFile> files)
    {
        var sample = new List<SnapshotFile>();
        var bytes = 0L;
        foreach (var file in files.Where(file => !file.Path.Contains('\uFFFD') && file.Path.Length <= 1024))
        {
            if (bytes + file.Size <= SampleLimit)
            {
                bytes += file.Size;
                sample.Add(file);
            }
        }

        return sample;
    }

    private IEnumerable<T> Window<T>(IReadOnlyList<T> items, int size) =>
        Enumerable
            .Range(0, Math.Min(size, items.Count))
            .Select(index => items[(int)(((Day * size) + index) % items.Count)]);
}

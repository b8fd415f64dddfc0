using System.Security.Cryptography;
using Dr.Proofs;
using Dr.Randomness;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Gateway;
using Dr.Sources.Volumes.Planning;
using Dr.Sources.Volumes.Restic;

namespace Dr.Sources.Volumes.Proving;

/// <summary>Measures on this machine what the restore of each volume costs, without restoring it.</summary>
/// <param name="folder">For a few temporary files.</param>
internal sealed class RestoreCosts(
    PointRepositories repositories,
    VolumesListing listing,
    string folder,
    TimeProvider clock,
    IRandomSource random
)
{
    private const long LargeBytes = 128 << 20;
    private const long ManyFiles = 10_000;
    private const int ProbeFiles = 1000;
    private const int ProbeBytes = 32 << 20;
    private const int Block = 64 << 10;

    // restic reads all directories to find the files, to set their metadata, and to verify them.
    private const int Walks = 3;

    // By digest: the stored size of the programs of a database.
    private readonly Dictionary<string, long> _programs = [];
    private (double PerFile, double PerByte)? _disk;

    /// <summary>The applications share the link in their order, and the nodes work side by side. Pure.</summary>
    public static List<ApplicationTime> Schedule(IReadOnlyList<VolumeCost> costs, double bytesPerSecond)
    {
        var byApplication = costs.ToLookup(cost => cost.Snapshot.Application());
        var times = new List<ApplicationTime>();
        var nodes = new Dictionary<string, double>();
        var link = 0.0;
        foreach (var application in ApplicationOrder.Of(costs.Select(cost => cost.Snapshot), []))
        {
            foreach (var cost in byApplication[application.Key])
            {
                link += cost.StoredBytes / bytesPerSecond;
                nodes[cost.Snapshot.Node] = nodes.GetValueOrDefault(cost.Snapshot.Node) + cost.NodeSeconds;
            }

            times.Add(new(application.Key, Math.Round(link + application.Max(snapshot => nodes[snapshot.Node]), 1)));
        }

        return times;
    }

    /// <param name="startSeconds">Of a restic that opens a repository, and has little to do.</param>
    public async Task<VolumeCost> MeasureAsync(
        VolumeSnapshot snapshot,
        double startSeconds,
        CancellationToken cancellationToken
    )
    {
        var restic = await repositories.OpenAsync(snapshot);

        // Its node fetches these to recover a database.
        var programs = 0L;
        foreach (
            var each in (snapshot.Databases ?? [])
                .Where(database => database.Member is { Role: not MemberRole.Replica })
                .Select(database => database.Programs)
                .OfType<StoredPrograms>()
        )
        {
            programs += _programs.TryGetValue(each.Digest, out var known)
                ? known
                : _programs[each.Digest] =
                    await FindStoredSizeAsync(restic, each.Snapshot, cancellationToken) ?? each.Bytes;
        }

        var atMost = Math.Min(snapshot.Bytes, listing[snapshot.Repository].Sizes.Values.Sum());
        if (snapshot is { Bytes: < LargeBytes, Files: < ManyFiles })
        {
            return new(snapshot, atMost + programs, startSeconds);
        }

        var startedAt = clock.GetTimestamp();
        var stored = await FindStoredSizeAsync(restic, snapshot.Snapshot, cancellationToken);
        var walk = clock.GetElapsedTime(startedAt).TotalSeconds;
        var (perFile, perByte) = _disk ??= (
            TimeFiles(ProbeFiles, 1) / ProbeFiles,
            TimeFiles(1, ProbeBytes) / ProbeBytes
        );
        return new(
            snapshot,
            (stored ?? atMost) + programs,
            startSeconds + (Walks * walk) + (snapshot.Files * perFile) + (snapshot.Bytes * perByte)
        );
    }

    private static async Task<long?> FindStoredSizeAsync(
        LocalRestic restic,
        string snapshot,
        CancellationToken cancellationToken
    )
    {
        var result = await restic.ReadAsync(["stats", "--mode=raw-data", "--json", snapshot], null, cancellationToken);
        return result.Succeeded && (long?)ResticOutput.Parse(result.Output.Trim())?["total_size"] is > 0 and var size
            ? size
            : null;
    }

    // As a restore does, it hashes, writes, sets the metadata, and reads back.
    private double TimeFiles(int count, int size)
    {
        var probe = Directory.CreateDirectory(Path.Combine(folder, "disk-probe"));
        var block = new byte[Math.Min(size, Block)];
        random.Fill(block);
        var startedAt = clock.GetTimestamp();
        foreach (var path in Enumerable.Range(0, count).Select(number => Path.Combine(probe.FullName, $"{number}")))
        {
            using (var file = File.Create(path))
            {
                while (file.Position < size)
                {
                    SHA256.HashData(block);
                    file.Write(block);
                }

                file.Flush(flushToDisk: count == 1);
            }

            File.SetUnixFileMode(path, UnixFileMode.UserRead);
            File.SetLastWriteTimeUtc(path, DateTime.UnixEpoch);
            using var written = File.OpenRead(path);
            SHA256.HashData(written);
        }

        var seconds = clock.GetElapsedTime(startedAt).TotalSeconds;
        probe.Delete(recursive: true);
        return seconds;
    }
}

/// <param name="StoredBytes">What passes the link, after compression and deduplication.</param>
/// <param name="NodeSeconds">The work on its node.</param>
internal sealed record VolumeCost(VolumeSnapshot Snapshot, long StoredBytes, double NodeSeconds);

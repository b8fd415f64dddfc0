using System.Text.Json;
using Dr.Errors;
using Dr.Infrastructure.FileSystem;
using Dr.Json;
using Dr.Modules.Restores;
using Dr.Pipelines.Age;
using Dr.Segments;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Logs;

/// <summary>Reads the logs of a cluster's databases from one store.</summary>
/// <remarks>Its methods throw an <see cref="IntegrityException"/> if a segment that they need is missing or damaged.</remarks>
/// <param name="scratch">A private folder for temporary files.</param>
internal sealed class StoredLogs(SegmentReader segments, IReadOnlyList<Identity> identities, string scratch)
{
    private const int BufferSize = 64 << 10;

    private readonly RecordReader _data = new(segments, identities, () => new ScratchStream(scratch, BufferSize));

    public SegmentReader Segments => segments;

    public static StoredLogs Of(RestoreSource.FromPoint source, string scratch) =>
        new(
            new(source.Reader.Store, source.Reader.Layout, source.Catalog?.Trusted ?? []),
            source.Reader.Identities,
            scratch
        );

    /// <summary>Finds the segments from a backup on, until one covers a time.</summary>
    /// <param name="time">Null for the end of the chain.</param>
    /// <returns>Those before the first known damage, and that damage. The path is null if there are none.</returns>
    public async Task<(LogPath? Path, IntegrityException? Damage)> ReadPathAsync(
        StoredChain chain,
        LogPlace from,
        DateTimeOffset? time,
        CancellationToken cancellationToken
    )
    {
        var intact = new List<SegmentHeader>();
        try
        {
            var first = await chain.SeekAsync(segments, from, cancellationToken) ?? chain.Last;
            while (first.From.Offset > from.Offset)
            {
                first = await segments.ReadAsync(chain.Segments, first.Number - 1, cancellationToken);
            }

            if (
                await FindLastAsync(chain, time, cancellationToken) is { } last
                && await LogPath.ListAsync(segments, first, last, cancellationToken) is { } listed
            )
            {
                return (listed, null);
            }

            var expected = chain.Segments with { Numbers = [chain.Last.Number + (chain.IsCutOff ? 1 : 0)] };
            await foreach (var header in segments.ReadOnAsync(expected, first, cancellationToken))
            {
                intact.Add(header);
                if (header.Until >= time)
                {
                    break;
                }
            }

            return (new(segments, intact), null);
        }
        catch (IntegrityException damage)
        {
            return (intact.Count == 0 ? null : new(segments, intact), damage);
        }
    }

    /// <returns>Null if no transaction was committed between the backup and that time.</returns>
    /// <exception cref="KeyException">No identity opens a segment.</exception>
    public async Task<LogReplay?> PlanAsync(
        LogPath path,
        LogPlace from,
        DateTimeOffset? time,
        CancellationToken cancellationToken
    )
    {
        var to = LogFacts.Of(path.Last).LastCommit?.End;
        var later = await FindCommitAfterAsync(path, time, cancellationToken);
        _data.RefuseClosed([.. path.Known]);
        if (later is not null)
        {
            to = (await ReadNotesAsync(later, cancellationToken))?.EndAt(time!.Value, LogFacts.Of(later).Timeline);
        }

        if (to is null || !to.IsAfter(from))
        {
            return null;
        }

        var last = (await path.FindAsync(header => !to.IsAfter(LogFacts.EndOf(header)), cancellationToken))!;
        var facts = LogFacts.Of(last);
        return new(
            new(last.Source, last.Chain, path.First.Number, last.Number, last.OwnDigest),
            from,
            to,
            [.. facts.Branches.Where(branch => branch.Timeline > from.Timeline)],
            facts.FileSize
        );
    }

    /// <summary>Checks that the store has the segments of a replay that a backup has recorded.</summary>
    /// <exception cref="KeyException">No identity opens a segment.</exception>
    public async Task VerifyAsync(LogReplay replay, CancellationToken cancellationToken)
    {
        var (stream, id, first, last, _) = replay.Segments;
        var chain = new SegmentChain(stream, id, [last]);
        var start = await segments.ReadAsync(chain, first, cancellationToken);
        var end = await segments.ReadAsync(chain, last, cancellationToken);
        var headers =
            (await LogPath.ListAsync(segments, start, end, cancellationToken))?.Known
            ?? await segments.ReadOnAsync(chain, start, cancellationToken).ToListAsync(cancellationToken);
        _data.RefuseClosed([.. headers]);
    }

    /// <summary>The number of commits that a chain has by a time, as <see cref="LogFacts.Commits"/> counts them.</summary>
    public async Task<long> CountAsync(LogPath path, DateTimeOffset time, CancellationToken cancellationToken)
    {
        var later = await FindCommitAfterAsync(path, time, cancellationToken);
        var notes = later is null ? null : await ReadNotesAsync(later, cancellationToken);
        return notes?.CountAt(time) ?? LogFacts.Of(later ?? path.Last).Commits;
    }

    /// <returns>Null if the segment has no data.</returns>
    public async Task<LogNotes?> ReadNotesAsync(SegmentHeader header, CancellationToken cancellationToken)
    {
        if (header.StoredDigest is null)
        {
            return null;
        }

        await using var plain = await _data.OpenAsync(header, cancellationToken);
        plain.Position = header.To.Offset - header.From.Offset;
        return await JsonSerializer.DeserializeAsync<LogNotes>(plain, DrJson.Line, cancellationToken);
    }

    /// <summary>Writes the bytes of a replay in order, without those that a failover has abandoned. Each segment is verified first.</summary>
    public async Task WriteAsync(LogReplay replay, Stream output, CancellationToken cancellationToken)
    {
        var (stream, id, first, last, digest) = replay.Segments;
        var newest = await segments.ReadAsync(new(stream, id, [last]), last, cancellationToken);
        if (newest.OwnDigest != digest)
        {
            throw new IntegrityException(
                $"the log of {newest.Subject} was replaced after the plan was made",
                "start a new run"
            );
        }

        var position = replay.From.Offset;
        var buffer = new byte[BufferSize];
        await foreach (var (header, plain) in _data.OpenChainAsync(first, newest, replay.Bytes, cancellationToken))
        {
            var timeline = LogFacts.Of(header).Timeline;
            var end = Math.Min(
                header.To.Offset,
                replay.Forks.FirstOrDefault(fork => fork.Timeline > timeline)?.Start ?? replay.To.Offset
            );
            while (position < end)
            {
                var count = (int)Math.Min(buffer.Length, end - position);
                plain.Position = position - header.From.Offset;
                plain.ReadExactly(buffer, 0, count);
                await output.WriteAsync(buffer.AsMemory(0, count), cancellationToken);
                position += count;
            }
        }
    }

    private static Task<SegmentHeader?> FindCommitAfterAsync(
        LogPath path,
        DateTimeOffset? time,
        CancellationToken cancellationToken
    ) => path.FindAsync(header => LogFacts.Of(header).LastCommit?.Time > time, cancellationToken);

    /// <returns>Null if the time is in the damaged end of the chain.</returns>
    private async Task<SegmentHeader?> FindLastAsync(
        StoredChain chain,
        DateTimeOffset? time,
        CancellationToken cancellationToken
    )
    {
        if (chain.Last.Until >= time)
        {
            return await segments.SeekAsync(chain.Segments, header => header.Until >= time, cancellationToken);
        }

        return chain.IsCutOff ? null : chain.Last;
    }
}

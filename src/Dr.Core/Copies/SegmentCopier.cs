using System.Collections.Concurrent;
using Dr.Errors;
using Dr.Segments;

namespace Dr.Copies;

/// <summary>Copies the segments of one cluster in the order of their chains, so that a lost source leaves no hole in the target.</summary>
public sealed class SegmentCopier(ObjectCopier objects, TimeProvider clock)
{
    private const int StreamsAtOnce = 4;

    private readonly ConcurrentDictionary<string, SegmentCopier> _streams = new();
    private readonly SegmentReader _source = new(objects.Source, objects.From, objects.Trusted);
    private readonly SegmentReader _target = new(objects.Target, objects.To, objects.Trusted);
    private volatile Dictionary<string, SegmentHeader> _newest = [];

    /// <summary>Which of the logs that a run lists are copied.</summary>
    public Func<string, bool> Includes { get; init; } = _ => true;

    /// <summary>By source, the newest segment that the target was seen to have.</summary>
    public IReadOnlyDictionary<string, SegmentHeader> Newest => _newest;

    /// <summary>Lists both stores, and copies every segment that is missing and has not expired.</summary>
    /// <exception cref="Stores.StoreException">One of the stores failed.</exception>
    public Task<CopyReport> RunAsync(CancellationToken cancellationToken) =>
        RunAsync(new([], clock), new([], clock), cancellationToken);

    /// <summary>The same, starting from the listings of an earlier run.</summary>
    /// <exception cref="Stores.StoreException">One of the stores failed.</exception>
    public async Task<CopyReport> RunAsync(
        ListedSegments source,
        ListedSegments target,
        CancellationToken cancellationToken
    )
    {
        var there = (await target.UpdateAsync(_target.Listing, cancellationToken))
            .Where(chain => Includes(chain.Source))
            .ToList();
        var here = (await source.UpdateAsync(_source.Listing, cancellationToken))
            .Where(chain => Includes(chain.Source))
            .ToList();

        // An index in the target must not name segments that the target lacks.
        var report = here.Exists(chain => chain.Source == StreamIndex.Source)
            ? await CopyStreamsAsync(source.IsFresh || target.IsFresh, cancellationToken)
            : new();
        return report.Add(await CopyMissingAsync(here, there, target.Forget, cancellationToken));
    }

    /// <summary>Copies the segments after the target's newest, up to this one, without a listing. For an index, also those that it names.</summary>
    /// <returns>Null if it belongs to a chain that the target does not have yet.</returns>
    public async Task<CopyReport?> AppendAsync(SegmentHeader last, CancellationToken cancellationToken)
    {
        var named = await SumAsync(last.Index?.Streams.Where(end => end.Chain is not null) ?? [], AppendStreamAsync);
        return (await AppendAsync(new SegmentChain(last.Source, last.Chain, [last.Number]), cancellationToken))?.Add(
            named
        );

        async Task<CopyReport> AppendStreamAsync(StreamEnd end) =>
            await CopierOf(end.Stream!)
                .AppendAsync(new SegmentChain(end.Stream!, end.Chain!.Value, [end.Number]), cancellationToken)
            ?? await CopierOf(end.Stream!).CopyStreamAsync(end.Stream!, findsHoles: false, cancellationToken);
    }

    private async Task<CopyReport?> AppendAsync(SegmentChain chain, CancellationToken cancellationToken)
    {
        if (_newest.GetValueOrDefault(chain.Source) is not { } copied || copied.Chain != chain.Id)
        {
            return null;
        }

        var numbers = Enumerable
            .InfiniteSequence(copied.Number + 1, 1L)
            .TakeWhile(number => number <= chain.Numbers[^1]);
        return await CopyAsync(chain, numbers, cancellationToken);
    }

    private SegmentCopier CopierOf(string stream) => _streams.GetOrAdd(stream, _ => new(objects, clock));

    /// <param name="findsHoles">Whether to list every segment, and not only the ends of each chain.</param>
    private async Task<CopyReport> CopyStreamsAsync(bool findsHoles, CancellationToken cancellationToken) =>
        await SumAsync(
            await _source.Listing.ListStreamsAsync("", cancellationToken),
            stream => CopierOf(stream).CopyStreamAsync(stream, findsHoles, cancellationToken)
        );

    private async Task<CopyReport> CopyStreamAsync(string stream, bool findsHoles, CancellationToken cancellationToken)
    {
        return await CopyMissingAsync(
            await ListAsync(_source.Listing),
            await ListAsync(_target.Listing),
            () => { },
            cancellationToken
        );

        Task<IReadOnlyList<SegmentChain>> ListAsync(SegmentListing listing) =>
            findsHoles ? listing.ListAsync(stream, cancellationToken) : listing.OutlineAsync(stream, cancellationToken);
    }

    private static async Task<CopyReport> SumAsync<T>(IEnumerable<T> streams, Func<T, Task<CopyReport>> copy) =>
        await ReadAhead
            .InOrderAsync(streams, copy, StreamsAtOnce)
            .AggregateAsync(new CopyReport(), (sum, report) => sum.Add(report));

    private async Task<CopyReport> CopyMissingAsync(
        IReadOnlyList<SegmentChain> here,
        IReadOnlyList<SegmentChain> there,
        Action holeFilled,
        CancellationToken cancellationToken
    )
    {
        _newest = await _target.NewestAsync(there, cancellationToken);
        var report = new CopyReport();

        // The newest chain comes first, because it is the one that a disaster needs.
        foreach (var chain in here.OrderByDescending(chain => chain.Id))
        {
            var copied =
                there.FirstOrDefault(copy => (copy.Source, copy.Id) == (chain.Source, chain.Id))?.Numbers ?? [];
            // The target's own prune has removed those before its first.
            var missing = chain
                .Numbers.Except(copied)
                .Where(number => copied.Count == 0 || number > copied[0])
                .ToList();
            if (missing.Count > 0 && !await IsExpiredAsync(chain, cancellationToken))
            {
                var added = await CopyAsync(chain, missing, cancellationToken);
                report = report.Add(added);
                // An update of the listing sees only what follows the last key of a source.
                if (
                    added.Segments > 0
                    && there.Any(copy =>
                        copy.Source == chain.Source && (copy.Id, copy.Numbers[^1]).CompareTo((chain.Id, missing[0])) > 0
                    )
                )
                {
                    holeFilled();
                }
            }
        }

        return report;
    }

    private async Task<bool> IsExpiredAsync(SegmentChain chain, CancellationToken cancellationToken) =>
        await _source.FirstIntactAsync(chain, chain.Numbers.Reverse(), cancellationToken) is { } last
        && last.WrittenAt.AddSeconds(last.KeepSeconds) < clock.GetUtcNow();

    private async Task<CopyReport> CopyAsync(
        SegmentChain chain,
        IEnumerable<long> numbers,
        CancellationToken cancellationToken
    )
    {
        var report = new CopyReport();
        foreach (var number in numbers)
        {
            var key = objects.From.Segment(chain.Source, chain.Id, number);
            try
            {
                var (header, digest) = await _source.VerifyAsync(chain, number, cancellationToken);
                await RefuseForkAsync(chain, header, cancellationToken);
                var bytes = await objects.CopyAsync(key, digest, cancellationToken);
                report = report with { Segments = report.Segments + 1, Bytes = report.Bytes + bytes };
                Advance(header);
            }
            catch (IntegrityException damage) when (damage.IsStoreFault)
            {
                return report.Add(CopyReport.Of(chain.Source, damage));
            }
            catch (IntegrityException damage)
            {
                // Later segments still serve later points. One that is gone was pruned meanwhile.
                if (report.Findings.Count == 0 && await objects.Source.FindAsync(key, cancellationToken) is not null)
                {
                    report = report.Add(CopyReport.Of(chain.Source, damage));
                }
            }
        }

        return report;
    }

    // A primary that was refilled from a copy that was behind writes other segments under the same numbers.
    private async Task RefuseForkAsync(SegmentChain chain, SegmentHeader next, CancellationToken cancellationToken)
    {
        var before =
            _newest.GetValueOrDefault(chain.Source) is { } known
            && (known.Chain, known.Number + 1) == (chain.Id, next.Number)
                ? known
                : await _target.FirstIntactAsync(chain, [next.Number - 1], cancellationToken);
        if (before is not null && before.OwnDigest != next.Previous)
        {
            throw objects.Differs(objects.To.Segment(chain.Source, chain.Id, before.Number));
        }
    }

    private void Advance(SegmentHeader header)
    {
        if (
            _newest.GetValueOrDefault(header.Source) is not { } known
            || (header.Chain, header.Number).CompareTo((known.Chain, known.Number)) > 0
        )
        {
            // Replaced as a whole, because other threads read it.
            _newest = new(_newest, StringComparer.Ordinal) { [header.Source] = header };
        }
    }
}

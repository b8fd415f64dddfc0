using Dr.Errors;
using Dr.Segments;

namespace Dr.Copies;

/// <summary>Copies the segments of one cluster in the order of their chains, so that a lost source leaves no hole in the target.</summary>
public sealed class SegmentCopier(ObjectCopier objects, TimeProvider clock)
{
    private readonly SegmentReader _source = new(objects.Source, objects.From, objects.Trusted);
    private readonly SegmentReader _target = new(objects.Target, objects.To, objects.Trusted);
    private volatile Dictionary<string, SegmentHeader> _newest = [];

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
        var there = await target.UpdateAsync(_target.Listing, cancellationToken);
        _newest = await _target.NewestAsync(there, cancellationToken);
        var report = new CopyReport();
        // The newest chain comes first, because it is the one that a disaster needs.
        foreach (
            var chain in (await source.UpdateAsync(_source.Listing, cancellationToken)).OrderByDescending(chain =>
                chain.Id
            )
        )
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
                    target.Forget();
                }
            }
        }

        return report;
    }

    /// <summary>Copies the segments after the target's newest, up to this one, without a listing.</summary>
    /// <returns>Null if it belongs to a chain that the target does not have yet.</returns>
    public async Task<CopyReport?> AppendAsync(SegmentHeader last, CancellationToken cancellationToken)
    {
        if (_newest.GetValueOrDefault(last.Source) is not { } copied || copied.Chain != last.Chain)
        {
            return null;
        }

        var numbers = Enumerable.InfiniteSequence(copied.Number + 1, 1L).TakeWhile(number => number <= last.Number);
        return await CopyAsync(new SegmentChain(last.Source, last.Chain, [last.Number]), numbers, cancellationToken);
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

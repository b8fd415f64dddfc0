using Dr.Application.Configuration;
using Dr.Bench.Service;
using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.FileSystem;
using Dr.Proofs;
using Dr.Segments;
using Dr.Stores;

namespace Dr.Bench.Week;

/// <summary>
/// Turns a point and the real changes after it into the store of a service that has run for eight days, just before its backup and prune.
/// Each day begins with a copy of the point. The changes are spread over the last day, so the earlier days are idle.
/// </summary>
/// <param name="recorded">The configuration of the store that has the point and its changes.</param>
/// <param name="week">The configuration of the new store.</param>
internal sealed class WeekOfSegments(
    DrConfiguration recorded,
    DrConfiguration week,
    int perDay,
    ProgramEnvironment environment
)
{
    public const int Days = 8;

    private readonly DateTimeOffset _start = environment.Clock.GetUtcNow().AddDays(-Days);

    public async Task WriteAsync(CancellationToken cancellationToken)
    {
        using var points = new ConfiguredPoints(recorded, recorded.Clusters[0], environment);
        using var model = await PointModel.ReadAsync(
            recorded,
            ((FileSystemStoreOptions)week.Store.Settings).Root,
            cancellationToken
        );
        var ids = new List<RecoveryPointId>();
        foreach (var time in Enumerable.Range(0, Days).Select(day => _start.AddDays(day)))
        {
            ids.Add(
                await model.CopyAsync(
                    points.Layout,
                    time,
                    [(ProofLevel.Stored, time.AddMinutes(1)), (ProofLevel.Proven, time.AddMinutes(2))],
                    cancellationToken
                )
            );
        }

        await Parallel.ForEachAsync(
            await points.Segments.OutlineAsync(null, cancellationToken),
            cancellationToken,
            async (chain, stop) =>
            {
                var headers = await points
                    .Segments.ReadOnAsync(chain, await points.Segments.ReadAsync(chain, 1, stop), stop)
                    .ToListAsync(stop);
                var records = new RecordReader(points.Segments, points.ReadIdentities(), () => new MemoryStream());
                var transactions = await records
                    .ReadAsync(headers, stop)
                    .GroupBy(record => record.After)
                    .ToListAsync(stop);
                var first = headers[0] with { Chain = ids[0], Since = _start, Until = _start, Resumed = false };
                await WriteChainAsync(
                    points.Layout,
                    SegmentWriter.After(first) with
                    {
                        Number = 1,
                        Previous = null,
                        From = first.From,
                        To = first.From,
                    },
                    transactions,
                    headers[^1].To,
                    stop
                );
            }
        );
    }

    private async Task WriteChainAsync(
        StoreLayout layout,
        SegmentHeader first,
        List<IGrouping<long, ChangeRecord>> transactions,
        LogPosition end,
        CancellationToken cancellationToken
    )
    {
        using var key = new ConfiguredKeys(week, environment.Variable).ReadSigningKey();
        var signer = new SegmentSigner(
            ConfiguredStore.Open(week.Store, environment),
            layout,
            key,
            ConfiguredKeys.ReadRecipients(week.Clusters[0]),
            environment.Random,
            () => new MemoryStream()
        );
        var (clock, next) = (new PastClock(), 0);
        using var writer = new SegmentWriter(signer, first, clock, _ => { });
        for (var number = 1; number <= Days * perDay; number++)
        {
            clock.Now = _start.AddDays((double)number / perDay);
            for (; next < (long)transactions.Count * (number - ((Days - 1) * perDay)) / perDay; next++)
            {
                transactions[next].ToList().ForEach(record => writer.Add(record with { Time = clock.Now }));
                await writer.CommitAsync(
                    next + 1 < transactions.Count ? new(end.Log, transactions[next + 1].Key) : end,
                    cancellationToken
                );
            }

            await writer.ConfirmAsync(clock.Now, cancellationToken);
        }
    }

    private sealed class PastClock : TimeProvider
    {
        public DateTimeOffset Now { get; set; }

        public override DateTimeOffset GetUtcNow() => Now;
    }
}

using Dr.Application.Configuration;
using Dr.Copies;
using Dr.Findings;
using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.Wording;
using Dr.Leases;
using Dr.Proofs;
using Dr.Protection;
using Dr.Segments;
using Dr.Stores;

namespace Dr.Application.Status;

/// <summary>Determines how far each copy is behind the primary store.</summary>
public static class ListedCopies
{
    /// <param name="primary">Null if it cannot be read.</param>
    /// <param name="usable">When each usable point of the primary was completed.</param>
    /// <returns>Empty if a copy is being listed, because the primary may be gone.</returns>
    public static async Task<IReadOnlyList<ListedCopy>> ReadAsync(
        Invocation invocation,
        DrConfiguration configuration,
        ClusterOptions cluster,
        ConfiguredPoints? primary,
        IReadOnlyList<(RecoveryPointId Id, DateTimeOffset Time)> usable,
        IReadOnlyList<CoveredWindow> covered,
        CancellationToken cancellationToken
    )
    {
        return configuration.Original is null ? await Task.WhenAll(configuration.Copies.Select(ReadOneAsync)) : [];

        async Task<ListedCopy> ReadOneAsync(CopyOptions copy)
        {
            var ofCopy = configuration.Using(copy.Name);
            var environment = invocation.ProgramEnvironment;
            var isReceiving = false;
            var (reading, problem) = await CopyQuery.AskAsync<StoreReading>(
                ofCopy,
                cluster,
                environment,
                async (points, stop) =>
                {
                    var leases = new LeaseReader(
                        points.Reader,
                        points.Layout with
                        {
                            Scope = StoreLeases.SharedScope,
                        },
                        new LinuxLeaseHolders(),
                        environment.Clock
                    );
                    isReceiving = leases.Holding((await leases.ReadAsync(stop)).Newest) is not null;
                    return await new ProtectionReader(ofCopy, cluster, environment, points.Reader).ReadAsync(
                        points.Catalog,
                        stop
                    );
                },
                cancellationToken
            );
            if (reading is null)
            {
                return new ListedCopy(copy.Name, null, null, problem);
            }

            var listed = Compare(copy.Name, reading, isReceiving, usable, covered);
            try
            {
                return
                    listed.Problem is null
                    && primary is not null
                    && await FindOnlyInCopyAsync(primary, reading, covered, cancellationToken) is { } newer
                    ? listed with
                    {
                        Problem =
                            $"it has {newer} that the primary store lacks; restore with `--store {copy.Name}`, and see runbooks/store-lost.md",
                        Differs = true,
                    }
                    : listed;
            }
            catch (StoreException exception)
            {
                // An unreadable segment of the primary must not hide its points.
                return listed with { Problem = $"it cannot be compared with the primary store: {exception.Message}" };
            }
        }
    }

    // The primary is asked after the copy, because both grow meanwhile. Earlier chains may have been pruned from it.
    private static async Task<string?> FindOnlyInCopyAsync(
        ConfiguredPoints primary,
        StoreReading copy,
        IReadOnlyList<CoveredWindow> covered,
        CancellationToken cancellationToken
    )
    {
        if (
            copy.Protection.Newest?.Point.Id is { } id
            && await primary.Catalog.ReadRecentAsync(DateTimeOffset.MaxValue, cancellationToken) is [var own, ..]
            && own.Id < id
        )
        {
            return $"a newer point, {id},";
        }

        var newest = copy.Protection.Newest?.Point.CompletedAt;
        foreach (var run in copy.Runs.Reverse().DistinctBy(run => run.Chain.Source))
        {
            if (
                run.Last is { } last
                && last.Until >= newest
                && !covered.Any(window => window.Source == last.Source && window.Chain > last.Chain)
                && (await primary.Segments.FirstIntactAsync(run.Chain, [last.Number], cancellationToken))?.OwnDigest
                    != last.OwnDigest
            )
            {
                return $"changes of {last.Source}";
            }
        }

        return null;
    }

    /// <param name="isReceiving">The data of applications is being copied. It follows its points, which count as lag until then.</param>
    private static ListedCopy Compare(
        string name,
        StoreReading copy,
        bool isReceiving,
        IReadOnlyList<(RecoveryPointId Id, DateTimeOffset Time)> usable,
        IReadOnlyList<CoveredWindow> covered
    )
    {
        var seen = copy.Protection;
        var points = seen.Listing.Points.SkipWhile(entry => isReceiving && entry.MissingShared.Count > 0).ToList();
        var newest = points.FirstOrDefault(entry => entry.IsComplete)?.Point.Id;
        var ends = copy
            .Runs.Select(run => run.Last)
            .Append(copy.Logs.Index)
            .OfType<SegmentHeader>()
            .GroupBy(last => last.Source)
            .ToDictionary(source => source.Key, source => source.Last());
        var lag = CopyLag.Of(
            usable,
            newest,
            covered.Select(window => (window.Source, window.Chain, window.Until)),
            ends,
            seen.At
        );
        var isArchived = points is [{ Archived: not null }, ..];
        var loss =
            points.FirstOrDefault(entry => !entry.IsComplete) is { } damaged ? $"it lacks data of {damaged.Point.Id}"
            : points.FirstOrDefault(entry => entry.State == PointState.Suspect) is { } failed
                ? $"its point {failed.Point.Id} did not pass its last check"
            : isArchived ? "its newest point must be retrieved first"
            : seen.Listing.Findings.FirstOrDefault(finding => finding.Severity == Severity.Critical) is { } unreadable
                ? $"its point {unreadable.Subject} cannot be used"
            : seen.Sources.FirstOrDefault(source => source.IsCutOff && source.ChangesIn == source.Source) is { } cut
                ? $"a restore cannot reach its newest changes of {cut.Source}"
            : copy.Logs.Damage.FirstOrDefault()?.Message;
        var problem = loss is null ? null : $"{loss}; see `dr-restore status --store {name}`";
        return new ListedCopy(name, newest, Math.Round(lag.TotalSeconds, 3), problem, isArchived)
        {
            Sources = seen.Sources,
        };
    }
}

/// <param name="Newest">Its newest point.</param>
/// <param name="Archived">Its newest point must be retrieved from an archive before it can be read.</param>
/// <param name="Problem">What it has lost; or why it cannot be read, in which case the lag is unknown.</param>
public sealed record ListedCopy(
    string Name,
    RecoveryPointId? Newest,
    double? LagSeconds,
    string? Problem,
    bool Archived = false
)
{
    /// <summary>What a restore from it could reach. Empty if it cannot be read.</summary>
    public IReadOnlyList<RestorableSource> Sources { get; init; } = [];

    /// <summary>It has changes that the primary store has lost, or has replaced with others.</summary>
    public bool Differs { get; init; }

    public string Describe() =>
        LagSeconds is not { } lag ? $"cannot be read: {Problem}"
        : Problem is not null ? $"{(Archived ? "ARCHIVED" : Differs ? "DIFFERS" : "INCOMPLETE")}: {Problem}"
        : $"{(lag == 0 ? "up to date" : $"lag {HumanText.Duration(TimeSpan.FromSeconds(lag))}")}; {(Newest is { } id ? $"newest point {id}" : "no points")}";
}

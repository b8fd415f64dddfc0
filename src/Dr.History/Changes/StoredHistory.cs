using System.Runtime.CompilerServices;
using Dr.Application.Configuration;
using Dr.Application.Continuous;
using Dr.Catalogs;
using Dr.Errors;
using Dr.History.Browsing;
using Dr.Infrastructure.KubernetesApi;
using Dr.Infrastructure.Wording;
using Dr.Manifests;
using Dr.Modules.Restores;
using Dr.Modules.Sources;
using Dr.Modules.Topology;
using Dr.Proofs;
using Dr.Sources.Kubernetes.Model;
using Dr.Sources.Volumes.Logs;

namespace Dr.History.Changes;

/// <summary>The changes that a cluster's points and segments hold. Where no segments cover the time between two points, it compares them.</summary>
/// <param name="scratch">A private folder for temporary files.</param>
public sealed class StoredHistory(
    ConfiguredPoints points,
    CatalogListing listing,
    IReadOnlyList<ISourceModule> modules,
    string scratch,
    TimeProvider clock
)
{
    private readonly MomentChoice _choice = new(points, modules, scratch, clock) { DefersVerification = true };

    internal string Scratch => scratch;

    public ConfiguredPoints Points => points;

    internal LogHistory Logs => field ??= new(points.Segments, points.ReadIdentities(), scratch, clock);

    /// <inheritdoc cref="PartDefinition.HasHistory"/>
    internal IEnumerable<string> OtherParts => new PartCatalog(modules).WithHistory;

    /// <summary>The types of the newest point that has objects.</summary>
    public IReadOnlyList<ResourceType> Types =>
        field ??= PointsWith(RestoreParts.Objects).FirstOrDefault() is { } point
            ? [.. ObjectsFacts.Of(point.Manifest)!.Types.Select(type => type.ToResource())]
            : [];

    /// <summary>Newest first.</summary>
    public IReadOnlyList<RecoveryPoint> PointsWith(string part) =>
        [
            .. listing
                .Points.Where(entry => entry.OwnState != PointState.Suspect && entry.Point.HasUsable(part))
                .Select(entry => entry.Point),
        ];

    /// <summary>Where the history of a part begins that this machine can read.</summary>
    public DateTimeOffset StartOf(string part) => Readable(SourceOf(part))[^1].StartedAt;

    /// <summary>The source that has the history of a part. etcd has that of objects, with their Secrets.</summary>
    public string SourceOf(string part) =>
        part == RestoreParts.Objects && PointsWith(RestoreParts.Etcd).Count > 0 ? RestoreParts.Etcd : part;

    /// <summary>Reads the intervals of a part that end after a time, newest first.</summary>
    /// <param name="query">Null for all objects, and all other keys of etcd.</param>
    /// <param name="needsPresent">If false, <see cref="IntervalChanges.Present"/> and the changes before that time may be incomplete.</param>
    /// <exception cref="DrException">No usable point holds the part (<see cref="ErrorCode.NoSuchPoint"/>).</exception>
    internal async IAsyncEnumerable<(HistoryInterval Interval, IntervalChanges Found)> ReadAsync(
        ItemPath? query,
        DateTimeOffset since,
        bool withPatches,
        [EnumeratorCancellation] CancellationToken cancellationToken,
        bool needsPresent = true
    )
    {
        var part = SourceOf(query?.Part ?? RestoreParts.Objects);
        await foreach (var whole in IntervalsAsync(part, since, cancellationToken))
        {
            var interval = whole;
            // A change of a key is known only from its previous value. The binary log describes each change itself.
            if (!needsPresent && part != RestoreParts.Etcd && interval is { Replay: { } replay, End: null })
            {
                interval = interval with
                {
                    Replay = replay with { ReadAsync = stop => replay.ReadRecentAsync(since, stop) },
                };
            }

            yield return (
                interval,
                await (
                    part == RestoreParts.Etcd
                        ? new KeyspaceHistory(query, Types, scratch, withPatches).ReadAsync(interval, cancellationToken)
                        : new ItemHistory(
                            modules.First(module => module.Name == part),
                            query?.Name ?? "",
                            scratch,
                            withPatches
                        ).ReadAsync(interval, cancellationToken)
                )
            );
        }
    }

    /// <summary>The intervals of a source that end after a time, newest first.</summary>
    /// <inheritdoc cref="ReadAsync" path="/exception"/>
    internal async IAsyncEnumerable<HistoryInterval> IntervalsAsync(
        string part,
        DateTimeOffset since,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        if (Readable(part) is not [_, ..] stored)
        {
            throw new DrException(
                ErrorCode.NoSuchPoint,
                $"no usable point holds {part}",
                "`dr-restore list` shows what each point holds"
            );
        }

        RecoveryPoint? later = null;
        foreach (var point in stored)
        {
            if (later is not null && later.CompletedAt <= since)
            {
                break;
            }

            yield return await IntervalAsync(part, point, later, cancellationToken);
            later = point;
        }
    }

    /// <summary>The time from a point to the end of what is stored, newest first. The points between it and the newest are not read.</summary>
    internal async Task<List<HistoryInterval>> IntervalsFromAsync(
        string part,
        RecoveryPoint point,
        CancellationToken cancellationToken
    ) =>
        PointsWith(part) is [var newest, ..] && newest.Id > point.Id
            ?
            [
                await IntervalAsync(part, newest, null, cancellationToken),
                await IntervalAsync(part, point, newest, cancellationToken),
            ]
            : [await IntervalAsync(part, point, null, cancellationToken)];

    /// <summary>The error for a query that matches nothing.</summary>
    internal async Task<DrException> UnknownAsync(
        ItemPath query,
        DateTimeOffset since,
        CancellationToken cancellationToken
    )
    {
        // Two intervals, so that what the newest point lacks is among them.
        var recent = await ReadAsync(query with { Name = "" }, since, withPatches: false, cancellationToken)
            .Take(2)
            .ToListAsync(cancellationToken);
        var names = recent
            .SelectMany(interval =>
                interval.Found.Changes.Select(change => change.Name).Concat(interval.Found.Present.Keys)
            )
            .Distinct();
        var isNamespace =
            query.Part == RestoreParts.Objects && query.Name.StartsWith("namespace/", StringComparison.Ordinal);
        var nearest = Spelling.NearestNames(
            query.Name,
            names.Where(name => !isNamespace || name.StartsWith("Namespace/", StringComparison.Ordinal))
        );
        return new DrException(
            ErrorCode.Usage,
            $"{query} matches nothing that has existed {Searched(query.Part, since)}",
            (
                nearest.Count > 0
                    ? $"the nearest names are {string.Join(", ", nearest.Select(name => query with { Name = name }))}; "
                    : ""
            ) + "`dr-restore history --since TIME` looks further back"
        );
    }

    /// <summary>The interval that ends with a point; null if it is the oldest that this machine can read.</summary>
    internal async Task<HistoryInterval?> IntervalBeforeAsync(
        string part,
        RecoveryPoint point,
        CancellationToken cancellationToken
    ) =>
        Readable(part).Find(earlier => earlier.Id < point.Id) is { } start
            ? await IntervalAsync(part, start, point, cancellationToken)
            : null;

    // On a new machine, only the rescue kit opens the earlier points. If it is needed for the newest too, reading that one says so.
    private List<RecoveryPoint> Readable(string part)
    {
        var reader = points.Opening();
        return [.. PointsWith(part).TakeWhile((point, index) => index == 0 || reader.CanOpen(point.Manifest.Contents))];
    }

    /// <summary>How far back a search since that time has really looked.</summary>
    internal string Searched(string part, DateTimeOffset since) =>
        StartOf(part) > since
            ? $"since {HumanText.Time(StartOf(part))}, where the history that this machine can read begins"
            : $"since {HumanText.Time(since)}";

    private async Task<HistoryInterval> IntervalAsync(
        string part,
        RecoveryPoint point,
        RecoveryPoint? later,
        CancellationToken cancellationToken
    )
    {
        var start = new RestoreSource.FromPoint(point, points.Opening());
        return later is not null && await _choice.BetweenAsync(part, point, later, cancellationToken) is { } covered
            ? new(part, start, covered.Replays[part], null)
            : new(
                part,
                start,
                await _choice.AfterAsync(part, point, cancellationToken),
                later is null ? null : new(later, start.Reader)
            );
    }
}

using Dr.Application.Configuration;
using Dr.Catalogs;
using Dr.Modules.Restores;
using Dr.Modules.Sources;
using Dr.Proofs;
using Dr.Segments;

namespace Dr.Application.Continuous;

/// <summary>Asks the timelines which backup each application gets, so that the user names only a point or a moment.</summary>
public sealed class CaptureChoice(ConfiguredPoints points, IReadOnlyList<ISourceModule> modules)
{
    private readonly IApplicationData? _data = modules.ApplicationData();

    private IApplicationTimelines Timelines => _data!.TimelinesIn(points.Reader, points.Layout, points.Trusted);

    /// <summary>Whether these parts include the data of applications.</summary>
    public bool IsNeededBy(IReadOnlyList<string> needed) => _data is not null && needed.Contains(_data.Name);

    /// <inheritdoc cref="IApplicationTimelines.ListAwaitedAsync"/>
    public async Task<IReadOnlyList<AwaitedApplication>> ListAwaitedAsync(
        CatalogListing listing,
        CancellationToken cancellationToken
    ) => _data is null ? [] : await Timelines.ListAwaitedAsync(listing, cancellationToken);

    /// <summary>Whether a time names a backup of an application that these parts include.</summary>
    public async Task<bool> NamesBackupAsync(
        DateTimeOffset? time,
        IReadOnlyList<string> needed,
        CancellationToken cancellationToken
    ) => time is not null && IsNeededBy(needed) && await Timelines.HasBackupAtAsync(time.Value, cancellationToken);

    /// <summary>For a request without a moment: adds the captures that were still running, and notes the newer ones.</summary>
    /// <param name="text">The point as the user wrote it. <c>latest-proven</c> gets only what was proven.</param>
    public async Task<RestoreSource.FromPoint> CompleteAsync(
        RestoreSource.FromPoint source,
        string text,
        IReadOnlyList<string> needed,
        CancellationToken cancellationToken
    )
    {
        if (!Applies(source, needed))
        {
            return source;
        }
        var demand = DemandOf(text);
        var scope = demand == StateDemand.Proven ? CaptureScope.None : CaptureScope.Pending;
        // A point that is named by its id can be restored even if the other points cannot be listed.
        var listing = demand == StateDemand.AsStored ? new([], [], []) : await points.ListOnceAsync(cancellationToken);
        var state = await Timelines.ResolveAsync(
            new(source.Point, With(listing, source), scope, demand),
            cancellationToken
        );
        source = state.Manifest is null ? source : source.With(state.Manifest);
        var newer = source.Request.NewerChanges;
        if (state.NewerUntil is { } until && until > newer.GetValueOrDefault(_data!.Name))
        {
            newer = new Dictionary<string, DateTimeOffset>(newer) { [_data.Name] = until };
        }
        return source with { Request = source.Request with { NewerChanges = newer } };
    }

    /// <summary>Adds the newest captures before a moment, and records what they reach.</summary>
    /// <param name="at">Null for the newest data.</param>
    public async Task<RestoreSource.FromPoint> AddAsync(
        RestoreSource.FromPoint source,
        string text,
        DateTimeOffset? at,
        IReadOnlyList<string> needed,
        CancellationToken cancellationToken
    )
    {
        if (!Applies(source, needed))
        {
            return source;
        }
        var listing = await points.ListAsync(cancellationToken);
        var scope =
            at is not null || text is PointSelector.Latest or PointSelector.LatestProven
                ? CaptureScope.All
                : CaptureScope.SameClaims;
        var query = new StateQuery(source.Point, With(listing, source), scope, DemandOf(text)) { At = at };
        var (manifest, moment, _) = await Timelines.ResolveAsync(query, cancellationToken);
        if (at is null && listing.FindUnreadableAfter(source.Point.Id) is { } unreadable)
        {
            moment = moment with
            {
                Shortfall = $"the newer point {unreadable.Subject} cannot be used",
                ExactItems = new HashSet<string>(),
                Items = null,
            };
        }
        var moments = new Dictionary<string, SourceMoment>(source.Request.Moments) { [_data!.Name] = moment };
        return (manifest is null ? source : source.With(manifest)) with
        {
            Request = source.Request with { Time = at, Moments = moments },
        };
    }

    private static StateDemand DemandOf(string text) =>
        text switch
        {
            PointSelector.LatestProven => StateDemand.Proven,
            _ when PointSelector.IsRelative(text) => StateDemand.Undamaged,
            _ => StateDemand.AsStored,
        };

    private static CatalogListing With(CatalogListing listing, RestoreSource.FromPoint source) =>
        listing with
        {
            Points =
            [
                .. listing
                    .Points.Append(new CatalogEntry(source.Point, PointState.Stored, []))
                    .DistinctBy(entry => entry.Point.Id)
                    .OrderByDescending(entry => entry.Point.Id),
            ],
        };

    private bool Applies(RestoreSource.FromPoint source, IReadOnlyList<string> needed) =>
        IsNeededBy(needed) && source.Point.HasUsable(_data!.Name);
}

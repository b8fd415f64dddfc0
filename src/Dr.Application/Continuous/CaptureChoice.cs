using Dr.Application.Configuration;
using Dr.Catalogs;
using Dr.Modules.Restores;
using Dr.Modules.Sources;
using Dr.Proofs;
using Dr.Segments;

namespace Dr.Application.Continuous;

/// <summary>Adds to a point what its sources have captured since, so that the user names only a point or a moment.</summary>
public sealed class CaptureChoice(ConfiguredPoints points, IReadOnlyList<ISourceModule> modules)
{
    /// <summary>For a request without a moment: adds the captures that were still running, and notes the newer ones.</summary>
    /// <param name="text">The point as the user wrote it. <c>latest-proven</c> gets only what was proven.</param>
    public async Task<RestoreSource.FromPoint> CompleteAsync(
        RestoreSource.FromPoint source,
        string text,
        IReadOnlyList<string> needed,
        CancellationToken cancellationToken
    )
    {
        var scope = text == PointSelector.LatestProven ? CaptureScope.None : CaptureScope.Pending;
        foreach (var module in ModulesOf(source, needed))
        {
            var added = await module.AddCapturesAsync(new(source, points.Trusted, scope), cancellationToken);
            source = added.Manifest is null ? source : source.With(added.Manifest);
            if (added.NewerUntil is { } until && until > source.Request.NewerChanges.GetValueOrDefault(module.Name))
            {
                source = source with
                {
                    Request = source.Request with
                    {
                        NewerChanges = new Dictionary<string, DateTimeOffset>(source.Request.NewerChanges)
                        {
                            [module.Name] = until,
                        },
                    },
                };
            }
        }

        return source;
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
        foreach (var module in ModulesOf(source, needed))
        {
            var listing = await points.ListAsync(cancellationToken);
            var later = listing
                .Points.Where(entry =>
                    entry.Point.Id > source.Point.Id
                    && entry.Point.HasUsable(module.Name)
                    && !(entry.Point.CompletedAt > at)
                )
                .ToList();
            var query = new CaptureQuery(source, points.Trusted, ScopeOf(text, at, later))
            {
                At = at,
                Newest = later.Find(entry => entry.OwnState != PointState.Suspect)?.Point,
            };
            var (manifest, moment, _) = await module.AddCapturesAsync(query, cancellationToken);
            if (at is null && listing.FindUnreadableAfter(source.Point.Id) is { } unreadable)
            {
                moment = moment with
                {
                    Shortfall = $"the newer point {unreadable.Subject} cannot be used",
                    ExactItems = new HashSet<string>(),
                    Items = null,
                };
            }

            source = (manifest is null ? source : source.With(manifest)) with
            {
                Request = source.Request with
                {
                    Time = at,
                    Moments = new Dictionary<string, SourceMoment>(source.Request.Moments) { [module.Name] = moment },
                },
            };
        }

        return source;
    }

    private static CaptureScope ScopeOf(string text, DateTimeOffset? at, List<CatalogEntry> later)
    {
        // The user has gone back from a damaged point, and the newest captures share its data.
        if (later is [{ State: PointState.Suspect }, ..])
        {
            return CaptureScope.None;
        }

        return at is not null || text is PointSelector.Latest or PointSelector.LatestProven
            ? CaptureScope.All
            : CaptureScope.SameItems;
    }

    private List<ISourceModule> ModulesOf(RestoreSource.FromPoint source, IReadOnlyList<string> needed) =>
        [
            .. modules.Where(module =>
                module.HasCaptures && needed.Contains(module.Name) && source.Holds.Contains(module.Name)
            ),
        ];
}

using Dr.Catalogs;
using Dr.Findings;
using Dr.Modules.Sources;
using Dr.Modules.Topology;
using Dr.Proofs;
using Dr.Protection;
using Dr.Segments;
using Dr.Signing;
using Dr.Stores;

namespace Dr.Application.Status;

/// <summary>Reads from one store what it has of a cluster's applications.</summary>
public sealed class ApplicationReader(
    IReadOnlyList<ISourceModule> modules,
    IObjectReader store,
    StoreLayout layout,
    IReadOnlyList<TrustedKey> trusted
)
{
    private readonly (string Source, IApplicationCatalog? Catalog) _data = modules
        .Select(module => (module.Name, Catalog: module.ApplicationsIn(store, layout, trusted)))
        .FirstOrDefault(source => source.Catalog is not null);

    /// <param name="seen">With what <see cref="RestoreReach"/> adds.</param>
    public async Task<ClusterProtection> AddToAsync(ClusterProtection seen, CancellationToken cancellationToken)
    {
        var points = seen.Past.Where(entry => entry.Point.HasUsable(_data.Source)).ToList();
        var reach = seen.Sources.FirstOrDefault(source => source.Source == _data.Source);
        if (_data.Catalog is not { } catalog || reach is null || points is not [var newest, ..])
        {
            return seen;
        }

        // A restore that must go back to an earlier point does not use the later captures.
        var usable = points.Find(entry => entry.Point.Id == reach.Point);
        var applications = await catalog.ListNewestAsync(newest.Point, cancellationToken);
        if (usable != newest || newest.Archived is not null)
        {
            var earlier = ListIn(usable).Where(application => StoredClaimsOf(application).Count > 0);
            var causes = seen.Findings.Where(finding =>
                finding.Code
                    is Codes.Protection.Suspect
                        or Codes.Point.Archived
                        or Codes.Kit.Incomplete
                        or Codes.Keys.NotOpenedHere
            );
            applications =
            [
                .. earlier
                    .UnionBy(applications.Select(WithoutBackup), application => application.Name)
                    .Select(application => application with { Findings = [.. causes, .. application.Findings] }),
            ];
        }

        var proven = points.Find(entry => entry.State == PointState.Proven);
        var provenAt = proven
            ?.Proofs.Where(proof => proof is { Level: ProofLevel.Proven, Passed: true })
            .Max(proof => (DateTimeOffset?)proof.At);
        var provenClaims = ListIn(proven).SelectMany(StoredClaimsOf).ToHashSet();
        return seen with
        {
            Sources = [.. seen.Sources.Select(source => source == reach ? Extend(source, applications) : source)],
            Applications =
            [
                .. applications.Select(application =>
                    StoredClaimsOf(application) is [_, ..] claims && provenClaims.IsSupersetOf(claims)
                        ? application with
                        {
                            ProvenAt = provenAt,
                        }
                        : application
                ),
            ],
        };

        IReadOnlyList<StoredApplication> ListIn(CatalogEntry? entry) =>
            entry is null ? [] : catalog.ListIn(entry.Point);
    }

    /// <param name="name">A valid name of a namespace.</param>
    public async Task<ApplicationTimeline> ReadTimelineAsync(
        string name,
        CatalogListing listing,
        CancellationToken cancellationToken
    )
    {
        var segments = new SegmentReader(store, layout, trusted);
        var usable = listing.UsableSince();
        var chains = await segments.ListSinceAsync(
            RestoreParts.Etcd,
            usable.Select(point => point.Time).DefaultIfEmpty().Max(),
            cancellationToken
        );
        var objects = CoveredWindow.Of(await SegmentRun.ReadAsync(segments, chains, null, cancellationToken), usable);
        return new(
            _data.Catalog is { } catalog ? await catalog.ListBackupsAsync(name, listing, cancellationToken) : [],
            [
                .. objects.Select(window => window with { Source = RestoreParts.Objects, Stored = [] }),
                .. await DatabaseReach.ListWindowsAsync(segments, usable, name, cancellationToken),
            ]
        );
    }

    /// <summary>The source with a later moment, if all its applications were backed up after its point.</summary>
    private static RestorableSource Extend(RestorableSource source, IReadOnlyList<StoredApplication> applications)
    {
        var claims = applications.SelectMany(application => application.Claims).Where(claim => !claim.IsLeftOut);
        var oldest = claims.Select(claim => claim.Moment).Order().FirstOrDefault();
        return oldest > source.Moment && applications.All(application => application.IsAfterPoint)
            ? source with
            {
                Moment = oldest,
            }
            : source;
    }

    private static List<string> StoredClaimsOf(StoredApplication application) =>
        [.. application.Claims.Where(claim => claim.Moment is not null).Select(claim => claim.Name)];

    private static StoredApplication WithoutBackup(StoredApplication application) =>
        application with
        {
            Claims =
            [
                .. application.Claims.Select(claim =>
                    claim.Moment is null
                        ? claim
                        : claim with
                        {
                            Moment = null,
                            Copy = "its points are damaged, or cannot be opened",
                        }
                ),
            ],
            Databases = [],
        };
}

/// <summary>The states to which one application can be restored.</summary>
/// <param name="Backups">Newest first.</param>
/// <param name="Windows">Of its objects, and of each database whose log is stored.</param>
public sealed record ApplicationTimeline(
    IReadOnlyList<ApplicationBackup> Backups,
    IReadOnlyList<CoveredWindow> Windows
);

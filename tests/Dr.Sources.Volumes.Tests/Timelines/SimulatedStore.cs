using Dr.Catalogs;
using Dr.Copies;
using Dr.Findings;
using Dr.Manifests;
using Dr.Retention;
using Dr.Segments;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Logs;
using Dr.Sources.Volumes.Timelines;

namespace Dr.Sources.Volumes.Tests.Timelines;

/// <summary>A store in memory. Its prunes and copies do what the product's rules decide.</summary>
internal sealed class SimulatedStore(RetentionPolicy policy)
{
    private static readonly ILookup<RecoveryPointId, Hold> s_noHolds = Array.Empty<Hold>().ToLookup(hold => hold.Id);

    public static ClusterName Cluster { get; } = ClusterName.Parse("production");

    public RetentionPolicy Policy => policy;

    /// <summary>Newest first. A manifest stays parsed while it is referenced.</summary>
    public List<(CatalogEntry Entry, Manifest Manifest)> Points { get; } = [];

    /// <summary>Newest first.</summary>
    public List<CaptureBackup> Captures { get; } = [];

    /// <summary>By id: its repository.</summary>
    public Dictionary<string, string> Snapshots { get; } = [];

    public Dictionary<(string Stream, RecoveryPointId Chain), List<SegmentHeader>> Chains { get; } = [];

    /// <summary>The applications whose repository lacks a pack.</summary>
    public HashSet<string> LostPacks { get; } = [];

    public static RecoveryPointId IdAt(DateTimeOffset time) =>
        RecoveryPointId.Parse($"{time.UtcDateTime:yyyyMMdd'T'HHmmss'Z'}-000000");

    public void Add(SegmentHeader segment)
    {
        Chains.TryAdd((segment.Source, segment.Chain), []);
        Chains[(segment.Source, segment.Chain)].Add(segment);
    }

    public bool Has(VolumeSnapshot snapshot) =>
        Snapshots.ContainsKey(snapshot.Snapshot) && !LostPacks.Contains(snapshot.Repository);

    public CatalogListing List() =>
        new([.. Points.Select(point => point.Entry with { MissingShared = [.. MissingIn(point.Manifest)] })], [], [])
        {
            WithUnattributedLoss = [.. LostPacks],
            Replaced =
            [
                .. Points
                    .Take(1)
                    .SelectMany(point => point.Manifest.Lives ?? [])
                    .Where(life => life.ReplacedAt is not null),
            ],
        };

    public List<ApplicationTimeline> TimelinesOf(CatalogListing listing) =>
        TimelineSet.Of(
            listing,
            Captures.Select(capture =>
                capture.Snapshots.All(snapshot => Snapshots.ContainsKey(snapshot.Snapshot))
                    ? capture
                    : CaptureBackup.Read(capture.Entry, null)
            ),
            Chains.Values.Select(chain => new StoredLog(
                new StoredChain(RunOf(chain).Chain, chain[^1], null),
                chain[0],
                chain[^1]
            ))
        );

    public static SegmentRun RunOf(List<SegmentHeader> chain) =>
        new(
            new(chain[0].Source, chain[0].Chain, [.. chain.Select(segment => segment.Number)]),
            chain[0],
            chain[^1],
            null
        );

    /// <summary>The points that stay for the control plane alone.</summary>
    public IEnumerable<RecoveryPointId> KeptByRules(DateTimeOffset now) =>
        Plan(List(), [], now).Decisions.Where(decision => decision.Stays).Select(decision => decision.Id);

    /// <summary>The points since which the changes of etcd stay for the applications.</summary>
    public HashSet<RecoveryPointId> WithKeptChanges(DateTimeOffset now) =>
        [
            .. RetentionsOf(List(), policy, now)
                .SelectMany(retention => retention.Needs.Changes)
                .Select(changes => changes.Item2),
        ];

    /// <returns>How many points, captures and segments were removed.</returns>
    public int Prune(DateTimeOffset now)
    {
        var listing = List();
        var retentions = RetentionsOf(listing, policy, now);
        var going = Plan(listing, retentions, now).Going.Select(decision => decision.Id).ToHashSet();
        var expired = retentions.SelectMany(retention => retention.Expired).ToHashSet();
        var removed = Points.RemoveAll(point => going.Contains(point.Entry.Point.Id));
        removed += Captures.RemoveAll(capture => expired.Contains(capture.Entry));
        foreach (var log in retentions.SelectMany(retention => retention.Logs))
        {
            var key = (log.Chain.Segments.Source, log.Chain.Segments.Id);
            removed += Chains[key].RemoveAll(segment => !log.Needs(segment));
            if (Chains[key].Count == 0)
            {
                Chains.Remove(key);
            }
        }
        var named = Points
            .SelectMany(point => VolumesFacts.Of(point.Manifest).Snapshots)
            .Concat(Captures.SelectMany(capture => capture.Snapshots))
            .Select(snapshot => snapshot.Snapshot);
        Snapshots.Keys.Except(named).ToList().ForEach(id => Snapshots.Remove(id));
        return removed;
    }

    /// <param name="isInterrupted">It ends after the points.</param>
    public void CopyFrom(SimulatedStore source, DateTimeOffset now, bool isInterrupted)
    {
        var listing = source.List();
        var rest = FactsOf(listing, source.RetentionsOf(listing, policy, now), now);
        var kept = CopySelection.Kept(Cluster, [.. listing.Points, .. List().Points], rest, policy, now);
        var own = Points.Select(point => point.Manifest.Id).ToHashSet();
        Points.AddRange(
            source.Points.Where(point => kept.Contains(point.Manifest.Id) && !own.Contains(point.Manifest.Id))
        );
        Points.Sort((one, other) => other.Manifest.Id.CompareTo(one.Manifest.Id));
        foreach (var (key, chain) in source.Chains)
        {
            var last = Chains.GetValueOrDefault(key)?[^1].Number ?? 0;
            chain.FindAll(segment => segment.Number > last).ForEach(Add);
        }
        if (isInterrupted)
        {
            return;
        }
        foreach (var (id, repository) in source.Snapshots.Where(snapshot => !source.LostPacks.Contains(snapshot.Value)))
        {
            Snapshots[id] = repository;
        }
        Captures.AddRange(
            source
                .Captures.Except(Captures)
                .Where(capture => !source.LostPacks.Contains(capture.Entry.Namespace))
                .ToList()
        );
        Captures.Sort((one, other) => other.Entry.Id.CompareTo(one.Entry.Id));
    }

    private List<TimelineRetention> RetentionsOf(CatalogListing listing, RetentionPolicy wanted, DateTimeOffset now)
    {
        var context = new RetentionContext(listing, wanted, now);
        return TimelinesOf(listing).ConvertAll(timeline => new TimelineRetention(timeline, context));
    }

    private PrunePlan Plan(CatalogListing listing, List<TimelineRetention> retentions, DateTimeOffset now) =>
        RetentionPlanner.Plan(Cluster, policy, FactsOf(listing, retentions, now), now);

    private RetentionFacts FactsOf(CatalogListing listing, List<TimelineRetention> retentions, DateTimeOffset now) =>
        new(RetentionFacts.PointsIn(listing), [], [], s_noHolds)
        {
            Needed = [.. retentions.SelectMany(retention => retention.Needs.Points)],
            Replaced = listing.KeptClusters(policy.Deleted, now),
        };

    private IEnumerable<Finding> MissingIn(Manifest manifest) =>
        VolumesFacts
            .Of(manifest)
            .Snapshots.Where(snapshot => !Has(snapshot))
            .Select(snapshot => new Finding(
                Severity.Critical,
                Codes.Volumes.Damaged,
                $"{snapshot.Repository}/*",
                "lost"
            )
            {
                IsDamage = true,
            })
            .Distinct();
}

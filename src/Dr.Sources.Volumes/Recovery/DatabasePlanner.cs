using System.Collections.Concurrent;
using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.KubernetesApi;
using Dr.Infrastructure.Wording;
using Dr.Modules.Restores;
using Dr.Sources.Volumes.Cluster;
using Dr.Sources.Volumes.Databases;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Planning;
using Dr.Sources.Volumes.Restic;

namespace Dr.Sources.Volumes.Recovery;

/// <summary>Adds the databases on the restored volumes to a plan, each with all its members. Changes nothing.</summary>
internal sealed class DatabasePlanner(
    EngineCatalog engines,
    PointRepositories repositories,
    RestoreSetup setup,
    RestoreSource.FromPoint source,
    VolumesRestorePlan volumes
)
{
    private const int VolumesAtOnce = 4;

    private readonly ConcurrentQueue<Finding> _warnings = new();

    /// <summary>By volume of the point: its claim in the target.</summary>
    private readonly Dictionary<string, string> _claims = volumes
        .Targets.Select(target => (target.Snapshot.Name, target.Claim ?? target.Snapshot.Name))
        .Concat(volumes.Fills.Select(fill => (fill.Snapshot.Name, fill.Claim)))
        .ToDictionary();

    /// <summary>The claims that a rollback removes; null in any other run.</summary>
    public IReadOnlyList<LaterClaim>? LaterClaims { get; init; }

    /// <param name="newer">The volumes of later points.</param>
    public async Task<VolumesRestorePlan> AddAsync(
        IEnumerable<VolumeSnapshot> newer,
        TargetApi api,
        CancellationToken cancellationToken
    )
    {
        var captured = VolumesFacts.Of(source.Point.Manifest).Snapshots;
        var groups = DatabaseGroups.Of(await IdentifyAsync(captured, cancellationToken));
        var planned = groups.FindAll(group =>
            group.Exists(server => IsInTarget(server.Snapshot)) && (IsCloned(group[0].Snapshot) || !IsLeftToHook(group))
        );
        if (planned.Count == 0)
        {
            return volumes with { Warnings = [.. volumes.Warnings, .. _warnings] };
        }

        var all = groups.SelectMany(group => group).ToList();
        List<StoredServer> known = [.. all, .. StoredServer.In(newer)];
        using var client = volumes.IsRebuild ? null : await api.ConnectAsync(cancellationToken);
        var images = await FindImagesAsync(planned.SelectMany(group => group), cancellationToken);
        var databases = new List<PlannedDatabase>();
        var logs = new LogPlanner(source, setup.RunsFolder, setup.Clock, volumes.IsRebuild);
        foreach (var group in planned)
        {
            var related = known.FindAll(group[0].IsRelatedTo);
            var isFollowed =
                engines.Named(group[0].Database.Engine).Log is not null && _claims.ContainsKey(group[0].Snapshot.Name);
            var (first, log) = isFollowed ? await logs.PlanAsync(group, cancellationToken) : (group[0], null);
            var servers = group.Prepend(first).DistinctBy(server => (server.Snapshot.Name, server.Database.Path));
            var database = new PlannedDatabase([.. servers.Select(server => ServerOf(server, group, images))])
            {
                Log = log,
                LastTimeline =
                    related.Select(server => server.Member.Timeline).Append(logs.LastTimelineOf(first)).Max() ?? 0,
                LastSeen = related.Max(server => server.Snapshot.CapturedAt),
                OtherMembers = FindOtherMembers(group, all),
                NewerMember =
                    DatabaseGroups.FindNewer(group) is { } member && !(log?.Reached >= member.Moment)
                        ? member.Snapshot.Name
                        : null,
            };
            databases.Add(
                client is null ? database : await CompareAsync(database, captured, client, cancellationToken)
            );
        }

        return volumes.WithSnapshots(snapshot => logs.Replaced.GetValueOrDefault(snapshot.Name, snapshot)) with
        {
            Databases = databases,
            Warnings = [.. volumes.Warnings, .. _warnings],
        };
    }

    private static string NamespaceOf(string claim) => ClaimName.Of(claim).Namespace;

    // The user's own procedure may need the files as they were stored. With replicas or an archive, that deserves a warning.
    private static bool IsLeftToHook(List<StoredServer> group) =>
        group
            is [
                {
                    Database.Consistency: Consistency.Hook,
                    Member: { Archives: not true, Scope: null, Facts: null or { Count: 0 } }
                },
            ];

    private static string? FindOtherMembers(List<StoredServer> group, List<StoredServer> all)
    {
        var first = group[0];
        if (
            first.Member.Role == MemberRole.Replica
            && all.Find(other => other.IsRelatedTo(first) && other.Member.Role != MemberRole.Replica) is { } primary
        )
        {
            return $"is a replica, and Dr cannot determine whether it was following {primary.Snapshot.Name}";
        }

        var siblings = all.Except(group)
            .Where(other =>
                other.IsRelatedTo(first) && DatabaseGroups.AreSiblings(other.Snapshot.Name, first.Snapshot.Name)
            );
        if (
            !first.IsCurrent
            && siblings.FirstOrDefault(other => other.Member.Timeline > first.Member.Timeline) is { } successor
        )
        {
            return $"may be a former primary that {successor.Snapshot.Name} has replaced";
        }

        var unknown =
            group.Where(server => server.IsCurrent).Sum(server => server.Member.Followers) - (group.Count - 1);
        return unknown > 0 ? $"had {HumanText.Count(unknown, "replica")} that Dr cannot set back with it" : null;
    }

    private bool IsInTarget(VolumeSnapshot snapshot) =>
        _claims.ContainsKey(snapshot.Name) || volumes.Reattached.Contains(snapshot.Volume);

    // A clone must not start before its ties to other systems are known.
    private bool IsCloned(VolumeSnapshot snapshot) =>
        _claims.TryGetValue(snapshot.Name, out var claim)
        && NamespaceOf(snapshot.Name) != VolumeSnapshot.Unbound
        && NamespaceOf(claim) != NamespaceOf(snapshot.Name);

    private bool HasRecovery(SnapshotDatabase database) =>
        database.PartOf is null && engines.Named(database.Engine).Recovery is not null;

    // A member that is not restored would be in the namespace of the others.
    private PlannedServer ServerOf(StoredServer server, List<StoredServer> group, ILookup<string, string> images)
    {
        var name = server.Snapshot.Name;
        var restored = group
            .Select(other => _claims.GetValueOrDefault(other.Snapshot.Name))
            .OfType<string>()
            .FirstOrDefault(name);
        var claim = _claims.GetValueOrDefault(name, $"{NamespaceOf(restored)}/{ClaimName.Of(name).Name}");
        return new(name, claim, server.Database) { Placement = server.Snapshot.Placement, Images = [.. images[name]] };
    }

    /// <summary>Adds what a running cluster shows: the images of its workloads, and claims of further members.</summary>
    private async Task<PlannedDatabase> CompareAsync(
        PlannedDatabase database,
        IReadOnlyList<VolumeSnapshot> captured,
        ApiClient client,
        CancellationToken cancellationToken
    )
    {
        var space = database.Namespace;
        var workloads = await ClaimWorkloads.ReadAsync(client, space, cancellationToken);
        var claims = await new ObjectList(client, ApiTypes.Claims, space).SelectAsync(
            claim => $"{space}/{claim.TextAt("metadata", "name")}",
            cancellationToken
        );
        var added = claims
            .Except(captured.Select(snapshot => snapshot.Name))
            .Where(claim => database.Servers.Any(server => DatabaseGroups.AreSiblings(server.Name, claim)))
            .ToList();
        var mayFailOver = LaterClaims is not null && database.Servers.Count + added.Count > 1;
        added.RemoveAll(claim => LaterClaims?.Any(later => later.Name == claim) == true);
        return database with
        {
            MayFailOver = mayFailOver,
            Servers =
            [
                .. database.Servers.Select(server =>
                    server with
                    {
                        Images = [.. server.Images.Union(workloads.ImagesOf(server.Claim))],
                    }
                ),
            ],
            OtherMembers =
                added.Count > 0
                    ? $"may have a replica on {string.Join(", ", added)}, which the point lacks"
                    : database.OtherMembers,
        };
    }

    /// <summary>By volume: the images that the point's workloads name, for the servers whose programs are not stored.</summary>
    private async Task<ILookup<string, string>> FindImagesAsync(
        IEnumerable<StoredServer> servers,
        CancellationToken cancellationToken
    )
    {
        var claims = servers
            .Where(server => server.Database is { Programs: null, NodeProgram: null })
            .Select(server => server.Snapshot.Name)
            .ToList();
        var found = new List<(string Claim, string Image)>();
        try
        {
            foreach (var search in claims.Count == 0 ? [] : setup.ImageSearches)
            {
                found.AddRange(await search(source.Base ?? source, claims, setup.RunsFolder, cancellationToken));
            }
        }
        catch (DrException)
        {
            // Damage in another source must not cost the volumes. The recovery warns if it finds no programs.
        }

        return found.ToLookup(pair => pair.Claim, pair => pair.Image);
    }

    /// <summary>The snapshots of the namespaces with restored servers. A server that the backup has not asked gets its role from its files.</summary>
    private async Task<List<VolumeSnapshot>> IdentifyAsync(
        IReadOnlyList<VolumeSnapshot> captured,
        CancellationToken cancellationToken
    )
    {
        var candidates = captured
            .Where(snapshot => !snapshot.IgnoresDatabases)
            .Where(snapshot => snapshot.Databases?.Any(HasRecovery) == true)
            .GroupBy(snapshot => NamespaceOf(snapshot.Name))
            .Where(space => space.Any(IsInTarget))
            .SelectMany(space => space);
        var snapshots = new List<VolumeSnapshot>();
        foreach (var chunk in candidates.Chunk(VolumesAtOnce))
        {
            snapshots.AddRange(
                await Task.WhenAll(chunk.Select(snapshot => IdentifyAsync(snapshot, cancellationToken)))
            );
        }

        return snapshots;
    }

    private async Task<VolumeSnapshot> IdentifyAsync(VolumeSnapshot snapshot, CancellationToken cancellationToken)
    {
        // An idle directory beside a running server is a copy, or what an upgrade has left.
        var databases = snapshot.Databases!.Where(HasRecovery).ToList();
        if (databases.Exists(database => database.Consistency != Consistency.Unchanged))
        {
            databases.RemoveAll(database => database is { Consistency: Consistency.Unchanged, Member: null });
        }

        var identified = new List<SnapshotDatabase>();
        foreach (var database in databases)
        {
            identified.Add(
                database with
                {
                    Member = database.Member ?? await ReadMemberAsync(snapshot, database, cancellationToken),
                }
            );
        }

        return snapshot with
        {
            Databases = identified,
        };
    }

    private async Task<DatabaseMember?> ReadMemberAsync(
        VolumeSnapshot snapshot,
        SnapshotDatabase database,
        CancellationToken cancellationToken
    )
    {
        try
        {
            var data = new StoredDirectory(await repositories.OpenAsync(snapshot), snapshot, database);
            return await engines.Named(database.Engine).Recovery!.IdentifyAsync(data, cancellationToken);
        }
        // One damaged snapshot must not prevent the rebuild of a cluster.
        catch (DrException exception) when (volumes.IsRebuild || !IsInTarget(snapshot))
        {
            _warnings.Enqueue(Finding.Of(Severity.Warning, Codes.Volumes.NotRecovered, snapshot.Name, exception));
            return null;
        }
    }
}

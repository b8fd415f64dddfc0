using System.Text.Json.Serialization;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Planning;

/// <summary>A database of which a run restores at least one server.</summary>
/// <param name="Servers">All that the point has. The others follow the first.</param>
public sealed record PlannedDatabase(IReadOnlyList<PlannedServer> Servers)
{
    /// <summary>The highest timeline that any point has recorded for it; 0 if none has.</summary>
    public long LastTimeline { get; init; }

    /// <summary>When the newest point that has it was captured.</summary>
    public DateTimeOffset LastSeen { get; init; }

    /// <summary>Null unless it seems to have members that are not among its servers. Otherwise it says which.</summary>
    public string? OtherMembers { get; init; }

    /// <summary>The volume of a member whose data in the point may be newer than that of the first; null if there is none.</summary>
    public string? NewerMember { get; init; }

    /// <summary>Null unless a moment was requested, and its log is stored.</summary>
    public PlannedLog? Log { get; init; }

    /// <summary>Its present members run during the recovery, and one may be promoted while they stop.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool MayFailOver { get; init; }

    /// <summary>Its files were stored while it was stopped, but an earlier backup has logged in to it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HadLogin { get; init; }

    [JsonIgnore]
    public bool CanBeQueried => HadLogin || First.Database.Consistency == Consistency.Database;

    [JsonIgnore]
    public PlannedServer First => Servers[0];

    [JsonIgnore]
    public string Name => $"{First.Name}:/{First.Database.Path}";

    [JsonIgnore]
    public string Engine => First.Database.Engine;

    /// <summary>In the target.</summary>
    [JsonIgnore]
    public string Namespace => ClaimName.Of(First.Claim).Namespace;

    [JsonIgnore]
    public bool IsClone =>
        !First.Name.StartsWith($"{VolumeSnapshot.Unbound}/", StringComparison.Ordinal)
        && Namespace != ClaimName.Of(First.Name).Namespace;

    /// <summary>As the point names them.</summary>
    [JsonIgnore]
    public IEnumerable<string> Volumes => Servers.SelectMany(server => server.Volumes).Distinct();
}

/// <summary>How far the stored log takes a database.</summary>
/// <param name="Shortfall">Why that is before the requested moment; null if it is not.</param>
/// <param name="Replay">Null if its backup has all commits up to then.</param>
public sealed record PlannedLog(DateTimeOffset Reached, string? Shortfall, LogReplay? Replay)
{
    /// <summary>If the replay fails, the run continues with the backup. One database must not prevent the rebuild of a site.</summary>
    public bool IsOptional { get; init; }

    /// <summary>The transactions that its stored log has after that moment.</summary>
    public long LaterCommits { get; init; }

    /// <summary>Its configuration files have changed between its backup and that moment.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasOlderSettings { get; init; }
}

/// <param name="Name">Of the volume with its data directory, in the point.</param>
/// <param name="Claim">The same in the target, as <c>NAMESPACE/CLAIM</c>.</param>
/// <param name="Database">It has a <see cref="SnapshotDatabase.Member"/>.</param>
public sealed record PlannedServer(string Name, string Claim, SnapshotDatabase Database)
{
    /// <summary>Of the pod that it had at the backup; null if that is unknown.</summary>
    public PodPlacement? Placement { get; init; }

    /// <summary>Of the workloads that use its claim, as far as they are known.</summary>
    public IReadOnlyList<string> Images { get; init; } = [];

    [JsonIgnore]
    public DatabaseMember Member => Database.Member!;

    /// <summary>As the point names them.</summary>
    [JsonIgnore]
    public IEnumerable<string> Volumes => (Database.Parts ?? []).Select(part => part.Claim).Prepend(Name).Distinct();
}

using System.Text.Json.Serialization;

namespace Dr.Sources.Volumes.Format;

/// <summary>The place of one server in a replicated database. A server without replicas is its only member.</summary>
/// <param name="Group">The same for the servers of one namespace that replicate each other.</param>
public sealed record DatabaseMember(string Group, MemberRole Role)
{
    /// <summary>The branch of its log; null if its engine has none.</summary>
    public long? Timeline { get; init; }

    /// <summary>The position up to which the snapshot has its log; null unless it is a primary whose log Dr can follow.</summary>
    public long? LogEnd { get; init; }

    /// <summary>Its snapshots also have files of another program, which no log brings up to date.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool SharesClaim { get; init; }

    /// <summary>Whether its own settings send its log to an archive; null if that is unknown.</summary>
    public bool? Archives { get; init; }

    /// <summary>The name that a manager of failovers, such as Patroni, has for the database; null if it has none.</summary>
    public string? Scope { get; init; }

    /// <summary>How many servers were following it.</summary>
    public int Followers { get; init; }

    /// <summary>Those that the backup has seen; null if it has seen none.</summary>
    public IReadOnlyList<DatabaseTrait>? Traits { get; init; }

    /// <summary>What else its engine needs for a restore. It holds no secret.</summary>
    public IReadOnlyDictionary<string, string>? Facts { get; init; }
}

public enum MemberRole
{
    Primary,

    Replica,

    /// <summary>One of several members that all take writes.</summary>
    Peer,
}

namespace Dr.Sources.Volumes.Format;

/// <summary>The place of one server in a replicated database. A server without replicas is its only member.</summary>
/// <param name="Group">The same for the servers of one namespace that replicate each other.</param>
public sealed record DatabaseMember(string Group, MemberRole Role)
{
    /// <summary>The branch of its log; null if its engine has none.</summary>
    public long? Timeline { get; init; }

    /// <summary>Whether its own settings send its log to an archive; null if that is unknown.</summary>
    public bool? Archives { get; init; }

    /// <summary>The name that a manager of failovers, such as Patroni, has for the database; null if it has none.</summary>
    public string? Scope { get; init; }

    /// <summary>How many servers were following it.</summary>
    public int Followers { get; init; }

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

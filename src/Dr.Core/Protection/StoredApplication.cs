using System.Text.Json.Serialization;
using Dr.Findings;
using Dr.Proofs;

namespace Dr.Protection;

/// <summary>The newest backup of a namespace that has data.</summary>
/// <param name="Findings">About its claims.</param>
public sealed record StoredApplication(
    string Name,
    IReadOnlyList<StoredClaim> Claims,
    IReadOnlyList<ProofRow> Databases,
    IReadOnlyList<Finding> Findings
)
{
    /// <summary>It was backed up after the point, which therefore does not have these findings.</summary>
    public bool IsAfterPoint { get; init; }

    /// <summary>When its newest proven backup was proven; null unless that has all these claims.</summary>
    public DateTimeOffset? ProvenAt { get; init; }

    /// <summary>The age of the oldest claim in its newest complete backup. Without one: when it was first seen.</summary>
    public DateTimeOffset CompleteAsOf { get; init; }

    /// <summary>The same for its newest complete backup that is proven.</summary>
    public DateTimeOffset ProvenAsOf { get; init; }

    /// <summary>Null unless the hourly schedule backs it up less often.</summary>
    public BackupInterval? Interval { get; init; }
}

/// <param name="Reason">What makes its backups expensive.</param>
public sealed record BackupInterval(int Hours, string Reason)
{
    public override string ToString() => $"backed up every {Hours} h";
}

/// <param name="Name"><c>NAMESPACE/CLAIM</c>.</param>
/// <param name="Moment">The backup has all that was written before it; null if no backup can be restored.</param>
/// <param name="Copy">How it was copied, or why it was not.</param>
public sealed record StoredClaim(string Name, long Bytes, long Files, DateTimeOffset? Moment, string Copy)
{
    /// <summary>It is not meant to have a backup.</summary>
    public bool IsLeftOut { get; init; }
}

/// <summary>A backup from which one application can be restored.</summary>
/// <param name="Time">Of its oldest files in a point. Without a point, the value for <c>--at</c>.</param>
/// <param name="Kind">The state of the point, or why the application was backed up by itself.</param>
/// <param name="Problem">Null if all its claims were copied, and nothing is known to be wrong with them.</param>
public sealed record ApplicationBackup(
    DateTimeOffset Time,
    RecoveryPointId? Point,
    string Kind,
    long Bytes,
    string? Problem
)
{
    /// <summary>The problem is only that the objects of that moment are not stored. Its files can be restored.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasOnlyFiles { get; init; }

    /// <summary>It has the files that a rollback or a restore was about to replace.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool PrecedesRollback { get; init; }
}

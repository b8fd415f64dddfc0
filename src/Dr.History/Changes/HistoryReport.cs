using System.Text.Json.Serialization;
using Dr.Infrastructure.KubernetesApi;
using Dr.Modules.Browsing;
using Dr.Protection;
using Dr.Sources.Volumes.Format;

namespace Dr.History.Changes;

/// <summary>The result of <c>history</c>. Holds no value of a key, row or Secret.</summary>
/// <param name="Until">By part: the end of what is stored.</param>
/// <param name="Entries">Oldest first.</param>
/// <param name="Hidden">How many changes only <c>--all</c> lists.</param>
public sealed record HistoryReport(
    DateTimeOffset Since,
    IReadOnlyDictionary<string, DateTimeOffset> Until,
    IReadOnlyList<HistoryEntry> Entries,
    long Hidden
)
{
    /// <summary>By part: where the history that Dr could read begins, if that is after <see cref="Since"/>.</summary>
    public IReadOnlyDictionary<string, DateTimeOffset> UnknownBefore { get; init; } =
        new Dictionary<string, DateTimeOffset>();

    /// <summary>By claim: since when the log of its database has no gap, if that is after <see cref="Since"/>.</summary>
    public IReadOnlyDictionary<string, DateTimeOffset> UnbrokenSince { get; init; } =
        new Dictionary<string, DateTimeOffset>();
}

/// <summary>The changes of one Helm command or one rollback, or changes of one kind that follow each other closely.</summary>
/// <param name="Before">The option of <c>restore</c> that gives the state just before them, with its value.</param>
public sealed record HistoryEntry(DateTimeOffset Time, string Before, IReadOnlyList<HistoryChange> Changes)
{
    public HelmOperation? Helm { get; init; }

    public RollbackRecord? Rollback { get; init; }
}

/// <summary>One change of one item.</summary>
/// <param name="Name">As <c>ls</c> prints it.</param>
public sealed record HistoryChange(string Part, string Name, ChangeType Change, DateTimeOffset Time)
{
    /// <summary>It was found by comparing two points, so it happened at some time before <see cref="Time"/>.</summary>
    public bool IsCompared => After is null && Operation is null;

    /// <summary>For a database on a volume: what the transaction did. Otherwise null.</summary>
    public LogEventKind? Operation { get; init; }

    /// <summary>For such a database: <c>DATABASE.SCHEMA.TABLE</c>, or the name of a dropped database.</summary>
    public string? Table { get; init; }

    /// <inheritdoc cref="LogEvent.Column"/>
    public string? Column { get; init; }

    /// <inheritdoc cref="LogEvent.Transactions"/>
    public long? Transactions { get; init; }

    /// <inheritdoc cref="LogEvent.Repeats"/>
    public long? Repeats { get; init; }

    /// <summary>Whether rows were inserted, updated or deleted, and not the table itself.</summary>
    public bool IsOfRows { get; init; }

    /// <inheritdoc cref="LoggedChange.Rows"/>
    public long? Rows { get; init; }

    /// <inheritdoc cref="LoggedChange.Statement"/>
    public string? Statement { get; init; }

    /// <inheritdoc cref="LoggedChange.Cascade"/>
    public string? Cascade { get; init; }

    /// <summary>A unified diff; only for changed objects, and only on request.</summary>
    public string? Patch { get; init; }

    /// <summary>Dr cannot decode the value, so its labels are unknown, and a change may concern only its status.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsUndecoded { get; init; }

    /// <summary>A record or a hook of Helm, which is not what the release deploys.</summary>
    [JsonIgnore]
    public bool IsOfHelm => IsHelmRecord || Origin.IsHook;

    internal bool IsHelmRecord => Origin.Revision is not null;

    internal ChangeOrigin Origin { get; init; } = ChangeOrigin.Unknown;

    /// <summary>Kubernetes usually makes such a change by itself, and the query names neither the object nor its type.</summary>
    internal bool IsOfController { get; init; }

    internal bool IsNamespaceDeletion =>
        this is { Change: ChangeType.Deleted, IsRoutine: false, IsCompared: false } && Name == $"Namespace/{Namespace}";

    internal HistoryInterval Interval { get; init; } = null!;

    /// <summary>The offset that its transaction follows; null if it was found by comparison.</summary>
    internal long? After { get; init; }

    /// <summary>For a deletion in a table: about how many rows it removed; null if that is unknown.</summary>
    internal long? Size { get; init; }

    /// <summary>A restore has put the table in place.</summary>
    internal bool IsRestore { get; init; }

    /// <inheritdoc cref="LoggedChange.IsDuringRestore"/>
    internal bool IsDuringRestore { get; init; }

    /// <summary>It has ended the stored changes, so no time names the state just before it.</summary>
    internal bool IsLastOfLog { get; init; }

    /// <summary>The namespace of an object; otherwise null.</summary>
    internal string? Namespace { get; init; }

    /// <summary>The query names this item itself, and not only the namespace or schema that has it.</summary>
    internal bool IsNamed { get; init; }

    /// <summary>A Lease, an Event, a status, or a later step of a deletion.</summary>
    internal bool IsRoutine { get; init; }

    internal ObjectVersions? Versions { get; init; }
}

/// <summary>The values that etcd had for an object before and after a change.</summary>
internal sealed record ObjectVersions(ObjectName Name, string Key, byte[] Before, byte[] After);

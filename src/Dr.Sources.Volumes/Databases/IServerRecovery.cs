using Dr.Errors;
using Dr.Infrastructure.KubernetesApi;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Logs;
using Dr.Sources.Volumes.Planning;

namespace Dr.Sources.Volumes.Databases;

/// <summary>The part of a <see cref="DatabaseEngine"/> that turns restored files into a database that serves. Its methods run in this order.</summary>
internal interface IServerRecovery
{
    /// <summary>For a server that was stopped during the backup, or that an earlier release has copied.</summary>
    /// <returns>Null if the files are to be restored as they are, because they are not those of a server.</returns>
    /// <exception cref="DrException">The snapshot cannot be read.</exception>
    Task<DatabaseMember?> IdentifyAsync(StoredDirectory data, CancellationToken cancellationToken);

    /// <summary>What a recovery needs to know of the present files, if those are changed in place before it.</summary>
    Task<string> ReadReplacedAsync(StagedServer server, CancellationToken cancellationToken) => Task.FromResult("");

    /// <summary>Changes the staged files. It always starts from those of the point.</summary>
    /// <exception cref="RecoveryException">It failed. The files of the point are then staged again, and restored as they are.</exception>
    Task<RecoveredDatabase> RecoverAsync(StagedDatabase database, CancellationToken cancellationToken);

    /// <summary>What the user must do with files that were restored as they are.</summary>
    string DescribeManualRecovery(PlannedDatabase database);

    /// <summary>Null unless a clone must stay stopped, because it would act on its original.</summary>
    ManualStep? BeforeCloneStarts(PlannedDatabase database) => null;

    /// <summary>Sets back what the cluster has recorded about a later state of the database. It can be repeated.</summary>
    /// <returns>Null unless the database may not start without a further step.</returns>
    /// <exception cref="ClusterException">The API server cannot be reached, or refuses.</exception>
    Task<ManualStep?> ResetStateAsync(PlacedDatabase database, ApiClient api, CancellationToken cancellationToken) =>
        Task.FromResult<ManualStep?>(null);

    /// <summary>Queries the running servers. It is repeated until it finds no problem, or the time is over.</summary>
    /// <returns>Null if one member takes writes, the others follow it, and its archive works.</returns>
    /// <exception cref="DrException">A server does not answer.</exception>
    Task<string?> FindProblemAsync(RunningDatabase database, CancellationToken cancellationToken);
}

/// <param name="Others">The further members whose files are staged too.</param>
internal sealed record StagedDatabase(
    PlannedDatabase Plan,
    StagedServer First,
    IReadOnlyList<StagedServer> Others,
    DateTimeOffset Now
)
{
    public IReadOnlyList<StagedServer> All => [First, .. Others];

    /// <summary>Null unless a stored log is to be replayed onto the first.</summary>
    public LogInput? Log { get; init; }
}

/// <param name="Summary">What was done, for the report.</param>
internal sealed record RecoveredDatabase(string Summary)
{
    /// <summary>Null unless the recovery has started one.</summary>
    public long? Timeline { get; init; }

    /// <summary>What Dr could not arrange. Each is a warning.</summary>
    public IReadOnlyList<ManualStep> Steps { get; init; } = [];

    /// <summary>For a trait that is not checked, the record of the backup counts too.</summary>
    public FoundTraits Traits { get; init; } = FoundTraits.None;

    /// <summary>A warning unless Dr sees all members serve; null if there is none.</summary>
    public ManualStep? Doubt { get; init; }
}

/// <param name="Problem">Continues a sentence that begins with the database.</param>
/// <param name="Hint">The exact steps.</param>
internal sealed record ManualStep(string Problem, string Hint);

/// <param name="HasPods">Whether one of its servers may be running already.</param>
internal sealed record PlacedDatabase(PlannedDatabase Plan, string Run, bool HasPods);

/// <param name="Logins">Of all members that have pods.</param>
/// <param name="Timeline">See <see cref="RecoveredDatabase.Timeline"/>.</param>
/// <param name="IsIsolated">In a rehearsal, it cannot reach an archive or a primary outside the cluster.</param>
internal sealed record RunningDatabase(
    PlannedDatabase Plan,
    IReadOnlyList<IServerLogin> Logins,
    long? Timeline,
    bool IsIsolated
);

/// <param name="reason">It holds no secret.</param>
internal sealed class RecoveryException(string reason) : Exception(reason);

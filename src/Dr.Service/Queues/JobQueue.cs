using System.Collections.Concurrent;
using System.Data.Common;
using System.Globalization;
using System.Linq.Expressions;
using System.Transactions;
using Dr.Errors;
using Dr.Service.Alerts;
using Dr.Service.Work;
using Hangfire;
using Hangfire.Common;
using Hangfire.InMemory;
using Hangfire.States;
using Hangfire.Storage;

namespace Dr.Service.Queues;

/// <summary>Distributes jobs to free instances. A cluster has at most one waiting or running job of each kind and part.</summary>
/// <param name="spare">The fallback while the storage is unavailable; null if the storage is itself in memory.</param>
/// <param name="ledger">Uses the same database, and reports its problems.</param>
internal sealed class JobQueue(
    IBackgroundJobClient client,
    JobStorage storage,
    TimeProvider clock,
    InMemoryStorage? spare = null,
    IAlertStateStore? ledger = null
)
{
    /// <summary>For jobs that read a cluster.</summary>
    public const string Captures = "captures";

    /// <summary>For jobs that read or remove points. Separate, so that no backup waits for them.</summary>
    public const string Points = "points";

    /// <summary>For jobs that restore points. Separate, because one may hang for hours.</summary>
    public const string Proofs = "proofs";

    /// <summary>For drills. Those of all clusters are due at once and can wait; a proof queued behind them would be hours late.</summary>
    /// <remarks>The name sorts after that of the proof queue, because the PostgreSQL storage serves queues alphabetically.</remarks>
    public const string Rehearsals = "rehearsals";

    /// <summary>For the captures of namespaces. Separate, because one may take days.</summary>
    public const string Volumes = "volumes";

    private const string JobId = "job";
    private const string Due = "due";

    // A job scheduled by a clock that was ahead, or taken by an instance that died. It would block all others of its kind
    // until that date, or until no newer job waits before it.
    private const string Astray = "Astray";

    // Longer than any job runs, apart from the capture of a namespace: see JobRun.
    private static readonly TimeSpan s_surelyDead = TimeSpan.FromHours(13);

    private readonly JobQueue? _spare = spare is null ? null : new(new BackgroundJobClient(spare), spare, clock);

    // A trigger and a store poll may find the same job due at once, and the storage cannot check and add in one step.
    // One lock per key, because a query to an unavailable database may take a minute.
    private readonly ConcurrentDictionary<string, Lock> _locks = new();

    public static string QueueOf(JobItem item) =>
        item.Kind switch
        {
            JobKind.Volumes when item.Part is not null => Volumes,
            JobKind.Backup or JobKind.Check or JobKind.Volumes => Captures,
            JobKind.Verify or JobKind.Prune => Points,
            JobKind.Drill => Rehearsals,
            _ => Proofs,
        };

    /// <summary>The key under which the queue records the cluster's last job of this kind.</summary>
    public static string KeyOf(JobItem item) =>
        $"dr:{item.Kind.StoredName()}:{item.Cluster}{(item.Part is null ? "" : $":{item.Part}")}";

    /// <summary>Appends a job to the queue.</summary>
    /// <param name="wait">The delay before it may start.</param>
    /// <returns>False if such a job is already waiting or running, or ended without a record in the store.</returns>
    /// <exception cref="DrException">The queue's database does not answer.</exception>
    public bool Add(JobItem item, TimeSpan wait = default) =>
        Reach(
            item,
            connection =>
                (
                    (Pending(connection, item) is null && !IsSettled(connection, item))
                    || WithdrawOlderRetry(connection, item)
                ) && Put(connection, item, wait),
            queue => queue.Add(item, wait)
        );

    /// <summary>Queues a job on request, due or not. It replaces a job that is waiting for a retry.</summary>
    /// <returns>False if the job is already running.</returns>
    /// <exception cref="DrException">The queue's database does not answer.</exception>
    public bool RunNow(ClusterName cluster, JobKind kind, string? part = null)
    {
        var item = new JobItem(cluster, kind, clock.GetUtcNow(), part);
        return Reach(
            item,
            connection =>
                // Replaced, because the old job would find nothing to do if a manual backup was made after its due time.
                Pending(connection, item) is not { } job
                || (job.State == ScheduledState.StateName && client.Delete(job.Id, job.State))
                    ? Put(connection, item, TimeSpan.Zero)
                    : job.State == EnqueuedState.StateName,
            queue => queue.RunNow(cluster, kind, part)
        );
    }

    /// <summary>Removes a cluster's waiting jobs. The store later shows which are still due.</summary>
    /// <exception cref="DrException">The queue's database does not answer.</exception>
    public void Withdraw(ClusterName cluster)
    {
        foreach (var kind in Enum.GetValues<JobKind>())
        {
            var item = new JobItem(cluster, kind, default);
            Reach(
                item,
                connection =>
                    Pending(connection, item) is { } job
                    && job.State != ProcessingState.StateName
                    && client.Delete(job.Id, job.State)
            );
        }

        Reconsider(cluster);
    }

    /// <summary>Allows jobs that could not succeed to run again, for example after a start, when the cause may have been fixed.</summary>
    /// <exception cref="DrException">The queue's database does not answer.</exception>
    public void Reconsider(ClusterName cluster)
    {
        foreach (var kind in Enum.GetValues<JobKind>())
        {
            var item = new JobItem(cluster, kind, default);
            Reach(
                item,
                connection =>
                {
                    // A pause may outlast the queue's record of a job's state.
                    if (
                        LastOf(connection, item) is { } last
                        && (last.State is null || last.State == DeletedState.StateName)
                    )
                    {
                        // Writes both fields, because the job's final failure may have removed the hash meanwhile.
                        connection.SetRangeInHash(
                            KeyOf(item),
                            [KeyValuePair.Create(JobId, last.Id), KeyValuePair.Create(Due, "")]
                        );
                    }

                    return true;
                }
            );
        }

        _spare?.Reconsider(cluster);
    }

    // The retry may wait for an hour, and then finds nothing to do if a point was made after its own due time.
    private bool WithdrawOlderRetry(IStorageConnection connection, JobItem item) =>
        item.Kind is JobKind.Backup or JobKind.Volumes
        && LastOf(connection, item) is { } last
        && last.State == ScheduledState.StateName
        && DateTimeOffset.TryParse(last.Due, CultureInfo.InvariantCulture, out var due)
        && due < item.DueAt
        && client.Delete(last.Id, last.State);

    private bool Put(IStorageConnection connection, JobItem item, TimeSpan wait)
    {
        var kind = item.Kind.StoredName();
        var cluster = item.Cluster.ToString();
        var dueAt = item.DueAt;
        var queue = QueueOf(item);
        var last = LastOf(connection, item);
        var id = client.Create<WorkJob>(
            queue,
            item.Part is { } part
                ? job => job.DoPartAsync(kind, cluster, dueAt, part, CancellationToken.None)
                : (Expression<Func<WorkJob, Task>>)(job => job.DoAsync(kind, cluster, dueAt, CancellationToken.None)),
            wait > TimeSpan.Zero ? new ScheduledState(wait) : new EnqueuedState(queue)
        );
        connection.SetRangeInHash(
            KeyOf(item),
            [KeyValuePair.Create(JobId, id), KeyValuePair.Create(Due, Text(item.DueAt))]
        );
        if (last is { State: var state } left && (state == FailedState.StateName || state == Astray))
        {
            // Failed jobs are kept forever, deleted ones for a day.
            client.Delete(left.Id);
        }

        return true;
    }

    // The store has no record of a job that cannot succeed, or of a proof that was inconclusive because a program was missing.
    // Without this check they would be repeated all day.
    private bool IsSettled(IStorageConnection connection, JobItem item) =>
        item.Part is null
        && LastOf(connection, item) is { } last
        && last.Due == Text(item.DueAt)
        && (
            last.State == DeletedState.StateName
            || (
                item.Kind is JobKind.Prove or JobKind.Drill
                && last.State != FailedState.StateName
                && last.State != Astray
            )
        );

    private static string Text(DateTimeOffset time) => time.ToString("O", CultureInfo.InvariantCulture);

    // Two instances may both find nothing and both add the job. The second run sees in the store that it is done.
    private (string Id, string State)? Pending(IStorageConnection connection, JobItem item) =>
        LastOf(connection, item) is { State: { } state } last
        && (state == EnqueuedState.StateName || state == ScheduledState.StateName || state == ProcessingState.StateName)
            ? (last.Id, state)
            : null;

    // The state is null once the job has expired: minutes or a day after it ended.
    private (string Id, string Due, string? State)? LastOf(IStorageConnection connection, JobItem item) =>
        connection.GetAllEntriesFromHash(KeyOf(item)) is { } last
            ? (last[JobId], last.GetValueOrDefault(Due, ""), StateOf(connection.GetStateData(last[JobId]), item))
            : null;

    private string? StateOf(StateData? state, JobItem item) =>
        state is not null && IsAstray(state, item) ? Astray : state?.Name;

    private bool IsAstray(StateData state, JobItem item)
    {
        var now = clock.GetUtcNow().UtcDateTime;
        return (state.Name == ScheduledState.StateName && TimeOf("ScheduledAt") > now + ClockSkew.Tolerated)
            || (
                state.Name == ProcessingState.StateName
                && item.Namespace is null
                && TimeOf("StartedAt") < now - s_surelyDead
            );

        DateTime TimeOf(string name) => JobHelper.DeserializeDateTime(state.Data[name]);
    }

    private bool Reach(JobItem item, Func<IStorageConnection, bool> ask, Func<JobQueue, bool>? instead = null)
    {
        // A full database still answers, but shows jobs as running if it could not record their end.
        if (_spare is not null && instead is not null && ledger?.Problem is not null)
        {
            return instead(_spare);
        }

        try
        {
            lock (_locks.GetOrAdd(KeyOf(item), _ => new Lock()))
            {
                using var connection = storage.GetConnection();
                return ask(connection);
            }
        }
        // The library throws the last two if the database fails during a write.
        catch (Exception exception)
            when (exception is BackgroundJobClientException or DbException or TransactionException or TimeoutException)
        {
            // The store determines what is due, and its lease who runs it, so a database outage need not prevent backups.
            if (_spare is not null && instead is not null)
            {
                return instead(_spare);
            }

            throw new DrException(
                ErrorCode.Failed,
                $"cannot put the {item} into the queue: {exception.GetBaseException().Message}",
                "check that the database of service.database is available; Dr retries every few minutes",
                exception
            );
        }
    }
}

using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.KubernetesApi;
using Dr.Infrastructure.Wording;
using Dr.Sources.Volumes.Databases;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Planning;

namespace Dr.Sources.Volumes.Engines.PostgreSql;

/// <summary>Recovers a staged primary onto a new timeline, and fills its replicas from the result.</summary>
internal sealed class PostgreSqlRecovery : IServerRecovery
{
    // All that replication keeps equal. The rest is a server's configuration, logs and slots.
    private const string Replicated =
        "base global pg_commit_ts pg_logical pg_multixact pg_notify pg_serial pg_snapshots pg_stat pg_subtrans pg_tblspc pg_twophase pg_wal pg_xact";

    private const string Send = $"exec tar -c -f - --dereference --hard-dereference --exclude=lost+found {Replicated}";

    // This file overrides all others.
    private const string DisableArchive = """
        printf '%s\n' '' '# Added by Dr, because this is a clone.' 'archive_mode = off' "restore_command = ''" >>postgresql.auto.conf
        """;

    private static readonly ManualStep s_prepared = new(
        "has prepared transactions that were open at that moment, and keep their locks",
        "list them in pg_prepared_xacts, and end each with COMMIT PREPARED or ROLLBACK PREPARED"
    );

    private static readonly string s_receive =
        $"entries='{Replicated}'\n" + EmbeddedScript.Read(typeof(PostgreSqlRecovery), "fill-replica.sh");

    private static readonly string s_inspect = EmbeddedScript.Read(typeof(PostgreSqlRecovery), "inspect.sh");

    public static string Promote { get; } = EmbeddedScript.Read(typeof(PostgreSqlRecovery), "promote.sh");

    public static string ReceiveWal { get; } = EmbeddedScript.Read(typeof(PostgreSqlRecovery), "receive-wal.sh");

    /// <summary>For both scripts.</summary>
    public static string[] ParametersOf(LogReplay replay) =>
        [
            $"{replay.To.Offset}",
            string.Join(' ', replay.Forks.Select(fork => $"{fork.Timeline}:{fork.Start}")),
            $"{replay.From.Timeline}",
            $"{replay.From.Offset}",
            $"{replay.FileSize}",
        ];

    public Task<DatabaseMember?> IdentifyAsync(StoredDirectory data, CancellationToken cancellationToken) =>
        StoredCluster.IdentifyAsync(data, cancellationToken);

    public async Task<string> ReadReplacedAsync(StagedServer server, CancellationToken cancellationToken) =>
        (await LaterHistory.ReadAsync(server, cancellationToken)).Output;

    public async Task<RecoveredDatabase> RecoverAsync(StagedDatabase database, CancellationToken cancellationToken)
    {
        var result =
            database.First.Plan.Member.Role == MemberRole.Replica
                ? new("a replica, which gets its further WAL from its primary")
                : await PromoteAsync(database, cancellationToken);
        if (!database.Plan.IsClone || database.All.All(server => server.Plan.Member.Archives is not null))
        {
            return result;
        }

        foreach (var server in database.All)
        {
            await server.RunAsync(DisableArchive, [], cancellationToken);
        }

        return result with
        {
            Summary = $"{result.Summary}; postgresql.auto.conf turns its archiving off",
        };
    }

    public string DescribeManualRecovery(PlannedDatabase database) =>
        "it recovers when it starts, but reuses its timeline. If it archives its WAL, give it an empty archive first, or it may overwrite the old one. Check that its replicas follow";

    public Task<ManualStep?> ResetStateAsync(
        PlacedDatabase database,
        ApiClient api,
        CancellationToken cancellationToken
    ) => new PatroniState(database, api).ResetAsync(cancellationToken);

    public Task<string?> FindProblemAsync(RunningDatabase database, CancellationToken cancellationToken) =>
        ReplicationCheck.RunAsync(database, cancellationToken);

    private static async Task<RecoveredDatabase> PromoteAsync(
        StagedDatabase database,
        CancellationToken cancellationToken
    )
    {
        var primary = database.First;
        var histories = await Task.WhenAll(
            database.All.Select(server => LaterHistory.ReadAsync(server, cancellationToken))
        );
        var output = await ReplayAsync(database, histories, cancellationToken);
        if (output.Length == 0)
        {
            return new("needs no new timeline with wal_level minimal");
        }

        if (
            output.Trim().Split('\n')[^1].Split(' ') is not [var number, var position, var prepared]
            || !long.TryParse(number, null, out var timeline)
        )
        {
            throw new RecoveryException("its programs have not printed the new timeline");
        }

        foreach (var replica in database.Others)
        {
            if (!TablespacesOf(replica).SetEquals(TablespacesOf(primary)))
            {
                throw new RecoveryException($"{replica.Plan.Claim} has other tablespaces than its primary");
            }

            await primary.PipeAsync(Send, replica, s_receive, cancellationToken);
        }

        await Task.WhenAll(
            database.All.Select(server => LaterHistory.RecordAsync(server, timeline, cancellationToken))
        );
        var replicas =
            database.Others.Count == 0 ? "" : $"; {HumanText.Count(database.Others.Count, "replica")} filled from it";
        var archive = primary.Plan.Member.Archives == true ? "; its own archive needs a new base backup" : "";
        return new($"recovered to {position}, now on timeline {timeline}{replicas}{archive}")
        {
            Timeline = timeline,
            Steps = prepared == "0" ? [] : [s_prepared],

            // The backup of a running server has no logical slots, so only the backup itself and the replaced files know of them.
            Traits = new($"{output}\n{string.Concat(histories.Select(history => history.Output))}"),
        };
    }

    private static Task<string> ReplayAsync(
        StagedDatabase database,
        LaterHistory[] histories,
        CancellationToken cancellationToken
    )
    {
        var primary = database.First;
        var lowest = $"{TimelineNumbers.Choose(database, histories)}";
        var script = $"inspects=yes clone={(database.Plan.IsClone ? "yes" : "no")}\n{s_inspect}\n{Promote}";
        if (database.Log is not { } log)
        {
            var waiting = histories[0].Present == 0 ? "all" : histories[0].Waiting ?? "none";
            return primary.RunWithProgramsAsync(script, [lowest, waiting], cancellationToken);
        }

        var range = ParametersOf(log.Replay);
        return primary.FeedAsync(
            new("pg_wal", ReceiveWal, range, log.WriteAsync),
            stop => primary.RunWithProgramsAsync(script, [lowest, "none", .. range], stop),
            cancellationToken
        );
    }

    private static HashSet<string> TablespacesOf(StagedServer server) =>
        [
            .. (server.Plan.Database.Parts ?? [])
                .Select(part => part.Name)
                .Where(name => name.StartsWith("pg_tblspc/", StringComparison.Ordinal)),
        ];
}

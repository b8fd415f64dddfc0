using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.Wording;
using Dr.Recovery.Running;
using Dr.Segments;
using Dr.Sources.MySql.Binlog;
using Dr.Sources.MySql.Client;
using Dr.Sources.MySql.Planning;

namespace Dr.Sources.MySql.Recovery.Loading;

/// <summary>
/// Replays the transactions after the point. Many are committed together with their count in the journal, so a resumed run applies each
/// exactly once. DDL and tables without transactions cannot be rolled back, so a run that was interrupted in those is not resumed.
/// </summary>
internal sealed class ChangesAction(TargetServer server, PointScripts scripts, ChangeReplay replay) : IStepAction
{
    // Amortizes the commit, and stays far below Galera's limit on a write set.
    private const long FullBatch = 8 << 20;

    public string Name => MySqlSteps.Changes;

    /// <exception cref="DrException">The server cannot apply the captured server's binary log.</exception>
    public static void RefuseUnable(TargetState target, ServerFlavour captured)
    {
        var (why, hint) =
            target.Flavour.IsMariaDb != captured.IsMariaDb
            || (target.Flavour.Version.Major, target.Flavour.Version.Minor).CompareTo(
                (captured.Version.Major, captured.Version.Minor)
            ) < 0
                ? (
                    $"{target.Flavour} cannot read the binary log of {captured}",
                    "restore onto the same flavour, in the same or a newer version"
                )
            : !target.HasRoles
            && !target.Survey.Grants.HasGlobal("SUPER", "BINLOG REPLAY", "BINLOG_ADMIN", "REPLICATION_APPLIER")
                ? (
                    $"{target.Account} may not run BINLOG statements",
                    $"GRANT {(captured.IsMariaDb ? "BINLOG REPLAY" : "BINLOG_ADMIN, SESSION_VARIABLES_ADMIN")} ON *.* TO that account"
                )
            : default;
        if (why is not null)
        {
            throw new DrException(ErrorCode.Failed, $"cannot replay changes on {target.Endpoint}: {why}", hint);
        }
    }

    public static async Task<ReplayScript> CreateScriptAsync(
        MySqlSession session,
        MySqlRestorePlan plan,
        PointScripts scripts,
        CancellationToken cancellationToken
    )
    {
        var row = await session.FirstAsync(
            "SELECT @@SESSION.max_allowed_packet AS size",
            "read max_allowed_packet",
            cancellationToken
        );
        return new ReplayScript(
            plan.Schemas.ToDictionary(schema => schema.Name, schema => schema.Target),
            scripts.Facts.Settings,
            session.Flavour,
            row!.Number("size")!.Value
        );
    }

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var schemas = context.Plan.RequiredMySql.Schemas;
        await using var session = await server.OpenAsync(schemas[0].Target, cancellationToken);
        var journal = new RestoreJournal(schemas[0], context.Plan.Run);
        await journal.EnsureOursAsync(session, cancellationToken);
        var done = await journal.ReplayedAsync(session, cancellationToken);
        var isTransactional = (await scripts.ContentsAsync(cancellationToken)).Schemas.All(schema =>
            schema.Tables.All(table => table.Transactional)
        );
        if (done < 0)
        {
            throw new DrException(
                ErrorCode.Failed,
                "cannot resume the replay: it was interrupted in a change that the server cannot roll back",
                $"DROP DATABASE {string.Join(" and ", schemas.Select(schema => Sql.Name(schema.Target)))}, then start a new run"
            );
        }

        var script = await CreateScriptAsync(session, context.Plan.RequiredMySql, scripts, cancellationToken);
        var batch = new Batch(session, journal, isTransactional, script.PacketLimit) { Done = done };
        var zone = await session.ValueAsync("SELECT @@system_time_zone", "read the time zone", cancellationToken);
        var warnings = new DefinitionWarnings(scripts.Facts.Schemas, scripts.Facts.Settings, zone);
        return await ReplayAsync(script, batch, warnings, cancellationToken);
    }

    private async Task<StepOutcome> ReplayAsync(
        ReplayScript script,
        Batch batch,
        DefinitionWarnings warnings,
        CancellationToken cancellationToken
    )
    {
        var count = 0L;
        var skipped = 0;
        var findings = new List<Finding>();
        await foreach (var record in replay.ReadAsync(cancellationToken))
        {
            if (record.Kind == BinlogRecords.Format)
            {
                await batch.NextAsync(count++, script.OfFormat(record), cancellationToken);
            }
            else if (record.Kind == BinlogRecords.Definition)
            {
                var definition = script.OfDefinition(record);
                var statements = definition.Logged.IsOfEvent ? [] : definition.Statements;
                skipped += definition.Logged.IsOfEvent ? 1 : 0;
                findings.AddRange(statements.Count == 0 ? [] : warnings.Of(definition.Logged, record.Time));
                await batch.RunAsync(count, statements, isDefinition: true, record.Time, cancellationToken);
            }
            else
            {
                var statements = script.OfChange(record);
                await batch.RunAsync(count, statements, isDefinition: false, record.Time, cancellationToken);
            }
        }

        await batch.CommitAsync(count, cancellationToken);
        return StepOutcome.With(
            HumanText.Count(count, "transaction"),
            new ReplayedChanges(count),
            skipped == 0 ? [.. findings] : [.. findings, Skipped(skipped)]
        );
    }

    private static Finding Skipped(int count) =>
        new(
            Severity.Warning,
            Codes.Mysql.EventChangesSkipped,
            "events",
            $"{HumanText.Count(count, "statement")} that created, altered or dropped events were not replayed: events are those of the point",
            "compare SHOW EVENTS with what you expect"
        );

    /// <summary>One transaction on the target, for many of the source.</summary>
    private sealed class Batch(MySqlSession session, RestoreJournal journal, bool isTransactional, long packetLimit)
    {
        private long _size;
        private bool _isOpen;
        private bool _hasDefinition;

        /// <summary>How many transactions of the source are committed.</summary>
        public required long Done { get; set; }

        /// <summary>Called before each transaction of the source.</summary>
        public async Task NextAsync(long completed, IReadOnlyList<string> outside, CancellationToken cancellationToken)
        {
            if (_size >= FullBatch || _hasDefinition || outside.Count > 0)
            {
                await CommitAsync(completed, cancellationToken);
            }

            foreach (var statement in outside)
            {
                await session.ExecuteAsync(statement, "prepare the replay", cancellationToken);
            }
        }

        public async Task RunAsync(
            long number,
            IReadOnlyList<string> statements,
            bool isDefinition,
            DateTimeOffset time,
            CancellationToken cancellationToken
        )
        {
            if (number <= Done)
            {
                return;
            }

            ReplayCheck.RefuseOversized(ReplayCheck.LargestOf(statements), packetLimit, session.Endpoint);
            if (!_isOpen)
            {
                await session.ExecuteAsync("START TRANSACTION", "begin the replay", cancellationToken);
            }

            // The mark is committed before the change, and replaced by the count after it.
            if (isDefinition || (!isTransactional && !_isOpen))
            {
                await journal.SetReplayedAsync(session, -1, cancellationToken);
                await session.ExecuteAsync("START TRANSACTION", "begin the replay", cancellationToken);
            }

            (_isOpen, _hasDefinition) = (true, _hasDefinition || isDefinition);
            foreach (var statement in statements)
            {
                await session.ExecuteAsync(
                    statement,
                    $"replay the change of {RestoreMoment.Text(time)}",
                    cancellationToken
                );
                _size += statement.Length;
            }
        }

        public async Task CommitAsync(long completed, CancellationToken cancellationToken)
        {
            if (_isOpen)
            {
                await journal.SetReplayedAsync(session, completed, cancellationToken);
                await session.CommitAsync("commit the replayed changes", cancellationToken);
                (Done, _size, _isOpen, _hasDefinition) = (completed, 0, false, false);
            }
        }
    }
}

/// <summary>How many transactions were replayed.</summary>
internal sealed record ReplayedChanges(long Transactions);

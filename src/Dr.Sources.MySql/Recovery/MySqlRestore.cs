using Dr.Errors;
using Dr.Findings;
using Dr.Modules.Restores;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Recovery.Running;
using Dr.Segments;
using Dr.Sources.MySql.Planning;
using Dr.Sources.MySql.Recovery.Definitions;
using Dr.Sources.MySql.Recovery.Loading;
using Dr.Sources.MySql.Recovery.Preflight;
using Dr.Sources.MySql.Recovery.Tables;
using Dr.Sources.MySql.Recovery.Verifying;
using Dr.Sources.MySql.Schemas;

namespace Dr.Sources.MySql.Recovery;

/// <summary>The database part of a restore: schemas of a point, or a plain dump, onto one running server.</summary>
internal sealed class MySqlRestore(RestoreSetup setup) : IRestorePart
{
    public string Name => RestoreParts.MySql;

    public async Task<RestoreSource> OpenAsync(
        Inventory inventory,
        RestoreSource source,
        CancellationToken cancellationToken
    ) =>
        inventory.RequiredMySql.IsTargeted && source is RestoreSource.FromPoint point
            ? await ReplayedTables.CaptureAsync(point, setup.Progress, setup.Clock, cancellationToken)
            : source;

    public async Task<PreflightReport> PreflightAsync(
        Inventory inventory,
        RestoreSource? source,
        CancellationToken cancellationToken
    )
    {
        var facts = source is null ? null : await RecordedDatabase.FactsAsync(source, cancellationToken);
        return await Preflight(inventory).RunAsync(facts, source, cancellationToken);
    }

    public async Task<RestorePlan> PlanAsync(
        RestorePlan plan,
        RestoreSource source,
        CancellationToken cancellationToken
    )
    {
        plan = await AddStepsAsync(plan, source, cancellationToken);
        var mysql = plan.RequiredMySql;
        var replaced =
            mysql.Tables?.Where(table => table.Exists && table.Schema == table.Target).Select(table => $"{table}")
            ?? mysql
                .Schemas.Where(schema => schema.Replaced > 0 && schema.Name == schema.Target)
                .Select(schema => schema.Name);
        return await DiscardedChanges.CountAsync(source, [.. replaced], cancellationToken) is [_, ..] discarded
            ? plan.With(
                [
                    .. discarded.Select(lost => new Decision(
                        $"discarded of {lost.Name}",
                        lost.Text,
                        "it is replaced, and not merged"
                    )),
                ],
                []
            ) with
            {
                MySql = mysql with { Discarded = discarded },
            }
            : plan;
    }

    private static async Task<RestorePlan> AddStepsAsync(
        RestorePlan plan,
        RestoreSource source,
        CancellationToken cancellationToken
    )
    {
        var inventory = plan.Inventory.RequiredMySql;
        var tables = inventory.Tables is null ? null : TableRestore.Of(inventory, source);
        var facts = await (
            tables?.FactsAsync(cancellationToken) ?? RecordedDatabase.FactsAsync(source, cancellationToken)
        );
        facts = MySqlPlanner.Select(facts, inventory, plan.Origin);
        var names = facts.Schemas.Select(schema => inventory.NameOf(schema.Name)).ToList();
        var server = new TargetServer(inventory);
        var state = await new TargetSurvey(server).RunAsync(names, cancellationToken);
        RefuseReplica(state, inventory);
        await RefuseClaimedAsync(server, state.Existing.Keys, plan.Run, cancellationToken);
        var target = new MySqlTargetFacts(state.Endpoint, $"{state.Flavour}", state.Existing);
        if (tables is not null)
        {
            return await tables.PlanAsync(plan, facts, target, cancellationToken);
        }

        var changes =
            source is RestoreSource.FromPoint point && new PointScripts(point) is { Replay: not null } scripts
                ? scripts
                : null;
        if (changes is not null)
        {
            ChangesAction.RefuseUnable(state, changes.Flavour);
        }

        plan = MySqlPlanner.Add(plan, facts, target, changes is not null);
        plan = plan with { MySql = plan.RequiredMySql with { ChangesSize = changes?.Replay?.PlainSize } };
        if (changes is { Replay: { } replay } && plan.RequiredMySql.Schemas.Any(schema => schema.Replaced > 0))
        {
            await new ReplayCheck(server, state, changes).RunAsync(plan.RequiredMySql, replay, cancellationToken);
        }

        if (source is RestoreSource.FromDump dump)
        {
            await new DumpCheck(server, plan.RequiredMySql).RunAsync(dump, cancellationToken);
        }

        return plan;
    }

    public IReadOnlyList<IStepAction> Actions(RestorePlan plan, RestoreSource source)
    {
        var inventory = plan.Inventory.RequiredMySql;
        var server = new TargetServer(inventory);
        var replaced = new ReplacedSchema(server, new(setup, plan.Run, source, Name), setup.Clock);
        var preflight = new PreflightAction(Preflight(plan.Inventory), source);
        IReadOnlyList<IStepAction> actions = source switch
        {
            _ when inventory.Tables is not null =>
            [
                preflight,
                .. TableRestore.Of(inventory, source).Actions(setup.Clock),
            ],
            RestoreSource.FromPoint point => [preflight, .. Actions(server, new PointScripts(point), replaced)],
            RestoreSource.FromDump dump =>
            [
                preflight,
                new ReplayAction(server, dump.Path, replaced, setup.Clock),
                new VerifyAction(server, null),
                new ActivateAction(server, new DumpEvents(dump.Path)),
            ],
            _ => throw new InvalidOperationException($"{source.Origin} holds no database"),
        };
        return [.. actions.Select(action => new ServerWatch(action, server, setup.Clock))];
    }

    public IEnumerable<RestoreItem> Items(RestorePlan plan, RestoreSource source) =>
        (
            plan.RequiredMySql.Tables?.Select(table => $"{table}")
            ?? plan.RequiredMySql.Schemas.Select(schema => schema.Target)
        )
            .Select(name => AtCapturedMoment(new RestoreItem(Name, name), source))
            .Concat(
                plan.RequiredMySql.KeptTables?.Select(name =>
                    new RestoreItem(Name, name).AtBest(
                        ItemState.NotRestored,
                        "it exists, and is left as it is; --overwrite replaces it"
                    )
                )
                    ?? []
            );

    private RestoreItem AtCapturedMoment(RestoreItem item, RestoreSource source)
    {
        if (source is not RestoreSource.FromPoint point)
        {
            return item;
        }

        var stored = point.Base ?? point;
        var own = SourceMoment.ForPoint(Name, stored.Point);
        item = item with { Moment = own.Reached };
        // A request for a moment has its own result, which includes the replayed changes.
        return own.Shortfall is null || stored.Request.Moments.ContainsKey(Name)
            ? item
            : item.AtBest(ItemState.Older, own.Shortfall);
    }

    public IEnumerable<RestoreItem> Rows(RestorePlan plan, RestoreReport report) =>
        from item in plan.Items
        where item.Part == Name && report.MySql is not null
        let mysql = report.MySql!
        select item.Require(
                (mysql.Equal ?? mysql.Tables) == mysql.Tables,
                "some restored tables differ from the captured ones"
            )
            .Require(
                plan.Inventory.RequiredMySql.IsTargeted
                    || mysql.Replayed is not null
                    || RestoreSource.FromPoint.OffsetsOf(plan.Origin).All(end => end.Source != Name),
                "the changes after the point were not replayed"
            )
            .Require(
                mysql.Replayed > 0 || !ReplacesWithNothing(plan.RequiredMySql, item.Name),
                "it is empty in the point, and has replaced a schema with tables"
            )
            .AtBest(
                report.OutcomeFindings.Any(finding => finding.Code == Codes.Mysql.ChangeNotExact)
                    ? ItemState.NotChecked
                    : ItemState.Reached,
                "the log does not determine the result of a replayed statement"
            );

    public RestoreReport Observe(RestoreReport report, RestorePlan plan, IReadOnlyList<JournalEntry> entries) =>
        report with
        {
            MySql = (
                entries.FactsOf<MySqlObservation>(MySqlSteps.Verify)
                ?? entries.FactsOf<MySqlObservation>(TablePlanner.CheckKeys)
            )
                is { } seen
                ? seen with
                {
                    Discarded = plan.MySql?.Discarded,
                    Events = entries.FactsOf<MadeEvents>(MySqlSteps.Activate)?.Events ?? 0,
                    Replayed = entries.FactsOf<ReplayedChanges>(MySqlSteps.Changes)?.Transactions,
                }
                : null,
        };

    // The primary would keep the old rows, and its next change of a restored row would stop the replication.
    private static void RefuseReplica(TargetState state, MySqlInventory inventory)
    {
        if (inventory.IsTargeted && state.Survey.Replication is [var channel, ..])
        {
            var primary =
                $"host: {channel["Source_Host"] ?? channel["Master_Host"]}, port: {channel["Source_Port"] ?? channel["Master_Port"]}";
            var tables = string.Concat((inventory.Tables ?? []).Select(table => $" --table {table}"));
            throw new DrException(
                ErrorCode.Failed,
                $"will not restore onto {state.Endpoint}: it is a replica",
                $"name its primary in an inventory, with `mysql: {{{primary}, user: …, passwordFile: …}}`, and run `dr-restore run POINT --inventory FILE{tables}`; "
                    + "if this server was promoted, run RESET REPLICA ALL on it first"
            );
        }
    }

    private static bool ReplacesWithNothing(MySqlRestorePlan plan, string target) =>
        plan.Schemas.Any(schema =>
            schema.Target == target
            && schema.Replaced > 0
            && plan.Source.Schemas.Any(source => source.Name == schema.Name && source.Tables == 0)
        );

    // An existing schema may belong to a run that can be resumed.
    private static async Task RefuseClaimedAsync(
        TargetServer server,
        IEnumerable<string> schemas,
        RunId run,
        CancellationToken cancellationToken
    )
    {
        await using var session = await server.OpenAsync(cancellationToken);
        foreach (var schema in schemas)
        {
            var owner = await JournalTable.OwnerAsync(session, schema, cancellationToken);
            RestoreJournal.RefuseOther(schema, owner, run);
        }
    }

    private MySqlPreflight Preflight(Inventory inventory) =>
        new(inventory.RequiredMySql, DatabaseFreeSpace.Of(inventory, setup.Clock));

    private IEnumerable<IStepAction> Actions(TargetServer server, PointScripts scripts, ReplacedSchema replaced) =>
        [
            new SchemaAction(server, scripts, replaced, setup.Clock),
            new LoadAction(server, scripts, setup.Clock),
            new IndexAction(server, scripts, setup.Clock),
            new CodeAction(server, scripts),
            new VerifyAction(server, scripts),
            .. scripts.Replay is { } replay ? [new ChangesAction(server, scripts, replay)] : Array.Empty<IStepAction>(),
            new ActivateAction(server, new PointEvents(scripts)),
        ];
}

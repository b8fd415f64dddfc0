using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.Wording;
using Dr.Infrastructure.Yaml;
using Dr.Manifests;
using Dr.Modules.Browsing;
using Dr.Modules.Restores;
using Dr.Modules.Sandboxes;
using Dr.Modules.Sources;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Runs;
using Dr.Sources.MySql.Browsing;
using Dr.Sources.MySql.Capture;
using Dr.Sources.MySql.Changes;
using Dr.Sources.MySql.Client;
using Dr.Sources.MySql.Format;
using Dr.Sources.MySql.Planning;
using Dr.Sources.MySql.Recovery;

namespace Dr.Sources.MySql;

/// <summary>MySQL and MariaDB: a consistent dump of some schemas, loaded into a server that already runs.</summary>
public sealed class MySqlModule : ISourceModule
{
    public string Name => RestoreParts.MySql;

    /// <summary>Why this machine cannot replay changes in a sandbox; null if it can.</summary>
    public static DrException? FindSandboxObstacle(ProofOptions options, ServerPrograms programs) =>
        DatabasePrograms.Find(options, programs) is null
            ? new(
                ErrorCode.Usage,
                "single tables at a moment need a MariaDB or MySQL server on this machine, and there is none",
                $"{DatabasePrograms.Hint}; or name a point without a moment"
            )
            : null;

    /// <summary>The database server for proofs; null if none is installed.</summary>
    public static (string? Path, string Hint) FindServer(ProofOptions options, ServerPrograms programs) =>
        (DatabasePrograms.Find(options, programs)?.Server, DatabasePrograms.Hint);

    /// <summary>The program that reads the binary log of either flavour; null if none is installed.</summary>
    public static string? FindLogReader(SourceContext context) => BinlogDownload.Find(context, isMariaDb: true);

    public IReadOnlyList<PartDefinition> Definitions =>
        [
            new(Name)
            {
                Order = 40,
                ProofPrograms = MySqlPrograms.Key,
                UsesOneServer = true,
                IsLoss = (finding, _) =>
                    finding.Code
                        is Codes.Mysql.ReplicationFiltered
                            or Codes.Mysql.ReplicationStopped
                            or Codes.Mysql.ReplicationLag
                            or Codes.Mysql.RestoreUnfinished,
                Sizes =
                [
                    new(
                        Name,
                        plan => plan.MySql?.Source.PlainSize,
                        MySqlSteps.Load,
                        MySqlSteps.Indexes,
                        MySqlSteps.Verify,
                        MySqlSteps.Replay
                    ),
                    new(MySqlSteps.Changes, plan => plan.MySql?.ChangesSize, MySqlSteps.Changes),
                ],
            },
        ];

    public IReadOnlyList<(string Prefix, string Page)> Runbooks => [("mysql.", "alerts.md#the-rancher-database")];

    public IChangeLog Changes { get; } = new MySqlChangeLog();

    public IConfiguredSource? Configure(YamlSection cluster) => cluster.Section(Name, MySqlOptions.Bind);

    public Inventory ReadInventory(YamlSection root, Inventory inventory) =>
        inventory with
        {
            MySql = MySqlSection.Read(root.Section(Name)),
        };

    public IReadOnlyList<IRestorePart> Parts(RestoreSetup setup) => [new MySqlRestore(setup)];

    public async Task<Inventory> PrepareProofAsync(
        ProofContext context,
        Inventory inventory,
        CancellationToken cancellationToken
    )
    {
        if (DatabasePrograms.Find(context.Options, context.Programs) is { } programs)
        {
            var database = new SandboxDatabase(context.Sandbox, programs);
            return inventory with
            {
                MySql = await database.StartAsync(MySqlFacts.Of(context.Manifest)!, cancellationToken),
            };
        }

        context.Skipped.Add(Name, "there is no MariaDB or MySQL server on this machine", DatabasePrograms.Hint);
        return inventory;
    }

    public Task<RestoreSource.FromPoint> ApplyChangesAsync(
        RestoreSource.FromPoint source,
        IProgress<RunEvent> progress,
        CancellationToken cancellationToken
    ) => ReplayedTables.CaptureAsync(source, progress, TimeProvider.System, cancellationToken);

    public IPartBrowser Browse(RestoreSource.FromPoint source, string scratch) =>
        new TableBrowser(new PointScripts(source));

    public SourceVerdict? Evaluate(Manifest manifest, RestorePlan plan, RestoreReport report) =>
        report.MySql is { } mysql
            ? new SourceVerdict(
                $"{mysql.Rows} rows in {mysql.Tables} tables, {mysql.Equal ?? 0} of them with the captured digest",
                mysql.Equal == mysql.Tables
            )
            {
                // Check the rows too: a dump of a server that has only the schema restores with equal digests.
                IsEmpty = mysql is { Tables: 0 } or { Rows: 0 },
                Server = plan.MySql?.Target.Server,
            }
            : null;

    public IEnumerable<ReportLines> Describe(RestoreReport report) =>
        report.MySql is { } mysql ? [new(Name, Lines(mysql))] : [];

    private static IEnumerable<(string, string)> Lines(MySqlObservation mysql) =>
        [
            ("database", $"{string.Join(", ", mysql.Schemas)} on {mysql.Server}"),
            (
                "tables",
                $"{mysql.Tables}, {mysql.Rows} rows; "
                    + (
                        mysql.Equal is { } equal
                            ? equal == mysql.Tables
                                ? "every digest is the captured one"
                                : $"only {equal} have the captured digest"
                            : "counted, a plain dump has no digests to compare with"
                    )
            ),
            (
                "foreign keys",
                $"{mysql.ForeignKeys}, {(mysql.Orphans == 0 ? "no orphans" : $"{mysql.Orphans} ORPHANS")}"
            ),
            (
                "code",
                $"{mysql.Views} views, {mysql.Routines} routines, {mysql.Triggers} triggers, {mysql.Events} events"
            ),
            ("check table", $"{mysql.Sound} of {mysql.Tables} sound"),
            .. mysql.Replayed is { } count
                ? [("then replayed", HumanText.Count(count, "transaction"))]
                : Array.Empty<(string, string)>(),
            .. (mysql.Discarded ?? []).Select(lost => ("discarded", $"{lost.Name}: {lost.Text}")),
        ];
}

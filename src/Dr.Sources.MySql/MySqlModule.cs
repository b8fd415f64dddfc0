using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.Yaml;
using Dr.Json;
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

    public IReadOnlyList<PartDefinition> Definitions =>
        [
            new(Name)
            {
                Order = 40,
                ProofPrograms = MySqlPrograms.Key,
                UsesOneServer = true,
                HasHistory = true,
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

    public Inventory Target(ItemRequest request, Inventory inventory)
    {
        var names = request.Names[Name].ToList();
        var isSchema = names.Select(name => !name.Contains('.')).Distinct().ToList() is [var all]
            ? all
            : throw new DrException(
                ErrorCode.Usage,
                "cannot restore a whole schema and single tables at once",
                "use one command for each"
            );
        var server = MySqlInventory.Of(
            request.Sources.OfType<MySqlOptions>().FirstOrDefault()?.Connection
                ?? throw new DrException(
                    ErrorCode.Usage,
                    $"cannot restore {names[0]}: cluster {inventory.Cluster} has no 'mysql' section in dr.yaml",
                    "add it, or describe the server in an inventory for `dr-restore run POINT --inventory FILE --table SCHEMA.TABLE`"
                )
        );
        var schemas = names.Select(name => name.Split('.')[0]).ToHashSet();
        return inventory with
        {
            MySql = server with
            {
                User = request.DatabaseAccount?.User ?? server.User,
                PasswordFile = request.DatabaseAccount is { } account ? account.PasswordFile : server.PasswordFile,
                Tables = isSchema ? null : names,
                OnlySchemas = isSchema ? names : null,
                // A schema cannot be replaced in one step.
                Overwrite =
                    isSchema ? OverwriteMode.Refuse
                    : request.Overwrite ? OverwriteMode.Replace
                    : OverwriteMode.Keep,
                Schemas = request.As is null ? server.Schemas : request.MapToCopy("schema", schemas, name => name),
                // The server is in use already, so its settings for Rancher are no reason to refuse a table.
                RancherNodes = 0,
            },
        };
    }

    // One machine may reach a server through a socket, and the other through its address.
    public Inventory? TakeOver(Inventory planned, Inventory here) =>
        (planned.MySql, here.MySql) is not ({ } server, { } own) ? planned
        : server.Host is not null && own.Host is not null && (server.Host, server.Port) != (own.Host, own.Port) ? null
        : planned with
        {
            MySql = server with
            {
                Host = own.Host,
                Port = own.Port,
                Socket = own.Socket,
                User = own.User,
                PasswordFile = own.PasswordFile,
                PasswordVariable = own.PasswordVariable,
                Tls = own.Tls,
            },
        };

    public Inventory? Correct(Inventory planned, Inventory given) =>
        DrJson.AreEqual(planned.MySql, given.MySql) ? planned : null;

    public Task<IReadOnlyList<RequiredProgram>> FindProgramsAsync(
        ProgramSearch search,
        CancellationToken cancellationToken
    )
    {
        var path = DatabasePrograms.Find(search.Context.Programs, search.Installed)?.Server;
        RequiredProgram server = new("mariadbd or mysqld", "proofs", path, DatabasePrograms.Hint)
        {
            ProvesPart = search.Proves(Name) ? Name : null,
        };
        RequiredProgram reader = new(
            "mariadb-binlog or mysqlbinlog",
            "continuous protection",
            BinlogDownload.Find(search.Context, isMariaDb: true),
            "install the client package of the server's flavour, such as mariadb-client"
        );
        return Task.FromResult<IReadOnlyList<RequiredProgram>>(search.IsContinuous ? [server, reader] : [server]);
    }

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

    public PlanLines? Describe(RestorePlan plan) => plan.MySql is { } mysql ? MySqlText.Lines(mysql) : null;

    public IEnumerable<ReportLines> Describe(RestoreReport report) =>
        report.MySql is { } mysql ? [MySqlText.Describe(mysql)] : [];
}

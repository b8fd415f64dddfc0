using Dr.EndToEnd.Tests.Kit;
using Dr.Testing;
using Dr.Testing.Datasets;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests;

/// <summary>A dump is SQL that the stock client can load, and matches the stock tools' dumps. Dr can also restore their dumps.</summary>
[Collection(Lanes.Databases)]
[Slow]
public sealed class DatabaseStockToolsTests(SharedMariaDb mariaDb, TargetMariaDb targets) : IClassFixture<TargetMariaDb>
{
    // why: a dump takes seconds; a hung one must fail its test and not block the shard
    private static readonly TimeSpan MyDumperTimeout = TimeSpan.FromMinutes(2);

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_files_of_a_point_load_in_order_with_age_zstd_and_the_stock_client_alone()
    {
        var source = await mariaDb.GetAsync();
        var schema = await source.CreateSchemaAsync("CHARACTER SET utf8mb3", Cancellation);
        await Dataset.EdgeCasesOf(source).LoadAsync(source, schema, Cancellation);
        await using var stage = DatabaseStage.Create(source, schema);
        (await stage.Stage.BackUpAsync(Cancellation)).AssertExitCode(0);
        var bare = await targets.GetAsync();

        await LoadByHandAsync(stage.Stage, bare);

        SchemaFingerprint.Same(
            await SchemaFingerprint.OfAsync(source, schema, Cancellation),
            await SchemaFingerprint.OfAsync(bare, schema, Cancellation)
        );
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    [InlineData(true, true)]
    public async Task A_restored_schema_gives_the_same_mariadb_dump_and_mydumper_output_as_the_source(
        bool byHand,
        bool isEdgeCase
    )
    {
        var source = await mariaDb.GetAsync();
        var schema = await source.CreateSchemaAsync("CHARACTER SET utf8mb3", Cancellation);
        await (isEdgeCase ? Dataset.EdgeCaseTables : Dataset.FilledCattle).LoadAsync(source, schema, Cancellation);
        await using var stage = DatabaseStage.Create(source, schema);
        var target = await targets.GetAsync();
        (await stage.Stage.BackUpAsync(Cancellation)).AssertExitCode(0);
        if (byHand)
        {
            await LoadByHandAsync(stage.Stage, target);
        }
        else
        {
            stage.Aim(target);
            (await stage.Stage.RunOf().RunAsync(Cancellation)).AssertExitCode(0);
        }

        Assert.Equal(await DumpAsync(source, schema), await DumpAsync(target, schema));
        var (before, after) = (
            await MyDumperAsync(stage.Stage, source, schema),
            await MyDumperAsync(stage.Stage, target, schema)
        );
        Assert.Contains(before.Keys, file => file.StartsWith($"{schema}.", StringComparison.Ordinal));
        Assert.Equal(before, after);
    }

    [Fact]
    public async Task A_mariadb_dump_file_is_restored_with_the_same_content()
    {
        var source = await mariaDb.GetAsync();
        var schema = await source.CreateSchemaAsync("CHARACTER SET utf8mb3", Cancellation);
        await Dataset.FilledCattle.LoadAsync(source, schema, Cancellation);
        await using var stage = DatabaseStage.Create(source, schema);
        var target = await targets.GetAsync();

        await RestoreFileAsync(stage, target);

        SchemaFingerprint.Same(
            Inside(await SchemaFingerprint.OfAsync(source, schema, Cancellation)),
            Inside(await SchemaFingerprint.OfAsync(target, schema, Cancellation))
        );
    }

    [Fact]
    public async Task A_mariadb_dump_file_with_edge_cases_is_restored_as_the_stock_client_loads_it()
    {
        var source = await mariaDb.GetAsync();
        var schema = await source.CreateSchemaAsync("CHARACTER SET utf8mb3", Cancellation);
        await Dataset.EdgeCases.LoadAsync(source, schema, Cancellation);
        // why: mariadb-dump aborts on broken views, and writes a view with a CHECK OPTION before the view that it depends on; the server
        // does not escape the name of a foreign key. The text after the trigger is full of significant backslashes
        await source.ExecuteAsync(
            "DROP VIEW on_lost, a_on_lost, of_a_stranger, a_on_z, `b ``on a`; ALTER TABLE tree DROP FOREIGN KEY `tree``parent`; SET sql_mode = 'NO_BACKSLASH_ESCAPES'; "
                + @"CREATE TRIGGER by_letter BEFORE INSERT ON bytes FOR EACH ROW SET NEW.tiny = 'c:\dir\'",
            schema,
            Cancellation
        );
        await using var stage = DatabaseStage.Create(source, schema);
        var target = await targets.GetAsync();

        var file = await RestoreFileAsync(stage, target);

        var stock = await target.CreateSchemaAsync(cancellationToken: Cancellation);
        await target.LoadAsync(file, stock, Cancellation);
        SchemaFingerprint.Same(
            await SchemaFingerprint.OfAsync(target, stock, Cancellation),
            await SchemaFingerprint.OfAsync(target, schema, Cancellation)
        );
    }

    // why: a dump of one schema does not record the charset that the schema was created with
    private static IEnumerable<string> Inside(IReadOnlyList<string> fingerprint) =>
        fingerprint.Where(line => !line.StartsWith("schema: ", StringComparison.Ordinal));

    [Fact]
    public async Task A_truncated_mariadb_dump_file_is_refused()
    {
        var source = await mariaDb.GetAsync();
        var schema = await source.CreateSchemaAsync("CHARACTER SET utf8mb3", Cancellation);
        await Dataset.Cattle.LoadAsync(source, schema, Cancellation);
        await using var stage = DatabaseStage.Create(source, schema);
        var file = stage.Stage.File("cut.sql");
        var whole = await DumpAsync(source, schema);
        await File.WriteAllTextAsync(file, whole[..(whole.Length * 2 / 3)], Cancellation);
        var target = await targets.GetAsync();
        stage.Aim(target);
        string[] words = ["run", "--from-file", file, "--inventory", stage.Stage.Machines.Inventory, "--yes"];
        (await stage.Stage.Restore(words).RunAsync(Cancellation)).AssertError(4, file);
    }

    /// <summary>Dumps the source with mariadb-dump, restores the dump, and returns its file.</summary>
    private static async Task<string> RestoreFileAsync(DatabaseStage stage, SqlServer target)
    {
        var file = stage.Stage.File("dump.sql");
        await File.WriteAllTextAsync(file, await DumpAsync(stage.Source, stage.Schema), Cancellation);
        stage.Aim(target);
        string[] words = ["run", "--from-file", file, "--inventory", stage.Stage.Machines.Inventory, "--yes", "--json"];
        (await stage.Stage.Restore(words).RunAsync(Cancellation)).AssertExitCode(0);
        return file;
    }

    /// <summary>Follows the format page, with age, zstd and the stock client.</summary>
    private static async Task LoadByHandAsync(Stage stage, SqlServer target)
    {
        var mysql = Assert.Single(Directory.GetDirectories(stage.Store, "mysql", SearchOption.AllDirectories));
        var client = $"{StockTools.MariaDb("mariadb")} --no-defaults --user=root --socket='{target.Socket}'";
        var load = HandRestore
            .Commands[5]
            .Replace("recovery.age", $"'{stage.Identity}'", StringComparison.Ordinal)
            .Replace("| mariadb;", $"| {client};", StringComparison.Ordinal);
        Assert.Contains(client, load, StringComparison.Ordinal);
        await HandRestore.RunAsync(load, Path.GetDirectoryName(mysql)!, Cancellation);
    }

    private static async Task<string> DumpAsync(SqlServer server, string schema)
    {
        string[] words =
        [
            "--no-defaults",
            "--user=root",
            $"--socket={server.Socket}",
            "--single-transaction",
            "--order-by-primary",
            "--hex-blob",
            "--routines",
            "--triggers",
            "--events",
            "--skip-dump-date",
            schema,
        ];
        var dump = await StockTools.RunAsync(
            StockTools.MariaDb("mariadb-dump"),
            words,
            cancellationToken: Cancellation
        );
        return dump.Succeeded().Output;
    }

    /// <summary>Every file that mydumper writes for a schema, with its text.</summary>
    private static async Task<IReadOnlyDictionary<string, string>> MyDumperAsync(
        Stage stage,
        SqlServer server,
        string schema
    )
    {
        var folder = stage.File($"mydumper-{server.Address}");
        string[] words =
        [
            "--user",
            "root",
            "--socket",
            server.Socket,
            "--database",
            schema,
            // why: it uses table names as file names and does not escape backticks; only mariadb-dump compares such tables
            "--regex",
            "^[^/`]+$",
            // why: mydumper 0.10.1 waits forever to unlock if a worker finishes the last non-InnoDB table before the main thread
            // marks them all as queued. Nothing writes to the schema, so the dump needs no locks
            "--no-locks",
            "--threads",
            "2",
            "--outputdir",
            folder,
        ];
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(Cancellation);
        timeout.CancelAfter(MyDumperTimeout);
        var dump = await StockTools.RunAsync(StockTools.MariaDb("mydumper"), words, cancellationToken: timeout.Token);
        dump.Succeeded();
        return Directory
            .GetFiles(folder, "*.sql")
            .ToDictionary(file => Path.GetFileName(file)!, File.ReadAllText, StringComparer.Ordinal);
    }
}

using Dr.EndToEnd.Tests.Kit;
using Dr.EndToEnd.Tests.Kit.Runbooks;
using Dr.Segments;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests;

/// <summary>The service follows a real API server and MariaDB under steady writes, is killed, and the runbook undoes two deletions.</summary>
[Slow]
public sealed class RunbookUndoTests
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_deleted_namespace_and_a_dropped_table_are_restored_with_all_earlier_writes_and_no_later_one()
    {
        await using var database = await MariaDbServer.StartAsync(
            new SqlServerOptions { Variables = new Dictionary<string, string> { ["binlog_format"] = "ROW" } },
            Cancellation
        );
        await using var server = await ApiServer.StartAsync(cancellationToken: Cancellation);
        await using var objects = ObjectStage.Create(server, withEtcd: true);
        var (stage, schema) = (objects.Stage, await database.CreateSchemaAsync(cancellationToken: Cancellation));
        await database.ExecuteAsync(
            "CREATE TABLE host (id INT PRIMARY KEY); CREATE TABLE journal (id INT PRIMARY KEY)",
            schema,
            Cancellation
        );
        stage.CanProve();
        stage.Configure(settings =>
            settings with
            {
                MySql = [.. DatabaseStage.Access(database, database.Root), $"schemas: [{schema}]"],
                Continuous = ["every: 1s"],
                Rest =
                    "service: {listen: \"http://127.0.0.1:0\"}\nschedule: {proof: never, prune: never, check: never, drill: never}",
            }
        );
        (await stage.BackUpAsync(Cancellation)).AssertExitCode(0);
        var workstation = new Workstation(stage);
        await workstation.ProveAsync(Cancellation);
        (await server.KubectlAsync(["create", "namespace", "shop"], Cancellation)).Succeeded();
        await database.ExecuteAsync("INSERT INTO host VALUES (7)", schema, Cancellation);
        var written = new List<(DateTimeOffset Started, DateTimeOffset Ended)>();
        async Task WriteUntilStoredAsync()
        {
            var until = TimeProvider.System.GetUtcNow().AddSeconds(2);
            await Waiting.UntilAsync(
                "the writes are stored",
                Waiting.WaitTimeout,
                async _ => await WriteAsync() && await IsStoredAsync(stage, until),
                Cancellation
            );
        }

        async Task<bool> WriteAsync()
        {
            var startedAt = TimeProvider.System.GetUtcNow();
            await server.Etcd.Gateway.PutAsync($"/journal/{written.Count}", "-", Cancellation);
            await database.ExecuteAsync($"INSERT INTO journal VALUES ({written.Count})", schema, Cancellation);
            written.Add((startedAt, TimeProvider.System.GetUtcNow()));
            return true;
        }

        using (var killed = RunningProgram.Start(stage.Service("run")))
        {
            await WriteUntilStoredAsync();
            await killed.KillAsync(Cancellation);
        }

        await WriteAsync();
        using var service = RunningProgram.Start(stage.Service("run"));
        await WriteUntilStoredAsync();
        var earlier = written.Count;
        await WriteUntilStoredAsync();
        var moment = TimeProvider.System.GetUtcNow();
        await database.ExecuteAsync("DROP TABLE host", schema, Cancellation);
        (await server.KubectlAsync(["delete", "namespace", "shop", "--wait=false"], Cancellation)).Succeeded();
        await WriteUntilStoredAsync();
        (stage.Environment["WHAT"], stage.Environment["MOMENT"]) = ($"mysql:{schema}.host", RestoreMoment.Text(moment));
        await PageRun.FollowPartAsync("undo-a-change", "Restore single items", workstation, Cancellation);
        Assert.Equal("7", await database.ScalarAsync("SELECT id FROM host", schema, Cancellation));
        await database.ExecuteAsync("DROP TABLE host", schema, Cancellation);
        await service.KillAsync(Cancellation);
        await server.KillAsync(Cancellation);
        await server.Etcd.DestroyAsync(Cancellation);
        stage.Machines.HasHosts = true;
        stage.Machines.Database = [.. DatabaseStage.Access(database, database.Root), "overwrite: replace"];
        stage.Machines.Write();
        workstation.Write(
            "inventory.yaml",
            (await File.ReadAllTextAsync(stage.Machines.Inventory, Cancellation)).Replace(
                "directory: ",
                "directory: machines/",
                StringComparison.Ordinal
            )
        );

        await PageRun.FollowAsync("undo-a-change", workstation, Cancellation, "Restore single items");

        var before = written.Count(write => write.Started < moment);
        var rows = (await database.RowsAsync("SELECT id FROM journal ORDER BY id", schema, Cancellation))
            .Select(row => int.Parse(row[0]!))
            .ToList();
        var keys = (await EtcdctlAsync(stage, "/journal/", "--prefix", "--keys-only")).Split(
            '\n',
            StringSplitOptions.RemoveEmptyEntries
        );
        foreach (var restored in new[] { rows, [.. keys.Select(key => int.Parse(key["/journal/".Length..])).Order()] })
        {
            // A write just before the moment may be dated just after it.
            Assert.InRange(restored.Count, earlier, before);
            Assert.Equal(Enumerable.Range(0, restored.Count), restored);
        }

        Assert.True(written.Count > before);
        Assert.Equal("7", await database.ScalarAsync("SELECT id FROM host", schema, Cancellation));
        Assert.Contains("Active", await EtcdctlAsync(stage, "/registry/namespaces/shop"), StringComparison.Ordinal);
    }

    // Through the store: .NET's file API refuses a segment that its writer has published but not yet unlocked.
    private static async Task<bool> IsStoredAsync(Stage stage, DateTimeOffset time)
    {
        using var points = stage.Points();
        var newest = await points.Segments.NewestAsync(
            await points.Segments.OutlineAsync(null, Cancellation),
            Cancellation
        );
        return newest.Count == 2 && newest.Values.All(segment => segment.Until > time);
    }

    private static async Task<string> EtcdctlAsync(Stage stage, params string[] key) =>
        (
            await StockTools.RunAsync(
                StockTools.Etcdctl(Machines.Version),
                ["--endpoints", stage.Machines.Endpoints[0], "get", .. key],
                cancellationToken: Cancellation
            )
        )
            .Succeeded()
            .Output;
}

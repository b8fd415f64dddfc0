using Dr.Errors;
using Dr.Recovery;
using Dr.Sources.MySql.Planning;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.Sources.MySql.Tests.Recovery;

/// <summary>
/// A restore onto a Galera cluster is stopped, or its node runs out of disk space. The problem is reported, and after a resume every node
/// has every row once.
/// </summary>
[Collection(nameof(GaleraCollection))]
[Slow]
public sealed class TroubledNodeTests(SharedGalera shared) : IAsyncLifetime
{
    private readonly DatabaseFixture _fixture = new();
    private GaleraCluster _galera = null!;
    private string _schema = "";
    private string _back = "";

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    private MariaDbServer Node => _galera.Nodes[0];

    private Inventory Inventory => _fixture.Inventory(Node, $"schemas: {{{_schema}: {_back}}}");

    public async ValueTask InitializeAsync()
    {
        _galera = await shared.GetAsync();
        _schema = await Node.CreateSchemaAsync("", Cancellation);
        _back = await Node.CreateSchemaAsync("", Cancellation);
    }

    [Fact]
    public async Task A_restore_stopped_in_each_of_its_steps_is_resumed_to_completion()
    {
        await Samples.FillAsync(Node, _schema, Cancellation);
        // why: Galera would not replicate its rows
        await Node.ExecuteAsync("DROP TABLE plain_old", _schema, Cancellation);
        var source = await _fixture.CaptureAsync(Node, 1 << 20, _schema);

        await _fixture.StopInEachStepAsync(Inventory, source, Cancellation);
        var report = await _fixture.Restore.ResumeAsync(_fixture.LastRun, source, Cancellation);

        var seen = report.MySql!;
        Assert.Equal((0L, 1, 1, 1, 1), (seen.Orphans, seen.Views, seen.Routines, seen.Triggers, seen.Events));
        await AssertEverywhereAsync(report);
    }

    [Fact]
    public async Task A_restore_fails_on_a_full_disk_and_is_resumed_after_space_is_freed()
    {
        const string rows =
            "CREATE TABLE t (id INT PRIMARY KEY, v VARCHAR(1000)); "
            + "INSERT INTO t SELECT seq, REPEAT(MD5(seq), 28) FROM seq_1_to_10000; ANALYZE TABLE t";
        await Node.ExecuteAsync(rows, _schema, Cancellation);
        var source = await _fixture.CaptureAsync(Node, 1 << 20, _schema);
        var folder = $"{Node.Folder}/data/{_back}";
        // why there: a container has a 64 MiB disk at that path, and the other nodes have free space
        await ShellAsync($"mv '{folder}' /dev/shm/ && ln -s '/dev/shm/{_back}' '{folder}'");
        await ShellAsync("dd if=/dev/zero of=/dev/shm/ballast bs=1M count=58");
        try
        {
            var error = await Assert.ThrowsAnyAsync<DrException>(() =>
                _fixture.RunAsync(Inventory, source, Cancellation)
            );
            await ShellAsync("rm /dev/shm/ballast");
            var report = await _fixture.Restore.ResumeAsync(_fixture.LastRun, source, Cancellation);

            Assert.Equal(ErrorCode.Failed, error.Code);
            Assert.Contains(Node.Address, error.Message, StringComparison.Ordinal);
            Assert.Contains("free space", error.Hint, StringComparison.Ordinal);
            Assert.Contains($"dr-restore resume {_fixture.LastRun}", error.Hint, StringComparison.Ordinal);
            await AssertEverywhereAsync(report);
        }
        finally
        {
            // why: that disk is empty after the node restarts
            await Node.ExecuteAsync($"DROP DATABASE {_back}", null, Cancellation);
        }
    }

    // Stands in for a table larger than 2 GiB, which is Galera's own limit.
    [Fact]
    public async Task A_keyless_table_too_large_for_one_transaction_is_restored_as_the_preflight_advises()
    {
        await Node.ExecuteAsync(
            "CREATE TABLE keyless (v CHAR(32)) CHARACTER SET latin1; "
                + "INSERT INTO keyless SELECT MD5(seq % 1000) FROM seq_1_to_200000",
            _schema,
            Cancellation
        );
        var source = await _fixture.CaptureAsync(Node, 1 << 20, _schema);
        await Node.ExecuteAsync("SET GLOBAL wsrep_max_ws_size = 4194304", null, Cancellation);
        try
        {
            var preflight = await _fixture.Restore.PreflightAsync(Inventory, source, [], Cancellation);
            var error = await Assert.ThrowsAnyAsync<DrException>(() =>
                _fixture.RunAsync(Inventory, source, Cancellation)
            );
            const string advice = "SET GLOBAL wsrep_trx_fragment_size = ";
            await Node.ExecuteAsync($"{advice}1048576", null, Cancellation);
            var report = await _fixture.Restore.ResumeAsync(_fixture.LastRun, source, Cancellation);

            var reported = Assert.Single(preflight.Findings, finding => finding.Code == "mysql.galera-write-set");
            Assert.StartsWith(advice, reported.Hint, StringComparison.Ordinal);
            Assert.Equal(ErrorCode.Failed, error.Code);
            await AssertEverywhereAsync(report);
        }
        finally
        {
            const string asBefore = "SET GLOBAL wsrep_trx_fragment_size = 0; SET GLOBAL wsrep_max_ws_size = 2147483647";
            await Node.ExecuteAsync(asBefore, null, Cancellation);
        }
    }

    public ValueTask DisposeAsync()
    {
        _fixture.Dispose();
        return ValueTask.CompletedTask;
    }

    /// <summary>Runs a command where the node runs.</summary>
    private async Task ShellAsync(string command) =>
        (await Node.ClientAsync($"-e 'DO 0' $({command})", Cancellation)).Succeeded();

    private async Task AssertEverywhereAsync(RestoreReport report)
    {
        Assert.Equal(report.MySql!.Tables, report.MySql!.Equal);
        var captured = await DumpFixture.DigestsAsync(Node, _schema);
        foreach (var node in _galera.Nodes)
        {
            await GaleraCluster.AwaitSyncedAsync(node, cancellationToken: Cancellation);
            Assert.Equal(captured, await DumpFixture.DigestsAsync(node, _back));
        }
    }
}

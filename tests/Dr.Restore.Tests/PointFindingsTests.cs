using Dr.Capture;
using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.Files;
using Dr.Manifests;
using Dr.Sources.MySql.Capture;
using Dr.Sources.MySql.Client;
using Dr.Testing.CommandLine;
using Dr.Testing.Points;
using Dr.Testing.Servers;

namespace Dr.Restore.Tests;

/// <summary>What the report of a restore says about its point. The inventory restores only the database.</summary>
public sealed class PointFindingsTests(SharedMariaDb mariaDb) : IAsyncLifetime
{
    private readonly ProgramFixture _fixture = new("point-findings") { Clock = TimeProvider.System };
    private SqlServer _server = null!;
    private string _schema = "";

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        _server = await mariaDb.GetAsync();
        _schema = await _server.CreateSchemaAsync(cancellationToken: Cancellation);
        await _server.ExecuteAsync(
            "CREATE TABLE host (id INT PRIMARY KEY); INSERT INTO host SELECT seq FROM seq_1_to_500",
            _schema,
            Cancellation
        );
        _fixture.Write(
            "hosts.yaml",
            $"cluster: production\nmysql: {{host: '{_server.Address}', user: {_server.Root.User}, passwordFile: {_server.Root.PasswordFile}, schemas: {{{_schema}: {_schema}_back}}}}\n"
        );
    }

    [Fact]
    public async Task A_point_that_had_lost_its_data_ends_with_3_and_the_last_line_names_the_last_good_point()
    {
        var good = await BackUpAsync(Database());
        await _server.ExecuteAsync("DELETE FROM host WHERE id > 20", _schema, Cancellation);
        await BackUpAsync(Database());

        var run = await RunAsync(3, "run latest --inventory hosts.yaml --yes");
        var resumed = await RunAsync(3, $"resume {RunId()} --json");

        Assert.Matches($@" warning +point\.shrunk mysql: .*hint: .*{good.Id}\s*$", run.Out.ReplaceLineEndings(" "));
        Assert.Contains("warning point.shrunk mysql", Findings(resumed));
        Assert.True((bool)resumed.Json["degraded"]!);
    }

    [Fact]
    public async Task Warnings_about_the_old_site_or_another_part_are_notices()
    {
        await BackUpAsync(Database(), Etcd(keys: 1000));
        await BackUpAsync(
            Database(),
            Etcd(keys: 1)
                .Finding(new(Severity.Warning, "etcd.member-down", "etcd4", "does not answer"))
                .Finding(new(Severity.Warning, "etcd.member-down", "etcd5", "does not answer"))
                .Finding(new(Severity.Warning, "etcd.v2-refused", "etcd1", "refuses"))
                .Finding(new(Severity.Critical, "etcd.snapshot-damaged", "etcd2", "is damaged") { IsDamage = true })
                .Finding(new(Severity.Warning, "mysql.galera-small", "db", "has 2 members"))
        );

        var run = await RunAsync(0, "run latest --inventory hosts.yaml --yes --json");

        Assert.Equal(
            [
                "notice etcd.member-down etcd4",
                "notice etcd.v2-refused etcd1",
                "notice etcd.snapshot-damaged etcd2",
                "notice mysql.galera-small db",
                "notice point.shrunk etcd",
            ],
            Findings(run).TakeLast(5)
        );
    }

    [Fact]
    public async Task A_replica_that_had_stopped_ends_with_3()
    {
        await BackUpAsync(
            Database(),
            Etcd(keys: 1).Finding(new(Severity.Warning, "mysql.replication-stopped", "db", "does not replicate"))
        );

        var run = await RunAsync(3, "run latest --inventory hosts.yaml --yes --json");

        Assert.Contains("warning mysql.replication-stopped db", Findings(run));
    }

    [Fact]
    public async Task A_newer_point_that_was_passed_over_is_in_the_report_also_after_a_resume()
    {
        var older = await BackUpAsync(Database(), Etcd(keys: 1));
        var newer = await BackUpAsync(
            new DeferredSource("mysql", () => throw new SourceUnavailableException("it is down", "start it")),
            Etcd(keys: 1)
        );

        var run = await RunAsync(0, "run latest --inventory hosts.yaml --yes --json");
        var resumed = await RunAsync(0, $"resume {RunId()} --json");

        Assert.Contains($"notice point.passed-over {older.Id}", Findings(run).Intersect(Findings(resumed)));
        Assert.Contains($"{newer.Id}", resumed.Out, StringComparison.Ordinal);
    }

    public ValueTask DisposeAsync()
    {
        _fixture.Dispose();
        return ValueTask.CompletedTask;
    }

    private static string[] Findings(ProgramRun run) =>
        [
            .. run.Json["findings"]!
                .AsArray()
                .Select(finding => $"{finding!["severity"]} {finding["code"]} {finding["subject"]}"),
        ];

    private static BytesSource Etcd(long keys) =>
        new("etcd", ("etcd/snapshot.db", [1])) { Facts = new() { ["keys"] = keys } };

    private MySqlSource Database() =>
        new(
            new MySqlConnectionOptions
            {
                Host = _server.Address,
                User = _server.Root.User,
                Password = SecretReference.Parse(_server.Root.PasswordFile, _server.Root.PasswordFile),
            },
            new MySqlCaptureOptions { Schemas = [_schema] },
            _ => null,
            _fixture.Points.Silent,
            TimeProvider.System
        );

    private async Task<RecoveryPoint> BackUpAsync(params ISource[] sources)
    {
        _fixture.Points.Clock.Advance(TimeSpan.FromMinutes(1));
        var point = await _fixture.Points.PointAsync(sources);
        _fixture.Points.Recent = [point];
        return point;
    }

    private string RunId() => Path.GetFileName(Directory.GetDirectories(_fixture.PathOf("state/runs")).Single());

    private async Task<ProgramRun> RunAsync(int exitCode, string line)
    {
        var run = await _fixture.RunAsync(RestoreProgram.RunAsync, line.Split(' '));
        Assert.True(run.ExitCode == exitCode, $"{run}");
        return run;
    }
}

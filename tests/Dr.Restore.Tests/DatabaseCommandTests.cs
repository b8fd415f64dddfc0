using Dr.Infrastructure.Files;
using Dr.Sources.MySql.Capture;
using Dr.Sources.MySql.Client;
using Dr.Testing.CommandLine;
using Dr.Testing.Datasets;
using Dr.Testing.Points;
using Dr.Testing.Servers;

namespace Dr.Restore.Tests;

/// <summary>The commands of a restore on a point that holds etcd and a database, with a real server to restore onto.</summary>
public sealed class DatabaseCommandTests(SharedMariaDb mariaDb) : IAsyncLifetime
{
    private readonly ProgramFixture _fixture = new("restore-database");
    private SqlServer _server = null!;
    private string _schema = "";

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        _fixture.Clock = TimeProvider.System;
        _server = await mariaDb.GetAsync();
        _schema = await _server.CreateSchemaAsync("CHARACTER SET utf8mb3", Cancellation);
        await Dataset.FilledCattle.LoadAsync(_server, _schema, Cancellation);
        var password = SecretReference.Parse(_server.Root.PasswordFile, _server.Root.PasswordFile);
        var database = new MySqlSource(
            new MySqlConnectionOptions
            {
                Host = _server.Address,
                User = _server.Root.User,
                Password = password,
            },
            new MySqlCaptureOptions { Schemas = [_schema] },
            _ => null,
            _fixture.Points.Silent,
            TimeProvider.System
        );
        await _fixture.Points.PointAsync(new BytesSource("etcd", ("etcd/snapshot.db", [1, 2, 3])), database);
        _fixture.Write(
            "hosts.yaml",
            $$"""
            cluster: production
            mysql:
              host: {{_server.Address}}
              user: {{_server.Root.User}}
              passwordFile: {{_server.Root.PasswordFile}}
              schemas: {{{_schema}}: {{_schema}}_back}

            """
        );
    }

    [Fact]
    public async Task A_plan_lists_what_is_created_and_what_the_inventory_has_no_target_for()
    {
        var text = await RunAsync("plan", "latest", "--inventory", "hosts.yaml");
        var json = (await RunAsync("plan", "latest", "--inventory", "hosts.yaml", "--json")).Json;

        Assert.Equal(0, text.ExitCode);
        foreach (
            var words in new[] { $"{_schema}_back", "mysql/load", "etcd is left out: NOT restored", "MariaDB 10.11" }
        )
        {
            Assert.Contains(words, text.Out, StringComparison.Ordinal);
        }

        Assert.Null(json["etcd"]);
        Assert.NotNull(json["mySql"]);
    }

    [Fact]
    public async Task The_diagram_of_a_plan_has_every_step_and_no_preamble_that_Mermaid_would_reject()
    {
        string[] plan = ["plan", "latest", "--inventory", "hosts.yaml"];
        var steps = (await RunAsync([.. plan, "--json"])).Json["steps"]!.AsArray();

        var diagram = await RunAsync([.. plan, "--diagram"]);

        Assert.Equal(0, diagram.ExitCode);
        Assert.StartsWith("flowchart", diagram.Out, StringComparison.Ordinal);
        Assert.NotEmpty(steps);
        Assert.All(steps, step => Assert.Contains((string)step!["id"]!, diagram.Out, StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_plan_names_the_cluster_of_the_point_if_the_inventory_names_another()
    {
        var inventory = await File.ReadAllTextAsync(_fixture.PathOf("hosts.yaml"), Cancellation);
        _fixture.Write("other.yaml", inventory.Replace("production", "prod", StringComparison.Ordinal));

        var own = await DecisionsAsync("hosts.yaml");
        var other = await DecisionsAsync("other.yaml");

        Assert.Equal(own.Length + 1, other.Length);
        Assert.Equal(own.Count(value => value == "production") + 1, other.Count(value => value == "production"));

        async Task<string?[]> DecisionsAsync(string file)
        {
            var plan = (await RunAsync("plan", "latest", "--inventory", file, "--json")).Json;
            return [.. plan["decisions"]!.AsArray().Select(decision => (string?)decision!["value"])];
        }
    }

    [Theory]
    [InlineData("--only", "etcd")]
    [InlineData("--only", "etcd,mysql")]
    public async Task Requesting_a_part_that_has_no_target_in_the_inventory_fails(params string[] only)
    {
        var run = await RunAsync(["run", "latest", "--inventory", "hosts.yaml", "--yes", .. only]);

        Assert.Equal(2, run.ExitCode);
        Assert.Contains("no place for etcd", run.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("run", "latest", "--yes")]
    [InlineData("preflight")]
    [InlineData("replace", "node1", "--yes")]
    [InlineData("drill", "--yes")]
    public async Task Accepting_a_finding_for_an_unknown_host_is_refused(params string[] command)
    {
        var run = await RunAsync([.. command, "--inventory", "hosts.yaml", "--accept", "host.disk-slow@nod1"]);

        Assert.Equal(2, run.ExitCode);
        Assert.Contains("host.disk-slow@nod1 names no host", run.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_run_restores_the_database_and_reports_the_result()
    {
        var run = await RunAsync("run", "latest", "--inventory", "hosts.yaml", "--yes", "--only", "mysql");

        Assert.True(run.ExitCode == 0, run.ToString());
        foreach (var words in new[] { "every digest is the captured one", "no orphans", "restored and verified" })
        {
            Assert.Contains(words, run.Out, StringComparison.Ordinal);
        }

        Assert.DoesNotContain(_server.Root.Password, run.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_preflight_reports_the_figures_of_the_server()
    {
        var run = await RunAsync("preflight", "--inventory", "hosts.yaml", "--point", "latest");

        Assert.Contains("MariaDB 10.11", run.Out, StringComparison.Ordinal);
        Assert.Contains("mysql.buffer-pool", run.Out, StringComparison.Ordinal);
        Assert.Contains("can be restored onto", run.Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Show_prints_the_database_of_a_point()
    {
        var run = await RunAsync("show", "latest");

        Assert.Equal(0, run.ExitCode);
        Assert.Contains("lockStrategy", run.Out, StringComparison.Ordinal);
    }

    public ValueTask DisposeAsync()
    {
        _fixture.Dispose();
        return ValueTask.CompletedTask;
    }

    private Task<ProgramRun> RunAsync(params string[] arguments) =>
        _fixture.RunAsync(RestoreProgram.RunAsync, arguments);
}

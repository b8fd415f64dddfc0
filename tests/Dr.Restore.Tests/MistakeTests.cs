using Dr.Pipelines.Age;
using Dr.Randomness;
using Dr.Signing;
using Dr.Testing.CommandLine;
using Dr.Testing.Points;
using Dr.Testing.Servers;

namespace Dr.Restore.Tests;

/// <summary>User errors, and how the program reports them.</summary>
public sealed class MistakeTests : IDisposable
{
    private readonly ProgramFixture _lab = new("restore-mistakes");

    private static BytesSource Source => new("etcd", ("etcd/snapshot.db", [1, 2, 3]));

    [Fact]
    public async Task A_mistyped_command_suggests_the_intended_one()
    {
        var run = await RunAsync("lst");

        Assert.Equal(2, run.ExitCode);
        Assert.Equal("error: there is no command or option 'lst'\nhint: did you mean `list`?\n", run.Error);
        Assert.Empty(run.Out);
    }

    [Theory]
    [InlineData("did you mean `--from-survivors`?", "run --from-survivor --inventory hosts.yaml --in-place --yes")]
    [InlineData("did you mean `--yes`?", "run latest --inventory hosts.yaml \u2013yes")]
    [InlineData("did you mean `--in-place`?", "replace node3 \u2014in-place --inventory hosts.yaml --yes")]
    [InlineData("put --inventory after `dr-restore run`", "--inventory hosts.yaml run latest --yes")]
    public async Task A_mistyped_or_misplaced_option_is_never_taken_for_a_point_or_a_member(string hint, string typed)
    {
        var run = await RunAsync(typed.Split(' '));

        Assert.Equal(2, run.ExitCode);
        Assert.EndsWith($"hint: {hint}\n", run.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("list", "--jsn")]
    [InlineData("show")]
    [InlineData("fetch", "latest")]
    [InlineData("verify", "latest", "--depth", "proven")]
    [InlineData("run", "latest", "--inventory", "hosts.yaml", "--only", "etcd,vitess")]
    public async Task An_invalid_command_line_runs_nothing(params string[] arguments)
    {
        var run = await RunAsync(arguments);

        Assert.Equal(2, run.ExitCode);
        Assert.StartsWith("error: ", run.Error, StringComparison.Ordinal);
        Assert.Contains("\nhint: ", run.Error, StringComparison.Ordinal);
        Assert.Empty(run.Out);
    }

    [Fact]
    public async Task A_missing_configuration_reports_the_paths_that_were_searched()
    {
        var run = await RunAsync("list", "--config", "elsewhere.yaml");

        Assert.Equal(2, run.ExitCode);
        Assert.Contains(_lab.PathOf("elsewhere.yaml"), run.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Without_a_configuration_the_hint_shows_the_minimal_one_for_a_restore()
    {
        File.Delete(_lab.PathOf("dr.yaml"));
        var page = await File.ReadAllTextAsync(Path.Combine(Lab.Root, "runbooks", "README.md"));

        var run = await RunAsync("list");

        Assert.Equal(2, run.ExitCode);
        Assert.EndsWith(page.Split("```yaml")[1].Split("```")[0], run.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Waiting_for_a_store_that_refuses_connections_is_reported()
    {
        // why: the store's SDK reads its credentials from the process environment
        Environment.SetEnvironmentVariable("AWS_ACCESS_KEY_ID", "test");
        Environment.SetEnvironmentVariable("AWS_SECRET_ACCESS_KEY", "test");
        _lab.Reconfigure(
            "file:\n    directory: store",
            "s3: {bucket: points, endpoint: 'http://127.0.0.1:1', pathStyle: true}"
        );

        var list = RunAsync("list");
        while (!list.IsCompleted)
        {
            _lab.Points.Clock.Advance(TimeSpan.FromSeconds(1));
            await Task.Delay(TimeSpan.FromMilliseconds(5), TimeProvider.System);
        }

        var run = await list;
        Assert.Equal(1, run.ExitCode);
        Assert.Contains("still waiting for s3://points at 127.0.0.1:1", run.Error, StringComparison.Ordinal);
        Assert.Contains("note store attempt 1 failed", run.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task All_configuration_errors_are_reported_together_with_their_line_numbers()
    {
        _lab.Reconfigure("endpoints:", "endpoint:");
        _lab.Reconfigure("directory:", "folder:");
        _lab.Reconfigure("[age1", "[agx1");

        var run = await RunAsync("list");

        Assert.Equal(2, run.ExitCode);
        Assert.Contains("5 mistakes", run.Error, StringComparison.Ordinal);
        Assert.Contains("line 4: unknown key 'clusters[0].etcd.endpoint'; did you mean 'endpoints'?", run.Error);
        Assert.Contains("line 5: 'clusters[0].recipients[0]': 'agx1", run.Error);
        Assert.Contains("line 9: unknown key 'store.file.folder'", run.Error);
        Assert.Contains("line 9: 'store.file.directory' is missing", run.Error);
    }

    [Theory]
    [InlineData(10, "latest")]
    [InlineData(10, "latest-proven")]
    [InlineData(10, "20261122T020000Z-7f3a9c")]
    [InlineData(2, "yesterday")]
    public async Task A_missing_point_has_its_own_exit_code(int code, string point)
    {
        var run = await RunAsync("show", point);

        Assert.Equal(code, run.ExitCode);
        Assert.Contains("hint: ", run.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task With_several_clusters_one_must_be_selected()
    {
        _lab.Reconfigure("clusters:\n", "clusters:\n  - name: staging\n");

        var unnamed = await RunAsync("list");
        var mistyped = await RunAsync("list", "--cluster", "prodction");

        Assert.Equal((2, 2), (unnamed.ExitCode, mistyped.ExitCode));
        Assert.Contains("staging, production", unnamed.Error, StringComparison.Ordinal);
        Assert.Contains("did you mean 'production'?", mistyped.Error, StringComparison.Ordinal);
        Assert.Equal(0, (await RunAsync("list", "--cluster", "production")).ExitCode);
    }

    [Fact]
    public async Task A_point_of_a_cluster_other_than_the_inventory_s_gives_a_hint_to_select_that_cluster()
    {
        var point = await _lab.Points.PointAsync(Source);
        _lab.Reconfigure("clusters:\n", "clusters:\n  - name: staging\n");
        _lab.Write("hosts.yaml", Inventory.Replace("production", "staging", StringComparison.Ordinal));

        var run = await RunAsync("plan", $"{point.Id}", "--inventory", "hosts.yaml");

        Assert.Equal(10, run.ExitCode);
        Assert.Contains("cluster staging has no recovery point", run.Error, StringComparison.Ordinal);
        Assert.Contains("select it with --cluster NAME", run.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_identity_that_others_can_read_is_refused_with_the_command_that_fixes_it()
    {
        await _lab.Points.PointAsync(Source);
        File.SetUnixFileMode(_lab.PathOf("identity.age"), (UnixFileMode)0x1A4); // 0644

        var run = await RunAsync("verify", "latest", "--depth", "opened");

        Assert.Equal(12, run.ExitCode);
        Assert.Contains($"chmod 600 {_lab.PathOf("identity.age")}", run.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("identities: [identity.age]\n", "")]
    [InlineData("identities: [identity.age]", "identities: [lost.age]")]
    [InlineData("identities: [identity.age]", "identities: [env:LOST]")]
    [InlineData("identities: [identity.age]", "identities: [other.age]")]
    [InlineData("  trusted: [signing.pub.pem]\n", "")]
    public async Task A_missing_or_wrong_key_has_its_own_exit_code(string from, string to)
    {
        await _lab.Points.PointAsync(Source);
        using var other = Identity.New(new SystemRandomSource());
        _lab.WriteSecret("other.age", other.ToSecretText());
        _lab.Reconfigure(from, to);

        var run = await RunAsync("verify", "latest", "--depth", "opened");

        Assert.Equal(12, run.ExitCode);
        Assert.DoesNotContain("AGE-SECRET-KEY", run.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_point_without_a_trusted_signature_is_reported_as_damaged()
    {
        var point = await _lab.Points.PointAsync(Source);
        using var other = SigningKey.New(new SystemRandomSource());
        _lab.Write("signing.pub.pem", other.Public.ToPem());

        var list = await RunAsync("list");
        Assert.Equal(4, list.ExitCode);
        Assert.Contains("No recovery point of cluster production", list.Out, StringComparison.Ordinal);
        Assert.Equal(4, (await RunAsync("show", "latest")).ExitCode);
        Assert.Equal(4, (await RunAsync("show", $"{point.Id}")).ExitCode);
        Assert.Equal(4, (await RunAsync("verify", $"{point.Id}")).ExitCode);
    }

    [Fact]
    public async Task A_run_without_a_terminal_and_without_yes_is_refused_before_any_check()
    {
        var run = await RunAsync("run", "latest", "--inventory", "hosts.yaml");

        Assert.Equal(2, run.ExitCode);
        Assert.Contains("not a terminal", run.Error, StringComparison.Ordinal);
        Assert.Contains("--yes", run.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Resume_of_a_database_only_run_from_another_machine_suggests_a_new_run()
    {
        _lab.Write("new-database.yaml", "cluster: production\nmysql: {host: 127.0.0.1, user: root}\n");

        var run = await RunAsync("resume", "run-20261122T031000Z-7f3a9c", "--inventory", "new-database.yaml");

        Assert.Equal(2, run.ExitCode);
        Assert.Contains("only a database or objects", run.Error, StringComparison.Ordinal);
        Assert.Contains("start again with `dr-restore run`", run.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("run", "--inventory", "hosts.yaml", "--yes")]
    [InlineData("run", "latest", "--from-file", "snapshot.db", "--inventory", "hosts.yaml", "--yes")]
    public async Task A_restore_requires_exactly_one_origin(params string[] arguments)
    {
        _lab.Write("hosts.yaml", Inventory);

        var run = await RunAsync(arguments);

        Assert.Equal(2, run.ExitCode);
        Assert.Contains("one origin", run.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("show", "latest")]
    [InlineData("lst")]
    [InlineData("list", "--config", "elsewhere.yaml")]
    public async Task With_json_an_error_is_printed_as_a_JSON_document(params string[] arguments)
    {
        var run = await RunAsync([.. arguments, "--json"]);

        var error = run.Json["error"]!;
        Assert.Equal(run.ExitCode, error["code"]!.GetValue<int>());
        Assert.NotEmpty(error["message"]!.GetValue<string>());
        Assert.NotEmpty(error["hint"]!.GetValue<string>());
    }

    [Fact]
    public async Task A_preflight_measures_the_machines_even_if_no_etcd_is_restored()
    {
        _lab.Clock = TimeProvider.System;
        _lab.Write("hosts.yaml", Inventory + "keys:\n  bundles: {control-plane: [host-1]}\n");

        var run = await RunAsync("preflight", "--inventory", "hosts.yaml", "--only", "keys");

        Assert.True(run.ExitCode is 0 or 3, run.ToString());
        Assert.Matches(@"(?m)^host-1 +etcd +- +\d", run.Out);
        Assert.Contains("can be restored onto. Measured in ", run.Out, StringComparison.Ordinal);
    }

    public void Dispose() => _lab.Dispose();

    private string Inventory =>
        $"""
            cluster: production
            hosts:
              - name: host-1
                address: 127.0.79.1
                directory: {_lab.PathOf("host-1")}
                roles: [etcd]

            """;

    private Task<ProgramRun> RunAsync(params string[] arguments) => _lab.RunAsync(RestoreProgram.RunAsync, arguments);
}

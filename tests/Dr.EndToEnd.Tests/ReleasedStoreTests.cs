using Dr.EndToEnd.Tests.Kit;
using Dr.Testing.Compatibility;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests;

/// <summary>The segments, volume repository, kubeadm point and copy that a release wrote (<c>tests/released/README.md</c>).</summary>
public sealed class ReleasedStoreTests(SharedMariaDb mariaDb) : IAsyncLifetime
{
    private readonly ReleasedStage _released = new(
        Release.Second,
        """
        clusters: [{name: lab}]
        copies: [{name: offsite, file: {directory: offsite}}]
        """
    );

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    private Stage Stage => _released.Stage;

    private string Moment => File.ReadAllText(_released.Original("moment")).Trim();

    public async ValueTask InitializeAsync() =>
        await _released.RunToolAsync("cp", "-r", _released.Original("offsite"), ".");

    public ValueTask DisposeAsync() => _released.DisposeAsync();

    [Theory]
    [InlineData("list")]
    [InlineData("show", "latest")]
    public Task Every_value_that_the_release_printed_is_still_printed(params string[] command) =>
        _released.AssertStillPrintedAsync(command);

    [Theory]
    [InlineData("offsite")]
    [InlineData("store", "--store", "offsite")]
    public async Task Each_store_alone_has_the_artifacts_the_volume_and_the_changes(string lost, params string[] store)
    {
        Directory.Delete(Stage.File(lost), recursive: true);
        var server = await mariaDb.GetAsync();
        var schema = server.UnusedSchema();
        Stage.Machines.HasHosts = false;
        Stage.Machines.Database = [.. DatabaseStage.Access(server, server.Root), $"schemas: {{cattle: {schema}}}"];
        Stage.Machines.Write();

        await _released.AssertSameFetchAsync(store);
        var file = await _released.RestoreAsync(["get", "latest", "volumes:default/data-db-0/files/numbers", .. store]);
        var key = await _released.RestoreAsync(["get", "latest", "etcd:/app/colour", "--at", Moment, .. store]);
        string[] run = ["run", "latest", "--cluster", "lab", "--inventory", Stage.Machines.Inventory, "--yes"];
        await _released.RestoreAsync([.. run, "--only", "mysql", "--at", Moment, .. store]);

        Assert.Equal(await _released.RunToolAsync("seq", "20000"), file.Output);
        Assert.Equal("moment", key.Output);
        Assert.Equal(
            "point7,moment7",
            await server.ScalarAsync("SELECT GROUP_CONCAT(name, zone ORDER BY id) FROM host", schema, Cancellation)
        );
    }

    [Fact]
    public async Task An_inventory_is_written_from_the_kubeadm_point()
    {
        var written = await _released.RestoreAsync([
            "inventory",
            "latest",
            "--control-planes",
            "new=127.0.0.9",
            "--to",
            "new.yaml",
            "--json",
        ]);

        Assert.Equal("cp.lab:6443", (string?)written.Json["endpoint"]);
        Assert.Contains("node1: new", File.ReadAllText(Stage.File("new.yaml")), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_next_command_after_an_inventory_has_its_store_and_includes_the_changes_unless_a_point_was_named()
    {
        var newest = await NextCommandAsync("latest", "newest.yaml");
        var point = (await _released.RestoreAsync(["show", "latest", "--id", "--json"])).Json["id"];
        var named = await NextCommandAsync($"{point}", "named.yaml");

        Assert.Equal(["latest", "--at", "now", "--store", "offsite"], newest[2..7]);
        Assert.EndsWith("named.yaml", named[^1], StringComparison.Ordinal);

        async Task<string[]> NextCommandAsync(string point, string file)
        {
            var written = await _released.RestoreAsync([
                "inventory",
                point,
                "--store",
                "offsite",
                "--control-planes",
                "new=127.0.0.9",
                "--to",
                file,
            ]);
            return written.Output.Split("Next:")[1].Split([' ', '\n'], StringSplitOptions.RemoveEmptyEntries);
        }
    }
}

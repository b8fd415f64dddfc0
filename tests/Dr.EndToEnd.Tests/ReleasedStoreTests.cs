using System.Text.Json.Nodes;
using Dr.EndToEnd.Tests.Kit;
using Dr.Testing.Compatibility;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests;

/// <summary>The segments, volume repository, kubeadm point and copy that a release wrote (<c>tests/released/README.md</c>).</summary>
public sealed class ReleasedStoreTests(SharedMariaDb mariaDb) : IAsyncLifetime
{
    private static readonly string s_site = Release.Site(Release.Second);
    private readonly Stage _stage = Stage.OfFrozen(s_site);

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    private static string Moment => File.ReadAllText(Path.Combine(s_site, "moment")).Trim();

    public async ValueTask InitializeAsync()
    {
        await RunToolAsync("cp", "-r", Path.Combine(s_site, "offsite"), ".");
        _stage.Environment["PATH"] =
            $"{Path.GetDirectoryName(StockTools.Restic)}:{Environment.GetEnvironmentVariable("PATH")}";
        File.WriteAllText(
            _stage.File("dr.yaml"),
            """
            clusters: [{name: lab}]
            store: {file: {directory: store}}
            copies: [{name: offsite, file: {directory: offsite}}]
            signing: {trusted: [keys/signing.pub.pem]}
            identities: [keys/identity.age]
            state: state
            """
        );
    }

    public ValueTask DisposeAsync() => _stage.DisposeAsync();

    [Theory]
    [InlineData("list")]
    [InlineData("show", "latest")]
    public async Task Every_value_that_the_release_printed_is_still_printed(params string[] command)
    {
        var printed = (await RestoreAsync([.. command, "--json"])).Json;

        var released = JsonNode.Parse(File.ReadAllText(Path.Combine(s_site, $"{command[0]}.json")))!.AsObject();
        released.Remove("store");
        Assert.Empty(JsonFields.Values(released).Except(JsonFields.Values(printed)));
    }

    [Theory]
    [InlineData("offsite")]
    [InlineData("store", "--store", "offsite")]
    public async Task Each_store_alone_has_the_artifacts_the_volume_and_the_changes(string lost, params string[] store)
    {
        Directory.Delete(_stage.File(lost), recursive: true);
        var server = await mariaDb.GetAsync();
        var schema = server.UnusedSchema();
        _stage.Machines.HasHosts = false;
        _stage.Machines.Database = [.. DatabaseStage.Access(server, server.Root), $"schemas: {{cattle: {schema}}}"];
        _stage.Machines.Write();

        await RestoreAsync(["fetch", "latest", "--to", "fetched", .. store]);
        var file = await RestoreAsync(["get", "latest", "volumes:default/data-db-0/files/numbers", .. store]);
        var key = await RestoreAsync(["get", "latest", "etcd:/app/colour", "--at", Moment, .. store]);
        string[] run = ["run", "latest", "--cluster", "lab", "--inventory", _stage.Machines.Inventory, "--yes"];
        await RestoreAsync([.. run, "--only", "mysql", "--at", Moment, .. store]);

        await RunToolAsync("env", "-C", "fetched", "sha256sum", "--check", Path.Combine(s_site, "fetched.sha256"));
        Assert.Equal(await RunToolAsync("seq", "20000"), file.Output);
        Assert.Equal("moment", key.Output);
        Assert.Equal(
            "point7,moment7",
            await server.ScalarAsync("SELECT GROUP_CONCAT(name, zone ORDER BY id) FROM host", schema, Cancellation)
        );
    }

    [Fact]
    public async Task An_inventory_is_written_from_the_kubeadm_point()
    {
        var written = await RestoreAsync([
            "inventory",
            "latest",
            "--control-planes",
            "new=127.0.0.9",
            "--to",
            "new.yaml",
            "--json",
        ]);

        Assert.Equal("cp.lab:6443", (string?)written.Json["endpoint"]);
        Assert.Contains("node1: new", File.ReadAllText(_stage.File("new.yaml")), StringComparison.Ordinal);
    }

    private async Task<ProgramResult> RestoreAsync(string[] arguments) =>
        (await _stage.Restore(arguments).RunAsync(Cancellation)).AssertExitCode(0);

    private async Task<string> RunToolAsync(string program, params string[] arguments) =>
        (await StockTools.RunAsync(program, arguments, folder: _stage.Folder, cancellationToken: Cancellation))
            .Succeeded()
            .Output;
}

using Dr.EndToEnd.Tests.Kit;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests.Packaging;

/// <summary>The .NET tool packages, installed into a folder outside the checkout.</summary>
[Slow]
public sealed class ToolPackageTests
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_installed_tools_back_up_a_cluster_and_restore_every_key()
    {
        await BuiltRelease.BuildAsync(Cancellation);
        await using var source = await SourceClusters.StartAsync(Cancellation);
        await using var stage = Stage.Create(source.Endpoints);
        var (service, restore) = (await InstallAsync(stage, "dr-service"), await InstallAsync(stage, "dr-restore"));

        var backup = await (stage.Service("backup", Stage.Cluster, "--json") with { Program = service }).RunAsync(
            Cancellation
        );
        backup.AssertExitCode(0);
        var keys = await new Keyspace(source.Endpoints).KeysAsync(Cancellation);
        await SourceClusters.LoseAsync(source, Cancellation);
        (await (stage.RunOf() with { Program = restore }).RunAsync(Cancellation)).AssertExitCode(0);

        await RestoredProof.HoldsAsync(new Keyspace(stage.Machines.Endpoints), keys, Cancellation);
        var version = await (stage.Service("--version") with { Program = service }).RunAsync(Cancellation);
        var shown = await (stage.Restore("show", "latest", "--json") with { Program = restore }).RunAsync(Cancellation);
        Assert.Equal(version.Output.Split('+')[0], (string?)shown.Json["manifest"]!["createdBy"]!["version"]);
    }

    private static async Task<string> InstallAsync(Stage stage, string name)
    {
        string[] install =
        [
            "tool",
            "install",
            name,
            "--prerelease",
            "--source",
            BuiltRelease.Folder,
            "--tool-path",
            "tools",
        ];
        (
            await StockTools.RunAsync("dotnet", install, folder: stage.Folder, cancellationToken: Cancellation)
        ).Succeeded();
        return stage.File($"tools/{name}");
    }
}

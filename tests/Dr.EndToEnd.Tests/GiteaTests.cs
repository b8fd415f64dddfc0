using Dr.EndToEnd.Tests.Kit;
using Dr.Testing;

namespace Dr.EndToEnd.Tests;

/// <summary>An application whose files and database are on two nodes, and change together. Dr has no setting for it.</summary>
[Slow]
[Collection(KubeadmLane.Name)]
public sealed class GiteaTests : IAsyncDisposable
{
    private const int Backups = 10;

    // The writer aims at two operations per second, but shares the CPUs with the cluster and Dr.
    private const double MinWritesPerSecond = 1;

    private readonly KubeadmSite _site = new() { HasApiServer = true };

    private LabGitea Gitea => new(_site);

    [Fact]
    public async Task Each_of_ten_backups_under_writes_restores_the_state_of_its_reported_moment()
    {
        await _site.CreateAsync("1");
        await Gitea.InstallAsync();
        await SucceedAsync(
            $"dr-service init --discover --kubeconfig admin.conf --name prod --store-directory {_site.File("backups")} --to dr.yaml --yes"
        );
        List<string> points = [];
        var rate = await Gitea.WriteDuringAsync(async () =>
        {
            while (points.Count < Backups)
            {
                points.Add($"{(await SucceedAsync("dr-service backup prod --json")).Json["id"]}");
            }
        });
        TestContext.Current.TestOutputHelper?.WriteLine($"The writer reached {rate} operations per second");
        var proof = await _site.RunAsync("dr-service prove prod");
        var status = await _site.RunAsync("dr-service status");

        foreach (var point in points)
        {
            var moment = await MomentOfAsync(point);
            await Gitea.StopAsync();
            await SucceedAsync(
                $"dr-restore restore namespace/{LabGitea.Name} --from {point} --overwrite --wait 0 --kubeconfig admin.conf --yes"
            );
            await Gitea.AssertHasStateOfAsync(moment);
        }

        proof.AssertExitCode(0);
        status.AssertExitCode(0);
        Assert.True(rate >= MinWritesPerSecond, $"the writer reached only {rate} operations per second");
    }

    public async ValueTask DisposeAsync()
    {
        await Gitea.PrintLogsAsync();
        await _site.DisposeAsync();
    }

    /// <summary>Asserts that the point reports one moment for both claims, and returns it.</summary>
    private async Task<DateTimeOffset> MomentOfAsync(string point)
    {
        var manifest = (await SucceedAsync($"dr-restore show {point} --json")).Json["manifest"]!;
        var snapshots = manifest["sources"]!["volumes"]!["snapshots"]!
            .AsArray()
            .ToDictionary(snapshot => $"{snapshot!["name"]}", snapshot => snapshot!);
        var files = snapshots["gitea/gitea"];
        var database = snapshots["gitea/postgres"];
        Assert.NotEqual($"{files["node"]}", $"{database["node"]}");
        Assert.Matches("^(converged|unchanged)$", $"{files["consistency"]}");
        Assert.Equal("database", $"{database["consistency"]}");

        var moment = (DateTimeOffset)files["capturedAt"]!;
        Assert.Equal(moment, (DateTimeOffset?)files["moment"]);
        Assert.Equal(moment, (DateTimeOffset?)database["capturedAt"]);
        Assert.Equal(moment, (DateTimeOffset?)database["moment"]);
        return moment;
    }

    private async Task<ProgramResult> SucceedAsync(string line) => (await _site.RunAsync(line)).AssertExitCode(0);
}

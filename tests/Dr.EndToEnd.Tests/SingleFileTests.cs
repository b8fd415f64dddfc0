using Dr.EndToEnd.Tests.Kit;
using Dr.EndToEnd.Tests.Kit.Runbooks;
using Dr.Infrastructure.Hosts;
using Dr.Testing;
using Dr.Testing.Runbooks;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests;

/// <summary>After a disaster, there may be only one bare machine and one file.</summary>
[Collection(Lanes.Machines)]
[Slow]
public sealed class SingleFileTests(SharedLab labs, SharedPoint point)
{
    private const string Folder = "/root/alone";

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_rescue_card_restores_a_cluster_with_one_file_from_a_machine_without_dotnet()
    {
        var lost = await point.GetAsync();
        await using var stage = lost.Stage.Copy();
        await LastNight.ProveAsync(stage, Cancellation);
        await using var machines = await RealMachines.OfAsync(await labs.GetAsync(), Cancellation);
        var host = machines.Lab.Host("node5");
        (await StockTools.RunAsync(Script, [], cancellationToken: Cancellation)).Succeeded();
        using var sparse = new SparseMachine(machines.Lab, "node2");
        try
        {
            await SendAsync(host, stage, machines);
            await ShellAsync(
                host,
                "! command -v dotnet || exit 1; dr-restore --version; dr-restore fetch latest --to point"
            );
            var message = "";
            foreach (var step in RunbookPage.Read(Path.Combine(Workstation.Pages, "rescue-card.md")).Steps)
            {
                message += await ShellAsync(host, step.Script);
            }

            Assert.Contains(lost.Point, message, StringComparison.Ordinal);
            Assert.Contains("as recorded", message, StringComparison.Ordinal);
            Assert.Contains("restored and verified", message, StringComparison.Ordinal);
            await RestoredProof.HoldsAsync(machines.Keyspace, lost.Keys, Cancellation);
            // the tools that one machine lacks are reported, and did not prevent its restore
            var report = await ShellAsync(host, "cat state/runs/*/report.json");
            Assert.Contains("from node2: neither bash nor nc is there", report, StringComparison.Ordinal);

            (await stage.Restore("fetch", "latest", "--to", "here").RunAsync(Cancellation)).AssertExitCode(0);
            Assert.Equal(
                await ShaAsync(stage.File("here/etcd/snapshot.db")),
                (await ShellAsync(host, "sha256sum <point/etcd/snapshot.db")).Split(' ')[0]
            );
        }
        finally
        {
            var clean = HostCommand.Shell($"rm -rf {Folder} /root/.net /root/.ssh/dr-*");
            await host.RunAsync(clean, CancellationToken.None);
        }
    }

    private static string Script => Path.Combine(Lab.Root, "eng", "single-file.sh");

    private static async Task SendAsync(IHost host, Stage stage, RealMachines machines)
    {
        var key = machines.Lab.IdentityFile;
        File.Copy(key, stage.File("id"));
        var inventory = await File.ReadAllTextAsync(machines.Inventory, Cancellation);
        await File.WriteAllTextAsync(
            stage.File("inventory.yaml"),
            inventory.Replace(key, $"{Folder}/id", StringComparison.Ordinal),
            Cancellation
        );
        await using (var program = File.OpenRead(Path.Combine(Lab.Root, "artifacts", "single-file", "dr-restore")))
        {
            await host.PutAsync($"{Folder}/dr-restore", program, Cancellation);
        }

        string[] pack = ["-C", stage.Folder, "-c", "dr.yaml", "inventory.yaml", "id", "keys", "store"];
        var tar = (await StockTools.RunAsync("tar", pack, cancellationToken: Cancellation)).Succeeded();
        await host.PutAsync($"{Folder}/all.tar", new MemoryStream(tar.OutputBytes), Cancellation);
        await ShellAsync(host, "chmod 755 dr-restore; tar -xf all.tar");
    }

    /// <summary>Runs a script on that machine, in the folder with the single file.</summary>
    private static async Task<string> ShellAsync(IHost host, string script)
    {
        var command = HostCommand.Shell($"exec 2>&1; set -e; cd {Folder}; PATH={Folder}:$PATH\n{script}");
        var result = await host.RunAsync(command with { Timeout = TimeSpan.FromMinutes(5) }, Cancellation);
        Assert.True(result.Succeeded, $"{script}\n{result.Output}");
        return result.Output;
    }

    private static async Task<string> ShaAsync(string file) =>
        (await StockTools.RunAsync("sha256sum", [file], cancellationToken: Cancellation)).Succeeded().Output.Split(' ')[
            0
        ];
}

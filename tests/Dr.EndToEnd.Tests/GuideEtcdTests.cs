using Dr.EndToEnd.Tests.Kit;
using Dr.EndToEnd.Tests.Kit.Runbooks;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests;

/// <summary>The guides for an etcd that runs as systemd units, on five machines.</summary>
[Collection(Lanes.Machines)]
[Slow]
public sealed class GuideEtcdTests(SharedLab labs)
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_cluster_is_rebuilt_rolled_back_and_repaired_and_a_restore_is_resumed_and_undone()
    {
        await using var machines = await RealMachines.OfAsync(await labs.GetAsync(), Cancellation);
        await using var members = LabCluster.Prepare(machines);
        await using var site = new SiteEtcd(machines);
        var keyspace = members.Keyspace;
        await site.InstallAsync(keyspace);
        await keyspace.PutAsync("/before", Cancellation);
        await using var stage = Stage.Create(members.Urls);
        using var shell = OpenShell(stage, machines.Lab, members);
        var reader = new GuideReader(shell);
        await reader.RunAsync("dr-service backup");
        await LastNight.ProveAsync(stage, Cancellation);
        var captured = await keyspace.KeysAsync(Cancellation);
        reader.Examples["10.0.1.11,10.0.1.12,10.0.1.13"] = string.Join(',', Lab.Nodes.Select(Lab.Address));
        (reader.Examples["POINT"], reader.Examples["CLUSTER"]) = (
            await reader.RunAsync("ls store/*/points"),
            Stage.Cluster
        );
        var guide = reader.Open("restore-etcd");

        await Task.WhenAll(Lab.Nodes.Select(site.LoseMachineAsync));
        await guide.RunUntilAsync("--only etcd");
        await RestoredProof.HoldsAsync(keyspace, captured, Cancellation);

        await keyspace.PutAsync("/mistake", Cancellation);
        await guide.RunUntilAsync("--from-survivors");
        await RestoredProof.HoldsAsync(keyspace, captured, Cancellation);

        await keyspace.PutAsync("/later", Cancellation);
        var later = await keyspace.KeysAsync(Cancellation);
        await Task.WhenAll(Lab.Nodes.Skip(2).Select(site.LoseDiskAsync));
        await guide.RunUntilAsync("--only keys");
        await RestoredProof.HoldsAsync(keyspace, later, Cancellation);

        await site.LoseMachineAsync("node3");
        await machines.ShellAsync("node3", $"rm -r {LabCluster.Pki}", Cancellation);
        reader.Examples["10.0.0.17"] = Lab.Address("node3");
        await reader.RunAsync("mkdir member");
        await reader.WriteAsync("member/inventory.yaml", guide.Block("bundles:"));
        await guide.RunUntilAsync("mv DATADIR");
        await RestoredProof.HoldsAsync(keyspace, later, Cancellation);

        await ResumeAsync(reader, stage, machines);
        await RestoredProof.HoldsAsync(keyspace, captured, Cancellation);
        await UndoAsync(reader, guide);
        await SiteEtcd.AwaitHealthAsync(keyspace);
        await RestoredProof.HoldsAsync(keyspace, later, Cancellation);
    }

    private static PageShell OpenShell(Stage stage, Lab lab, LabCluster members)
    {
        stage.Configure(settings =>
            settings with
            {
                Etcd = [$"tls: {{{members.Client}}}", "ssh: {user: root}"],
                Keys =
                [
                    $"recipients: [{settings.Recipients[0]}]",
                    "expiry: 1h",
                    $"hosts: [{{name: node3, address: {Lab.Address("node3")}}}]",
                    $"bundles: {{etcd: {{host: node3, paths: [{LabCluster.Pki}]}}}}",
                ],
            }
        );
        // The generated inventory names these.
        File.Copy(members.Certificates.AuthorityFile, stage.File("etcd-ca.pem"));
        File.Copy(members.Certificates.CertificateFile, stage.File("etcd-client.pem"));
        File.Copy(members.Certificates.KeyFile, stage.File("etcd-client.key"));
        var workstation = new Workstation(stage);
        workstation.MoveInto(lab);
        return new PageShell(workstation.Folder, workstation.Environment);
    }

    // A rollback is killed. Its machine is then lost too, with its journal.
    private static async Task ResumeAsync(GuideReader reader, Stage stage, RealMachines machines)
    {
        var guide = reader.Open("resume-restore");
        await machines.HoldToolAsync("node1", Cancellation);
        await reader.RunAsync(
            "dr-restore run latest --inventory inventory.yaml --only etcd --in-place --yes >run.log 2>&1 &"
        );
        await machines.AwaitHeldToolAsync("node1", Cancellation);
        await reader.RunAsync("kill -KILL $!");
        await machines.LetToolGoAsync("node1", Cancellation);
        reader.Examples["RUN"] = Path.GetFileName(stage.NewestRun);

        await guide.RunUntilAsync("resume RUN");
        Directory.Delete(stage.NewestRun, recursive: true);
        await machines.LetTimePassAsync(Cancellation);
        await reader.Open("resume-restore").SkipUntil("resume RUN --inventory").RunNextAsync();
        await guide.RunNextAsync();

        // RecreatedSourceTests runs the commands between these.
        reader.Examples["10.0.0.11"] = Lab.Address("node1");
        await guide.SkipUntil("claim.json").RunRestAsync();
    }

    private static async Task UndoAsync(GuideReader reader, Guide guide)
    {
        await OnAllAsync("systemctl stop etcd");
        foreach (var directory in (string[])[SiteEtcd.Data, SiteEtcd.Wal])
        {
            reader.Examples["DATADIR"] = directory;
            await OnAllAsync(guide.Block("mv DATADIR"));
        }

        await OnAllAsync("systemctl enable etcd; systemctl start --no-block etcd");

        Task OnAllAsync(string script) =>
            reader.RunAsync(
                string.Join('\n', Lab.Nodes.Select(node => $"ssh root@{Lab.Address(node)} 'set -e; {script}'"))
            );
    }
}

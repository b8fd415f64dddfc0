using Dr.EndToEnd.Tests.Kit;
using Dr.Testing;
using Dr.Testing.CommandLine;
using Dr.Testing.Runbooks;

namespace Dr.EndToEnd.Tests.Journey;

/// <summary>What the user of the journey's site sees when ten common things go wrong.</summary>
[Slow]
[Collection(KubeadmLane.Name)]
public sealed class FailureScreenTests : IAsyncDisposable
{
    private const string Kit = "--kit rescue-kit.tar";
    private const string Backup = "as-dr-service dr-service backup production";

    private readonly JourneyLog _log = new();
    private readonly JourneySite _site;
    private readonly ApprovedScreens _screens = new("failures");

    public FailureScreenTests() => _site = new(_log);

    private KubeadmSite Cluster => _site.Cluster;

    [Fact]
    public async Task Each_failure_fits_on_one_screen_and_has_the_approved_words()
    {
        await _site.InstallAsync();
        await Cluster.ApplyAsync("docs.yaml");
        await new ProtectionStages(_site).ProtectAsync();

        await RefuseRequestsAsync();
        await RestoreInPartAsync();
        await InterruptRollbackAsync();
        await RebuildBesideOldClusterAsync();
        await FailProtectionAsync();

        _screens.AssertApproved();
    }

    public async ValueTask DisposeAsync()
    {
        await _site.DisposeAsync();
        _log.Dispose();
    }

    private async Task RefuseRequestsAsync()
    {
        await FailAsync("kit-missing", 1, "dr-restore rollback namespace/shop --from latest --yes");
        await FailAsync("moment-not-covered", 10, $"dr-restore rollback namespace/shop --at 3d {Kit} --yes");
    }

    private async Task RestoreInPartAsync()
    {
        await Cluster.KubectlAsync("-n", "blog", "patch", "secret/root", "-p", """{"stringData":{"TOKEN":"new"}}""");
        await FailAsync("application-exists", 3, $"dr-restore restore namespace/blog --from latest {Kit} --yes");

        await Cluster.KubectlAsync("-n", "docs", "delete", "deployment/web");
        await FailAsync(
            "image-missing",
            3,
            "dr-restore restore deployment/web -n docs --before-deletion --wait 30s --yes"
        );

        await Cluster.KubectlAsync("-n", "docs", "delete", "configmap", "pages", "settings");
        await Cluster.KubectlAsync("-n", "docs", "create", "quota", "small", "--hard=configmaps=1");
        await _site.AwaitCoveredAsync();
        await FailAsync("quota", 3, "dr-restore restore cm/pages cm/settings -n docs --before-deletion --yes");
    }

    private async Task InterruptRollbackAsync()
    {
        const string Rollback = $"dr-restore rollback namespace/blog --from latest {Kit} --yes";
        await _site.User.RunAsync(
            $"""
            {Rollback} --verbose >killed.log 2>&1 &
            until grep -q ' end objects/stop ' killed.log; do kill -0 $!; sleep 0.1; done
            kill -KILL $!
            """
        );

        var screen = await FailAsync("rollback-killed", 11, Rollback);

        await _site.User.RunAsync(screen.Split('`')[1]);
        await _site.Blog.AssertWholeAsync();
    }

    private async Task RebuildBesideOldClusterAsync()
    {
        await Cluster.LabAsync("up", "3");
        await _site.Machine.ReceiveAsync(
            $"cat {Cluster.Environment["XDG_RUNTIME_DIR"]}/known_hosts",
            "cat >.ssh/known_hosts"
        );
        await _site.User.RunAsync(
            $"""
            dr-restore inventory latest --control-planes {KubeadmSite.Addresses(3)} {Kit}
            sed -i 's/refill: \[\]/refill: [replicated]/' inventory.yaml
            """
        );

        await FailAsync("old-cluster-runs", 1, $"dr-restore run latest --inventory inventory.yaml {Kit} --yes");
    }

    private async Task FailProtectionAsync()
    {
        await _site.User.RunAsync("systemctl stop dr-service; mv /mnt/recovery-points /mnt/unmounted");
        await FailAsync("store-not-mounted", 1, Backup);

        await _site.User.RunAsync(
            """
            mv /mnt/unmounted /mnt/recovery-points
            cd /mnt/recovery-points/production/points/$(dr-restore show latest --id)
            printf damage | dd of=etcd/snapshot.db.zst.age bs=1 seek=9000 conv=notrunc
            """
        );
        await FailAsync("point-damaged", 4, "as-dr-service dr-service prove production");

        await Cluster.TryAsync("ssh", "2", "systemctl stop ssh.socket ssh");
        await FailAsync("node-down", 3, Backup);
    }

    private async Task<string> FailAsync(string name, int exitCode, string command)
    {
        var (code, output) = await _site.User.TypeAsync(new RunbookStep(0, "", "", command, [], exitCode));

        Assert.True(code == exitCode, $"{command} ended with {code}, not with {exitCode}\n{output}");
        _screens.Compare(name, $"$ {command}\n{output}");
        return output;
    }
}

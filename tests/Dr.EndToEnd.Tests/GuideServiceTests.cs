using System.Text.RegularExpressions;
using Dr.EndToEnd.Tests.Kit;
using Dr.EndToEnd.Tests.Kit.Runbooks;
using Dr.Testing;

namespace Dr.EndToEnd.Tests;

/// <summary>One installation of the Debian package is configured by hand, source by source, and then used as the guides say.</summary>
[Slow]
[Collection(KubeadmLane.Name)]
public sealed class GuideServiceTests : IAsyncDisposable
{
    private const string Node = ManualInstallation.Node;
    private const string Own = ManualInstallation.Own;
    private const string Hosts = "mariadb -NBe 'SELECT COUNT(*) FROM cattle.host'";

    private readonly KubeadmSite _site = new();
    private readonly PackagedMachine _machine;
    private readonly LabRelease _release;

    public GuideServiceTests() => (_machine, _release) = (new PackagedMachine(_site, 7), new LabRelease(_site));

    private GuideReader Reader => _machine.Reader;

    [Fact]
    public async Task The_guides_work_in_the_order_of_the_manual()
    {
        await _site.CreateAsync("1");
        using var driver = _site.StartDriver();
        await _release.InstallAsync();
        await _release.InPodAsync("mkdir /data/uploads; echo logo >/data/uploads/logo.png");
        await _site.KubectlAsync(
            "-n",
            "shop",
            "create",
            "deployment",
            "web",
            "--image=lab.invalid/busybox:1",
            "--replicas=0"
        );
        await new ManualInstallation(_site, _machine).FollowGuidesAsync();

        await FollowChangesAsync();
        await MonitorAsync();
        await BrowseAsync();
        await RollBackAsync();
        await RestoreNamespaceAsync();
        await RestoreDatabaseAsync();
        await RestoreVolumesAsync();
    }

    public ValueTask DisposeAsync() => _site.DisposeAsync();

    private async Task FollowChangesAsync()
    {
        var guide = Reader.Open("continuous-protection");
        await Reader.RunAsync($"mariadb -e \"GRANT REPLICATION SLAVE ON *.* TO dr@'{Own}'\"");
        await _machine.ConfigureAsync(guide.Block("continuous:"));
        await guide.RunUntilAsync("dr-restore history");
        await MomentAsync();
    }

    private async Task MonitorAsync()
    {
        Reader.Examples["dr-service tools"] = "as-dr-service dr-service tools";
        Reader.Examples["dr-service prove"] = "as-dr-service dr-service prove";
        Reader.Examples["dr-restore drill"] = "as-dr-service dr-restore drill --to /var/lib/dr";
        // GuideEtcdTests runs the drill on machines.
        await Reader.Open("test-restores").RunUntilAsync("--inventory");
        await Reader.RunAsync("dr-service kit --to /media/safe/rescue-kit.tar");
        await Reader.Open("status").RunRestAsync();
        await Reader.Open("troubleshooting").RunRestAsync();

        var retention = Reader.Open("retention");
        Reader.Examples["20261122T020000Z-7f3a9c"] = await Reader.RunAsync(
            "ls /mnt/recovery-points/production/points | tail -n 1"
        );
        await retention.RunRestAsync();

        var page = Reader.Open("web-interface");
        await page.RunRestAsync();
        await _machine.ConfigureAsync(page.Block("tokenFile"));
        await _machine.AddToUnitAsync(page.Block("LoadCredential"));

        await SendAlertAsync();
    }

    // The user has only the chat and the dead man's switch.
    private async Task SendAlertAsync()
    {
        var guide = Reader.Open("alerts");
        await Reader.RunAsync(
            """
            echo 'timeout 1 cat >>/root/received; printf "HTTP/1.1 200 OK\r\nContent-Length: 0\r\nConnection: close\r\n\r\n"' >answer
            systemd-run --unit=receiver systemd-socket-activate --listen 127.0.0.1:9099 --accept --inetd /bin/sh /root/answer
            for name in chat heartbeat; do echo http://127.0.0.1:9099/$name | install -m 600 /dev/stdin /etc/dr/keys/$name.url; done
            """
        );
        var lines = guide.Block("channels:").Split('\n');
        await _machine.ConfigureAsync(string.Join('\n', [.. lines[..3], .. lines[6..8], lines[^1]]));
        await _machine.AddToUnitAsync(guide.Block("LoadCredential"));
        await guide.RunRestAsync();
        await Reader.RunAsync("grep 'POST /chat' received");
    }

    private async Task BrowseAsync()
    {
        var revision = await _site.KubectlAsync(
            "create",
            "configmap",
            "settings",
            "-o",
            "jsonpath={.metadata.resourceVersion}"
        );
        await MomentAsync();
        Reader.Examples["2026-12-24"] = Reader.Examples["20261122T020000Z-7f3a9c"][..8].Insert(6, "-").Insert(4, "-");
        (Reader.Examples["/app/settings"], Reader.Examples["48211"]) = (
            "/registry/configmaps/default/settings",
            revision
        );

        Reader.Examples["orders"] = "pgbench_tellers";

        await Reader.Open("browse").RunRestAsync();

        Assert.Equal("logo\nlogo", await Reader.RunAsync("cat logo.png uploads/logo.png"));
        await Reader.RunAsync(
            "grep '^COPY public.pgbench_tellers' pgbench_tellers.sql && grep 'kind: Deployment' web.yaml"
        );
        Assert.Equal(
            await Reader.RunAsync(Hosts),
            await Reader.RunAsync(Hosts.Replace("cattle", "scratch", StringComparison.Ordinal))
        );
    }

    private async Task RollBackAsync()
    {
        const string State = "psql -XAtc 'SHOW max_connections' -c 'SELECT count(*) FROM pgbench_tellers' | xargs";
        var guide = Reader.Open("roll-back");
        var before = await _release.InPodAsync(State);
        var backup = await Reader.Open("back-up-application").RunNextAsync("--namespace shop");
        Reader.Examples["2026-12-24T14:30:05.120Z"] = Regex.Match(backup, @"--at (\S+)").Groups[1].Value;
        await _release.AssertUpgradesAsync(60);
        await _release.InPodAsync("psql -c 'DELETE FROM pgbench_tellers'");
        await MomentAsync();

        await guide.RunNextAsync("dr-restore history");
        await guide.RunNextAsync("--dry-run");
        var report = await guide.RunNextAsync("--at");
        Assert.Equal(before, await _release.InPodAsync(State));

        Reader.Examples["run-20261224T144210Z-926598"] = Regex.Match(report, @"--from (run-\S+)").Groups[1].Value;
        await guide.RunRestAsync();
        Assert.Equal("60 0", await _release.InPodAsync(State));
    }

    private async Task RestoreNamespaceAsync()
    {
        var guide = Reader.Open("restore-namespace");
        await _site.KubectlAsync("delete", "namespace", "shop");
        await guide.RunUntilAsync("--patch");
        await _release.AssertUpgradesAsync(50);

        Reader.Examples["\"10 minutes ago\""] = await MomentAsync();
        await _site.KubectlAsync("-n", "shop", "set", "image", "deployment/web", "*=wrong");
        await MomentAsync();
        await guide.RunRestAsync();

        Assert.DoesNotContain(
            "wrong",
            await _site.KubectlAsync("-n", "shop", "get", "deployment", "-o", "wide"),
            StringComparison.Ordinal
        );
        await _release.AssertHasRowsAsync("shop-clone");
        await _site.KubectlAsync("delete", "namespace", "shop-clone");
    }

    private async Task RestoreDatabaseAsync()
    {
        var guide = Reader.Open("restore-mysql");
        // The backup's account may only read.
        await Reader.RunAsync($"mariadb -e \"GRANT ALL ON *.* TO dr@'{Own}'\"");
        var hosts = await Reader.RunAsync(Hosts);
        var moment = await MomentAsync();
        await Reader.RunAsync("mariadb cattle -e 'SET foreign_key_checks = 0; DELETE FROM host'");
        await MomentAsync();
        await Reader.RunAsync($"dr-restore restore mysql:cattle.host --at {moment} --overwrite --yes");
        Assert.Equal(hosts, await Reader.RunAsync(Hosts));

        await Reader.RunAsync(
            "mariadb-dump --databases cattle >cattle.sql; as-dr-service dr-service backup; as-dr-service dr-service prove"
        );
        Reader.Examples["2026-12-24T14:32:00Z"] = await MomentAsync();
        await Reader.RunAsync("systemctl stop dr-service");
        Reader.Examples["10.0.0.21, user: root, passwordFile: secret/mysql"] =
            $"{Own}, user: dr, passwordFile: /etc/dr/keys/mysql.password, overwrite: replace";
        await Reader.WriteAsync("inventory.yaml", guide.Block("cluster: production"));

        await Reader.Open("continuous-protection").SkipUntil("dr-restore history").RunRestAsync();
        await Reader.RunAsync("mariadb -e 'DROP DATABASE cattle'");
        await guide.RunRestAsync();

        Assert.Equal(hosts, await Reader.RunAsync(Hosts));
    }

    private async Task RestoreVolumesAsync()
    {
        var guide = Reader.Open("restore-volumes");
        Reader.Examples["worker-4, kind: ssh, address: 10.0.0.24"] = $"node1, kind: ssh, address: {Node}";
        (Reader.Examples["nodes: {worker-2: worker-4}"], Reader.Examples["longhorn"]) = ("", "replicated");
        var inventory = guide.Block("hosts:");
        await Reader.WriteAsync("inventory.yaml", inventory);
        await _release.InPodAsync("psql -c 'DROP TABLE pgbench_accounts'");
        await guide.RunUntilAsync("--refill");
        await _release.AssertHasRowsAsync();

        await Reader.RunAsync(
            "kubectl -n shop scale statefulset/db --replicas=0; kubectl -n shop wait --for=delete pod/db-0"
        );
        await guide.RunUntilAsync("--only objects,volumes");
        await Reader.RunAsync("kubectl -n shop scale statefulset/db --replicas=1");
        await _release.AssertHasRowsAsync();

        await _site.LabAsync("wipe", "1");
        await _site.CreateAsync("1");
        await _site.LabAsync("load-image", "postgres", "1");
        await _release.CreateStorageClassAsync();
        await _machine.PrepareAsync();
        await Reader.RunAsync($"scp {Node}:/etc/kubernetes/admin.conf .");
        await Reader.WriteAsync("inventory.yaml", $"{inventory}\nobjects: {{kubeconfig: admin.conf, volumes: fill}}");
        await guide.RunRestAsync();
        await _release.AssertHasRowsAsync();
    }

    /// <summary>The present, once the changes of both sources up to it are stored.</summary>
    private async Task<string> MomentAsync()
    {
        var now = await Reader.RunAsync("sleep 1; date -u +%FT%TZ; sleep 1");
        await _site.EventuallyAsync(
            "ssh",
            "7",
            $"[ $(dr-restore list | awk '$3 == \"to\" && $4 > \"{now}\"' | wc -l) = 2 ]"
        );
        return now;
    }
}

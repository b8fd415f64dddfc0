using System.Text.Json.Nodes;
using Dr.EndToEnd.Tests.Kit;
using Dr.EndToEnd.Tests.Kit.Runbooks;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests;

/// <summary>A new user has the Debian package, and follows the README or the first guide.</summary>
[Slow]
[Collection(KubeadmLane.Name)]
public sealed class PackagedRecoveryTests : IAsyncDisposable
{
    private const int UnchangedSize = 8 << 20;

    private readonly KubeadmSite _site = new();

    [Fact]
    public async Task The_readme_protects_a_release_undoes_its_uninstall_and_rebuilds_its_cluster()
    {
        await _site.CreateAsync("1", "--encrypt");
        using var driver = _site.StartDriver();
        var release = new LabRelease(_site);
        await release.InstallAsync();
        await release.InPodAsync(
            "psql -c 'CREATE TABLE orders AS SELECT 4711 AS id'; mkdir /data/uploads; echo paid >/data/uploads/invoice"
        );
        await _site.LabAsync("ssh", "1", $"head -c {UnchangedSize} /dev/urandom >/srv/data/unchanged");
        var volume = await _site.VolumeAsync(1);
        var machine = new PackagedMachine(_site, 7);
        var readme = await ProtectAsync(machine);

        await RollBackAndLookAsync(machine.Reader, readme, release);
        await release.UninstallAsync();
        machine.Reader.Examples["--before-deletion"] = "--before-deletion --kit /etc/dr/rescue-kit.tar";
        await readme.RunUntilAsync("dr-restore inventory");
        await release.AssertUpgradesAsync(60);

        // The log of a restored database has a gap until its next backup ends.
        await _site.EventuallyAsync(
            "ssh",
            "7",
            "dr-restore get latest volumes:shop --table orders --at $(date -u +%FT%TZ)"
        );
        await _site.KubectlAsync("create", "configmap", "later");
        await machine.Reader.RunAsync("sleep 20; systemctl stop dr-service");
        var second = await RebuildAsync();
        var rescue = second.Reader;

        Assert.Equal(volume, await _site.VolumeAsync(2));
        await _site.AssertWorkloadAnswersAsync();
        await _site.KubectlAsync("get", "configmap", "later");
        await release.AssertUpgradesAsync(70);

        // This needs etcd and kube-apiserver, which only the store has.
        await _site.KubectlAsync("delete", "secret", "--all");
        await rescue.RunAsync(
            "scp 10.78.0.12:/etc/kubernetes/admin.conf .; dr-restore restore secrets -n default --from latest --kubeconfig admin.conf --yes"
        );
        Assert.NotEmpty(await _site.KubectlAsync("get", "secrets", "-o", "name"));

        await ProtectAgainAsync(second);
    }

    [Fact]
    public async Task Getting_started_works_as_typed()
    {
        await _site.CreateAsync("1", "--no-endpoint");
        var machine = new PackagedMachine(_site, 7);
        await machine.PrepareAsync();
        await machine.Reader.RunAsync(
            "apt-get install -y ./dr-linux-x64.deb; scp 10.78.0.11:/etc/kubernetes/admin.conf ."
        );
        var (guide, volume) = (machine.Reader.Open("getting-started"), await _site.VolumeAsync(1));
        await guide.RunUntilAsync("dr-restore list");

        await _site.LabAsync("wipe", "1");
        await _site.LabAsync("up", "2", "3");
        await machine.PrepareAsync();
        (machine.Reader.Examples["10.0.1.11"], machine.Reader.Examples["10.0.1.21"]) = ("10.78.0.12", "10.78.0.13");
        await guide.RunRestAsync();

        Assert.Equal(volume, await _site.VolumeAsync(2));
    }

    public ValueTask DisposeAsync() => _site.DisposeAsync();

    private async Task<Guide> ProtectAsync(PackagedMachine machine)
    {
        var reader = machine.Reader;
        await machine.PrepareAsync();
        reader.Examples["10.0.0.11"] = "10.78.0.11";
        var readme = reader.Open("README");
        Assert.Contains("PostgreSQL 15", await readme.RunNextAsync(), StringComparison.Ordinal);
        // Each block has a shell of its own.
        await reader.RunAsync("install -D -m 600 admin.conf .kube/config");

        // If the first copy of the database takes over a minute, a point without it is proven first.
        await _site.EventuallyAsync("ssh", "7", "dr-restore status | grep '^shop .*PostgreSQL.* protected'");
        var status = JsonNode.Parse(await _site.EventuallyAsync("ssh", "7", "dr-restore status --json"))!["clusters"]![
            0
        ]!;
        await readme.RunNextAsync();

        Assert.Equal(
            ["etcd", "kubeadm", "objects", "volumes"],
            status["sources"]!
                .AsArray()
                .Where(source => (bool)source!["isComplete"]!)
                .Select(source => $"{source!["source"]}")
                .Order()
        );
        Assert.DoesNotContain(
            "not-covered",
            await reader.RunAsync(
                "grep -h -B 1 -A 1 '\"subject\": \"\\(etcd\\|objects\\|volumes\\)' /mnt/recovery-points/production/proofs/*/*.json || true"
            ),
            StringComparison.Ordinal
        );
        await reader.RunAsync("as-dr-service dr-service check && as-dr-service dr-service tools");
        Assert.Equal("600 root", await reader.RunAsync("stat -c '%a %U' /etc/dr/rescue-kit.tar"));
        Assert.Equal(
            "/etc/dr/keys/prover.age /etc/dr/rescue-kit.tar",
            await reader.RunAsync("grep -rl AGE-SECRET-KEY /etc/dr /var/lib/dr | sort | xargs")
        );
        return readme;
    }

    private async Task RollBackAndLookAsync(GuideReader reader, Guide readme, LabRelease release)
    {
        var moment = (await readme.RunNextAsync()).Split(" --at ")[1].Split(' ')[0];
        await TakePictureAsync();
        await release.AssertUpgradesAsync(50);
        await release.InPodAsync("psql -c 'DROP TABLE orders'; rm -rf /data/uploads");
        reader.Examples["2026-12-24T14:30:05.120Z"] = $"{moment} --kit /etc/dr/rescue-kit.tar";
        await readme.RunNextAsync();
        Assert.Equal(
            "100\n4711\npaid",
            await release.InPodAsync("psql -XAtc 'SHOW max_connections; TABLE orders' && cat /data/uploads/invoice")
        );

        await _site.EventuallyAsync("ssh", "7", "dr-restore ls latest volumes:shop/data/uploads --at now");
        reader.Examples["dr-restore sql"] = "echo 'TABLE orders' | dr-restore sql";
        Assert.Contains(" 4711", await readme.RunNextAsync(), StringComparison.Ordinal);
        Assert.Equal("4711\npaid", await reader.RunAsync("grep -x 4711 orders.sql; cat uploads/invoice"));
        Assert.DoesNotContain(
            "reception only permitted",
            await reader.RunAsync("journalctl -u dr-service"),
            StringComparison.Ordinal
        );
    }

    /// <summary>With <c>DR_PAGE_PICTURE=1</c>, regenerates the screenshot in the README.</summary>
    private Task TakePictureAsync() =>
        Environment.GetEnvironmentVariable("DR_PAGE_PICTURE") != "1"
            ? Task.CompletedTask
            : _site.LabAsync(
                "exec",
                "sh",
                "-c",
                $"""
                ssh -f -L 8420:127.0.0.1:8420 10.78.0.17 sleep 30 >/dev/null 2>&1
                chromium --headless --no-sandbox --hide-scrollbars --user-data-dir={_site.File(
                    "browser"
                )} --window-size=1200,1130 \
                  --screenshot={Lab.Root}/docs/images/application.png http://127.0.0.1:8420/clusters/production/applications/shop
                """
            );

    /// <summary>Only the kit and the store are left, on a medium that keeps no modes.</summary>
    private async Task<PackagedMachine> RebuildAsync()
    {
        var safe = _site.File("safe.tar");
        await _site.LabAsync(
            "exec",
            "sh",
            "-c",
            $"ssh 10.78.0.17 tar -c --mode=a+rwX -C /etc/dr rescue-kit.tar -C /mnt recovery-points >{safe}"
        );
        await _site.LoseAsync(2, 3);
        Directory.Delete(_site.File("storage/replicated"), recursive: true);
        await _site.LabAsync("load-image", "postgres", "2", "3");
        var machine = new PackagedMachine(_site, 8);
        await machine.PrepareAsync();
        await machine.ReceiveAsync($"cat {safe}", "tar -xC /mnt && mv /mnt/rescue-kit.tar .");

        var reader = machine.Reader;
        (reader.Examples["10.0.1.11,10.0.1.12,10.0.1.13"], reader.Examples["10.0.1.21"]) = ("10.78.0.12", "10.78.0.13");
        var readme = reader.Open("README").SkipUntil("dr-restore inventory");
        await readme.RunNextAsync();
        await reader.RunAsync(@"sed -i 's/refill: \[\]/refill: [replicated]/' inventory.yaml");
        await readme.RunUntilAsync("init --kit");
        return machine;
    }

    private async Task ProtectAgainAsync(PackagedMachine machine)
    {
        const string Points = "/mnt/recovery-points/production/points";
        var reader = machine.Reader;
        var before = await reader.RunAsync($"ls {Points} | tail -n 1");
        reader.Examples["10.0.1.11"] = "10.78.0.12";

        await reader.Open("README").SkipUntil("init --kit").RunRestAsync();

        await _site.EventuallyAsync(
            "ssh",
            "8",
            $"""
            dr-restore status --json | tee status.json
            grep newestProven status.json | grep -v {before} && [ "$(grep '"code"' status.json | cut -d '"' -f 4 | sort -u)" = continuous.gap ]
            """
        );
        await _site.EventuallyAsync(
            "ssh",
            "8",
            $"! grep 'isPending.: *true' $(ls {Points}/*/manifest.json | tail -n 1)"
        );
        var old = await SnapshotsAsync(before);
        var now = await SnapshotsAsync(await reader.RunAsync($"ls {Points} | tail -n 1"));
        Assert.Equal(old.Keys.Order(), now.Keys.Order());
        Assert.All(
            now,
            snapshot => Assert.NotEqual($"{old[snapshot.Key]["snapshot"]}", $"{snapshot.Value["snapshot"]}")
        );
        Assert.InRange(
            (long)now.Values.Single(snapshot => $"{snapshot["path"]}" == "/srv/data")["addedBytes"]!,
            0,
            UnchangedSize / 10
        );
        Assert.Equal(
            "/etc/dr/keys/prover.age /etc/dr/rescue-kit.tar",
            await reader.RunAsync("grep -rl AGE-SECRET-KEY /etc/dr /var/lib/dr | sort | xargs")
        );

        await reader.RunAsync("systemctl stop dr-service; mv /etc/dr/rescue-kit.tar .; rm -r /etc/dr /var/lib/dr");
        await _site.KubectlAsync("delete", "secret", "--all");
        await reader.RunAsync($"dr-restore restore secrets -n default --from {before} --kubeconfig admin.conf --yes");
        Assert.NotEmpty(await _site.KubectlAsync("get", "secrets", "-o", "name"));
        await reader.RunAsync($"dr-restore verify {before} --depth opened && dr-restore verify latest --depth opened");

        async Task<Dictionary<string, JsonNode>> SnapshotsAsync(string point) =>
            JsonNode.Parse(await reader.RunAsync($"cat {Points}/{point}/manifest.json"))!["sources"]!["volumes"]![
                "snapshots"
            ]!
                .AsArray()
                .ToDictionary(snapshot => $"{snapshot!["name"]}", snapshot => snapshot!);
    }
}

using System.Text.Json.Nodes;
using Dr.EndToEnd.Tests.Kit;
using Dr.EndToEnd.Tests.Packaging;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests;

/// <summary>From the Debian package to a proven point, and from the package, the kit and the store to a rebuilt cluster.</summary>
[Slow]
[Collection(KubeadmLane.Name)]
public sealed class PackagedRecoveryTests : IAsyncDisposable
{
    private const string Install = "apt-get install -y ./dr-linux-x64.deb";

    private readonly KubeadmSite _site = new();

    [Fact]
    public async Task Four_commands_protect_a_cluster_and_the_kit_rebuilds_it_from_an_empty_machine()
    {
        await BuiltRelease.BuildAsync(TestContext.Current.CancellationToken);
        await _site.CreateAsync("1", "--encrypt");
        var volume = await _site.VolumeAsync(1);
        await _site.LabAsync("up", "7");
        await PrepareAsync(7);

        await OnAsync(7, Install);
        await OnAsync(7, "scp 10.78.0.11:/etc/kubernetes/admin.conf .");
        await OnAsync(
            7,
            "dr-service init --discover --service --kubeconfig admin.conf --store-directory /srv/points --yes"
        );
        await OnAsync(7, "systemctl enable --now dr-service");

        var status = JsonNode.Parse(await _site.EventuallyAsync("ssh", "7", "dr-restore status --json"))!["clusters"]![
            0
        ]!;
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
            await OnAsync(
                7,
                "grep -h -B 1 -A 1 '\"subject\": \"\\(etcd\\|objects\\|volumes\\)' /srv/points/production/proofs/*/*.json || true"
            ),
            StringComparison.Ordinal
        );
        await OnAsync(7, "as-dr-service dr-service check && as-dr-service dr-service tools");
        Assert.Equal("600 root", await OnAsync(7, "stat -c '%a %U' /etc/dr/rescue-kit.tar"));
        Assert.Equal(
            "/etc/dr/keys/prover.age /etc/dr/rescue-kit.tar",
            await OnAsync(7, "grep -rl AGE-SECRET-KEY /etc/dr /var/lib/dr | sort | xargs")
        );
        await OnAsync(7, "systemctl stop dr-service");

        // The medium keeps no modes.
        await _site.LabAsync(
            "exec",
            "sh",
            "-c",
            $"ssh 10.78.0.17 tar -c --mode=a+rwX -C /etc/dr rescue-kit.tar -C /srv points >{_site.File("safe.tar")}"
        );
        await _site.LoseAsync(2, 8);
        await PrepareAsync(8);
        await _site.LabAsync("exec", "sh", "-c", $"ssh 10.78.0.18 tar -xC /media <{_site.File("safe.tar")}");

        const string Rescue = "--kit /media/rescue-kit.tar --store-directory /media/points";
        await OnAsync(8, Install);
        await OnAsync(8, $"dr-restore inventory latest {Rescue} --control-planes 10.78.0.12 --to inventory.yaml");
        await OnAsync(8, $"dr-restore run latest {Rescue} --inventory inventory.yaml --yes");

        Assert.Equal(volume, await _site.VolumeAsync(2));
        await _site.AssertWorkloadAnswersAsync();

        // This needs etcd and kube-apiserver, which only the store has.
        await _site.KubectlAsync("delete", "secret", "--all");
        await OnAsync(8, "scp 10.78.0.12:/etc/kubernetes/admin.conf .; echo 10.78.0.12 cp.lab >>/etc/hosts");
        await OnAsync(8, $"dr-restore restore secrets -n default --from latest {Rescue} --kubeconfig admin.conf --yes");
        Assert.NotEmpty(await _site.KubectlAsync("get", "secrets", "-o", "name"));
    }

    [Fact]
    public async Task Getting_started_works_as_typed()
    {
        await BuiltRelease.BuildAsync(TestContext.Current.CancellationToken);
        await _site.CreateAsync("1", "--no-endpoint");
        await _site.LabAsync("up", "7");
        await PrepareAsync(7);
        await OnAsync(7, $"{Install}; scp 10.78.0.11:/etc/kubernetes/admin.conf .");
        var page = await File.ReadAllTextAsync(
            Path.Combine(Lab.Root, "docs/getting-started.md"),
            TestContext.Current.CancellationToken
        );

        var volume = await _site.VolumeAsync(1);

        Assert.Contains("production: protected", await RunAsync("Take a first backup"), StringComparison.Ordinal);
        await _site.LabAsync("wipe", "1");
        await _site.LabAsync("up", "2", "3");
        await PrepareAsync(7);
        Assert.Contains("restored and verified", await RunAsync("Restore it"), StringComparison.Ordinal);

        Assert.Equal(volume, await _site.VolumeAsync(2));

        // The lab has other addresses, and no terminal to answer a question.
        Task<string> RunAsync(string heading) =>
            OnAsync(
                7,
                "set -e\n"
                    + page.Split($"## {heading}")[1]
                        .Split("```")[1]
                        .Split('\n', 2)[1]
                        .Replace("--discover", "--discover --yes", StringComparison.Ordinal)
                        .Replace("run latest-proven", "run latest-proven --yes", StringComparison.Ordinal)
                        .Replace("10.0.1.11", "10.78.0.12", StringComparison.Ordinal)
                        .Replace("10.0.1.21", "10.78.0.13", StringComparison.Ordinal)
            );
    }

    public ValueTask DisposeAsync() => _site.DisposeAsync();

    /// <summary>Gives a machine the package, and SSH access to the others.</summary>
    private Task<string> PrepareAsync(int machine) =>
        _site.LabAsync(
            "exec",
            "sh",
            "-ec",
            $"""
            put() {"{"} ssh {KubeadmSite.Addresses(machine)} "umask 077; cat >$1" <"$2"; {"}"}
            put dr-linux-x64.deb {BuiltRelease.Deb}; put .ssh/id_ed25519 {_site.Environment[
                "XDG_RUNTIME_DIR"
            ]}/id; put .ssh/known_hosts {_site.Environment["XDG_RUNTIME_DIR"]}/known_hosts
            """
        );

    private Task<string> OnAsync(int machine, string line) => _site.LabAsync("ssh", $"{machine}", line);
}

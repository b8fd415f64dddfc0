using Dr.EndToEnd.Tests.Kit;
using Dr.Infrastructure.Hosts;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests.Packaging;

/// <summary>The Debian package on a lab machine without .NET, from installation to purge.</summary>
[Collection(Lanes.Machines)]
[Slow]
public sealed class DebianPackageTests(SharedLab labs)
{
    // Reinstalling runs the same maintainer scripts as an upgrade.
    private const string Upgrade = "apt-get install -y --reinstall ./dr-linux-x64.deb";

    private const string Remember = """
        find /etc/dr /mnt/recovery-points/production/points -type f -exec sha256sum {} + >kept.sha256
        find /var/lib/dr -name schedule.db -printf '%p %i\n' | grep . >kept.state
        """;

    private const string AllIsKept = """
        sha256sum --check --quiet kept.sha256
        find /var/lib/dr -name schedule.db -printf '%p %i\n' | diff kept.state -
        """;

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_package_backs_up_and_proves_under_systemd_and_an_upgrade_or_purge_loses_nothing()
    {
        await BuiltRelease.BuildAsync(Cancellation);
        var lab = await labs.GetAsync();
        await using var machine = new BareMachine(lab);
        await machine.PrepareAsync(BuiltRelease.Deb, Cancellation);
        var host = lab.Host("node5");
        try
        {
            await InstallAsync(host);
            await ConfigureAsync(machine);
            await AssertServiceProvesAsync(host);
            await AssertRootIsRemindedOfPrefixAsync(host);
            await AssertStatusNamesStoppedServiceAsync(host);
            await AssertUpgradeKeepsAllAsync(host);
            await AssertPurgeKeepsAllAsync(host);
        }
        finally
        {
            await host.RunAsync(HostCommand.Shell("dpkg --purge dr"), CancellationToken.None);
        }
    }

    private static async Task InstallAsync(IHost host)
    {
        await RunAsync(host, "mv dr-linux-x64.tar.gz dr-linux-x64.deb; apt-get install -y ./dr-linux-x64.deb");

        Assert.Equal("", await RunAsync(host, "command -v dotnet || true"));
        Assert.Equal("disabled", await RunAsync(host, "systemctl is-enabled dr-service || true"));
        Assert.Contains(@"\-\-from\-survivors", await RunAsync(host, "zcat /usr/share/man/man1/dr-restore.1.gz"));
        Assert.Equal(
            "backup",
            await RunAsync(
                host,
                """
                bash -c '. /usr/share/bash-completion/completions/dr-service
                  COMP_LINE="dr-service bac" COMP_POINT=14 COMP_WORDS=(dr-service bac) COMP_CWORD=1; _dr_service; echo "${COMPREPLY[@]}"'
                """
            )
        );
    }

    /// <summary>Follows install-by-hand.md, but leaves the first backup to the service.</summary>
    private static Task ConfigureAsync(BareMachine machine) =>
        machine.Reader.Open("install-by-hand").RunUntilAsync("dr-service backup");

    private static async Task AssertServiceProvesAsync(IHost host)
    {
        await RunAsync(host, "systemctl enable --now dr-service");

        await Waiting.UntilAsync(
            "the service has made a point and proven it",
            Waiting.WaitTimeout,
            async _ => (await RunAsync(host, "as-dr-service dr-restore list --json")).Contains("\"proven\""),
            Cancellation
        );
        Assert.Equal(
            "dr /usr/lib/dr/dr-service",
            await RunAsync(host, "ps -o user=,exe= -p $(systemctl show -P MainPID dr-service) | xargs")
        );
    }

    private static async Task AssertRootIsRemindedOfPrefixAsync(IHost host)
    {
        const string Reminder = "this ran as root";
        Assert.DoesNotContain(Reminder, await RunAsync(host, "dr-service prune --dry-run 2>&1"));

        // A read-only store fails for both accounts.
        await RunAsync(host, "mount --bind -o ro /mnt/recovery-points /mnt/recovery-points");
        try
        {
            Assert.Contains(Reminder, await RunAsync(host, "! dr-service backup 2>&1"));
            Assert.Contains(Reminder, await RunAsync(host, "! dr-service check 2>&1"));
            Assert.DoesNotContain(Reminder, await RunAsync(host, "! as-dr-service dr-service backup 2>&1"));
        }
        finally
        {
            await RunAsync(host, "umount /mnt/recovery-points");
        }
    }

    private static async Task AssertStatusNamesStoppedServiceAsync(IHost host)
    {
        const string Status = "dr-restore status 2>&1 || true";
        const string Warning = "dr-service is not running";
        Assert.DoesNotContain(Warning, await RunAsync(host, Status));

        Assert.Contains(Warning, await RunAsync(host, $"systemctl stop dr-service; {Status}"));

        // Without the unit, another scheduler may take the backups.
        Assert.DoesNotContain(Warning, await RunAsync(host, $"systemctl disable dr-service; {Status}"));
        await RunAsync(host, "systemctl enable --now dr-service");
    }

    private static async Task AssertUpgradeKeepsAllAsync(IHost host)
    {
        const string Start = "systemctl show -P InvocationID dr-service";
        var before = await RunAsync(host, $"{Remember}\n{Start}");

        await RunAsync(host, $"{Upgrade}\n{AllIsKept}\nsystemctl is-active dr-service");

        Assert.NotEqual(before, await RunAsync(host, Start));
        await RunAsync(host, $"systemctl stop dr-service; {Upgrade}");
        Assert.Equal("inactive", await RunAsync(host, "systemctl is-active dr-service || true"));
    }

    private static async Task AssertPurgeKeepsAllAsync(IHost host)
    {
        await RunAsync(host, $"systemctl start dr-service; apt-get purge -y dr\n{AllIsKept}\nid dr");

        Assert.Equal("", await RunAsync(host, "pgrep -u dr || true"));
        Assert.Equal("", await RunAsync(host, "find /usr /etc/systemd -name 'dr-service*'"));
    }

    private static async Task<string> RunAsync(IHost host, string script)
    {
        var command = HostCommand.Shell($"set -e; cd /root/install\n{script}") with { Timeout = Waiting.WaitTimeout };
        var result = await host.RunAsync(command, Cancellation);
        Assert.True(result.ExitCode == 0, $"{script}\n{result}");
        return result.Output.Trim();
    }
}

using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.Tests.Hosts;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.Infrastructure.Tests.Servers;

/// <summary>The lab behaves as documented, and labs of killed test processes are cleaned up.</summary>
[Collection(LabCollection.Name)]
[Slow]
public sealed class LabTests(LabFixture fixture)
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Injecting_a_fault_twice_is_idempotent_and_one_heal_removes_it()
    {
        var before = await RulesAsync();
        await BreakAsync();
        var once = await RulesAsync();
        await BreakAsync();
        var twice = await RulesAsync();
        await fixture.Lab.DoAsync("heal", "node2", Cancellation);

        Assert.NotEqual(before, once);
        Assert.Equal(once, twice);
        Assert.Equal(before, await RulesAsync());
    }

    [Fact]
    public async Task Starting_a_running_machine_does_not_restart_it()
    {
        var before = fixture.Lab.FirstProcess("node2");

        await fixture.Lab.DoAsync(["up"], Cancellation);
        await fixture.Lab.DoAsync("power-on", "node2", Cancellation);

        Assert.Equal(before, fixture.Lab.FirstProcess("node2"));
    }

    [Theory]
    [InlineData("cut")]
    [InlineData("heal")]
    [InlineData("slow")]
    [InlineData("slow-cpu")]
    public async Task A_command_for_a_powered_off_machine_reports_that_it_is_off(string verb)
    {
        var reported = await Lab.CommandAsync("dr-lab-of-nobody", [verb, "node1"], Cancellation);

        Assert.Equal(1, reported.ExitCode);
        Assert.StartsWith("error: node1 is off\nhint: ", reported.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Lab_commands_are_idempotent_status_shows_faults_and_down_leaves_nothing()
    {
        var name = $"dr-lab-{Environment.ProcessId}b";
        var folder = Lab.Own(name);

        await TwiceAsync("up");
        await TwiceAsync("cut", "node1");
        await TwiceAsync("slow", "node2");
        await TwiceAsync("power-off", "node3");
        var status = await TwiceAsync("status");
        var traces = Traces();
        await TwiceAsync("down");

        Assert.Equal(
            ["up, its link is cut", "up, its link is bad", "off", "up", "up", "up", "off"],
            status
                .Split('\n', StringSplitOptions.RemoveEmptyEntries)
                .Select(line => line["node1  10.77.0.11   ".Length..])
        );
        Assert.Equal((true, true, true, true), traces);
        Assert.Equal((false, false, false, false), Traces());

        async Task<string> TwiceAsync(params string[] words)
        {
            (await Lab.CommandAsync(name, words, Cancellation)).Succeeded();
            return (await Lab.CommandAsync(name, words, Cancellation)).Succeeded().Output;
        }

        (bool Disks, bool Network, bool Mounts, bool Groups) Traces() =>
            (
                Directory.Exists(folder),
                File.Exists($"/run/netns/{name}"),
                File.ReadAllText("/proc/mounts").Contains(name, StringComparison.Ordinal),
                Directory
                    .GetDirectories("/sys/fs/cgroup")
                    .Append("/sys/fs/cgroup")
                    .Any(tree => Directory.GetDirectories(tree, $"{name}-*").Length > 0)
            );
    }

    [Fact]
    public async Task Only_the_lab_of_a_killed_test_process_is_swept()
    {
        var left = Directory.CreateDirectory($"{Lab.Labs}/dr-lab-of-a-dead-process").FullName;
        var own = Directory.CreateDirectory($"{Lab.Labs}/dr-lab-of-a-person").FullName;
        // why: no process has such a high PID
        await File.WriteAllTextAsync(Path.Combine(left, Lab.OwnerFile), "4194305-1", Cancellation);

        await Lab.SweepAsync(Cancellation);
        var stays = Directory.Exists(own);
        Directory.Delete(own);

        Assert.Equal((false, true), (Directory.Exists(left), stays));
        var node = fixture.Lab.Host("node1");
        Assert.True((await node.RunAsync(HostCommand.Shell("true"), Cancellation)).Succeeded);
    }

    private async Task BreakAsync()
    {
        await fixture.Lab.DoAsync(["block", "node2", "2380"], Cancellation);
        await fixture.Lab.DoAsync(["slow", "node2", "loss 10%"], Cancellation);
    }

    /// <summary>The rules that block packets to node2.</summary>
    private async Task<string> RulesAsync()
    {
        string[] command =
        [
            $"--net=/proc/{fixture.Lab.FirstProcess("node2")}/ns/net",
            "sh",
            "-c",
            "iptables -S INPUT; iptables -t mangle -S INPUT",
        ];
        return (await StockTools.RunAsync("nsenter", command, cancellationToken: Cancellation)).Succeeded().Output;
    }
}

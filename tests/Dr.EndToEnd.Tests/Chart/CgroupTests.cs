using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests.Chart;

/// <summary>The lab's nodes have the cgroup version of this machine, so version 2 is tested without a cluster.</summary>
public sealed class CgroupTests
{
    [Fact]
    public async Task A_command_leaves_the_cgroup_of_its_pod_on_version_2()
    {
        string[] arguments =
        [
            "--pid",
            "--fork",
            "--mount-proc",
            "--cgroup",
            Path.Combine(Lab.Root, "tests/Dr.EndToEnd.Tests/Chart/enter-on-version-2.sh"),
            Path.Combine(Lab.Root, "deploy/container/node-access/enter"),
            $"dr-test-{Environment.ProcessId}",
        ];

        var result = await StockTools.RunAsync(
            "unshare",
            arguments,
            cancellationToken: TestContext.Current.CancellationToken
        );

        Assert.Equal("node1 0::/", result.Succeeded().Output.Trim());
    }
}

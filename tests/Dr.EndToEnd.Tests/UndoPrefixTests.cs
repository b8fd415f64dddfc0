using Dr.EndToEnd.Tests.Kit;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests;

[Collection(Lanes.Objects)]
[Slow]
public sealed class UndoPrefixTests : ShopCluster
{
    private protected override ApiServerOptions Options => new() { ExtraFlags = ["--etcd-prefix=/other"] };

    [Fact]
    public async Task With_another_prefix_a_deletion_is_undone_from_the_export()
    {
        using var service = await Objects.FollowAsync(Cancellation);
        await KubectlAsync("-n shop delete configmap settings");

        var report = (await RunAsync("restore cm/settings -n shop --before-deletion --yes --json"))
            .AssertExitCode(3)
            .Json;

        Assert.Equal("older", $"{Assert.Single(report["rows"]!.AsArray())!["state"]}");
        Assert.Equal("obsolete= settings=red", await SettingsAsync("shop"));
    }
}

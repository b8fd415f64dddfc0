using Dr.Service;
using Dr.Testing.Servers;

namespace Dr.Sources.Volumes.Tests;

public sealed class SelectorTests(SharedApiServer servers)
{
    [Fact]
    public async Task A_claim_may_have_its_namespace_and_an_empty_or_unmatched_condition_is_named()
    {
        using var fixture = await VolumeFixture.StartAsync(servers);
        await fixture.AddAsync("cache");
        fixture.Configure($"exclude: [{{claim: {fixture.Space}/cache}}, {{claim: typo}}]");

        var check = await fixture.Programs.RunAsync(ServiceProgram.RunAsync, "check", "--json");
        Assert.Contains("0 to copy", check.Out, StringComparison.Ordinal);
        Assert.Equal(
            "volumes.hook-unused clusters[0].volumes.exclude[1]",
            Assert.Single(VolumeFixture.Codes(check.Json), code => code.Contains("unused", StringComparison.Ordinal))
        );

        fixture.Programs.Reconfigure(
            "{claim: typo}",
            "{namespace: shop, claim: }, {namespace: shop, claim: other/cache}"
        );
        var error = (await fixture.RunAsync(2, "dr-service check")).Error;
        Assert.Contains("exclude[1].claim' is empty", error, StringComparison.Ordinal);
        Assert.Contains("exclude[2].claim' must be", error, StringComparison.Ordinal);
    }
}

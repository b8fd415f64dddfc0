using System.Text.Json.Nodes;
using Dr.Infrastructure.KubernetesApi;

namespace Dr.Sources.Kubernetes.Tests;

public sealed class ApiCapabilitiesTests
{
    [Theory]
    [InlineData("v1.8.15", false, false, false)]
    [InlineData("v1.12.10-rancher1", true, false, false)]
    [InlineData("v1.13.0", true, true, false)]
    [InlineData("v1.16.3+k3s1", true, true, false)]
    [InlineData("v1.20.2", true, true, false)]
    [InlineData("v1.26.0", true, true, true)]
    [InlineData("v1.33.1-gke.1234", true, true, true)]
    public void Capabilities_follow_from_the_server_version(string text, bool pages, bool dryRun, bool aggregated)
    {
        var found = Parse(text);

        Assert.True(found.IsSupported);
        Assert.Equal((pages, dryRun, aggregated), (found.ListPages, found.DryRun, found.AggregatedDiscovery));
        Assert.Equal(text, found.Text);
    }

    [Fact]
    public void Server_side_apply_exists_from_1_16_and_needs_port_protocols_before_1_22()
    {
        Assert.False(Parse("v1.15.9").ServerSideApply);
        Assert.True(Parse("v1.16.0").ServerSideApply);
        Assert.True(Parse("v1.21.14").ApplyNeedsPortProtocols);
        Assert.False(Parse("v1.22.0").ApplyNeedsPortProtocols);
    }

    [Fact]
    public void Versions_before_1_8_are_not_supported() => Assert.False(Parse("v1.7.16").IsSupported);

    [Theory]
    [InlineData("")]
    [InlineData("latest")]
    [InlineData("vone.two")]
    public void An_invalid_version_is_an_error(string text) => Assert.Throws<FormatException>(() => Parse(text));

    private static ApiCapabilities Parse(string text) =>
        ApiCapabilities.Parse(
            new JsonObject
            {
                ["major"] = "1",
                ["minor"] = "20+",
                ["gitVersion"] = text,
            }
        );
}

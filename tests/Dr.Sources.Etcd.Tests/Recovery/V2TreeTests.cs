using System.Text;
using Dr.Sources.Etcd.Recovery;

namespace Dr.Sources.Etcd.Tests.Recovery;

/// <summary>Keys of the v2 store that expire.</summary>
public sealed class V2TreeTests
{
    private const string Subnet = "/coreos.com/network/subnets/10.42.5.0-24";

    [Theory]
    [InlineData("")]
    [InlineData(""","ttl":-7""")]
    public void Expired_keys_are_left_out_and_the_subnet_of_a_host_is_kept_for_a_day(string left)
    {
        var ended = $"\"expiration\":\"2026-12-22T22:22:35.386225642Z\"{left}";

        var tree = Tree(
            $$"""{"key":"/lock","value":"",{{ended}}}""",
            $$"""{"key":"/old","dir":true,{{ended}},"nodes":[{"key":"/old/key","value":""}]}""",
            $$"""{"key":"/older","value":""}""",
            $$"""{"key":"{{Subnet}}","value":"{}",{{ended}}}"""
        );

        Assert.Equal([new V2Node("/older", "", null), new V2Node(Subnet, "{}", 86_400)], tree.Nodes);
    }

    [Fact]
    public void An_expired_key_is_not_reported_as_missing()
    {
        var written = Tree("""{"key":"/lock","value":"","expiration":"2026-12-22T22:22:35Z","ttl":5}""");

        Assert.NotNull(written.After(TimeSpan.FromSeconds(4.9)).FirstMissingIn(Tree()));
        Assert.Null(written.After(TimeSpan.FromSeconds(5)).FirstMissingIn(Tree()));
    }

    private static V2Tree Tree(params string[] nodes) =>
        V2Tree.Parse(
            Encoding.UTF8.GetBytes($$$"""{"node":{"dir":true,"nodes":[{{{string.Join(',', nodes)}}}]}}"""),
            "the test"
        );
}

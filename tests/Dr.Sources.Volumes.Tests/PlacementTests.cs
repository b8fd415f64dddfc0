using System.Text.Json.Nodes;
using Dr.Sources.Volumes.Cluster;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Planning;

namespace Dr.Sources.Volumes.Tests;

/// <summary>The node a is tainted, b has the label disk=fast, c is plain, and d is cordoned.</summary>
public sealed class PlacementTests
{
    private const string Apart =
        """{"affinity": {"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [{}]}}}""";

    [Theory]
    [InlineData("c", "{}", "c")]
    [InlineData("a", "{}", "b")]
    [InlineData("d", "{}", "b")]
    [InlineData("a", """{"tolerations": [{"key": "own", "operator": "Exists"}]}""", "a")]
    [InlineData("c", """{"nodeSelector": {"disk": "fast"}}""", "b")]
    [InlineData("c", """{"nodeSelector": {"disk": "none"}}""", "c")]
    [InlineData(
        "b",
        """{"affinity": {"nodeAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": {"nodeSelectorTerms": [{"matchExpressions": [{"key": "disk", "operator": "DoesNotExist"}]}]}}}}""",
        "c"
    )]
    public void A_volume_goes_to_its_former_node_unless_its_pod_cannot_run_there(
        string former,
        string spec,
        string expected
    ) => Assert.Equal(expected, Place(Fill("one", former, Pod("web", spec, "one"))));

    [Fact]
    public void The_claims_of_one_pod_stay_together_and_other_pods_are_spread()
    {
        var pod = Pod("web", "{}", "one", "two");

        Assert.Equal(
            "b c b",
            Place(Fill("one", "lost", pod), Fill("other", "lost", Pod("api", "{}", "other")), Fill("two", "lost", pod))
        );
    }

    [Fact]
    public void Replicas_that_avoid_each_other_are_separated_even_if_their_nodes_have_one_successor() =>
        Assert.Equal(
            "c b",
            Place(Fill("one", "c", Pod("db-0", Apart, "one")), Fill("two", "c", Pod("db-1", Apart, "two")))
        );

    [Fact]
    public void Without_a_record_of_their_pods_the_claims_of_one_node_stay_together() =>
        Assert.Equal("b a b", Place(Fill("one", "lost", null), Fill("other", "a", null), Fill("two", "lost", null)));

    private static string Place(params VolumeFill[] fills)
    {
        var nodes = new[]
        {
            """{"metadata": {"name": "a"}, "spec": {"taints": [{"key": "own", "effect": "NoSchedule"}]}}""",
            """{"metadata": {"name": "b", "labels": {"disk": "fast"}}}""",
            """{"metadata": {"name": "c"}}""",
            """{"metadata": {"name": "d"}, "spec": {"unschedulable": true}}""",
        }.Select(node => JsonNode.Parse(node)!.AsObject());
        var cluster = new ClusterStorage([], nodes.ToDictionary(node => $"{node["metadata"]!["name"]}"), []);
        var chosen = new VolumePlacement(new(false, [], []) { Fills = fills }, new(), cluster, null).Choose();
        return string.Join(' ', fills.Select(fill => chosen[fill.Claim]));
    }

    private static VolumeFill Fill(string claim, string node, PodPlacement? pod) =>
        new(PlanningTests.Snapshot(claim, node) with { Placement = pod }, $"shop/{claim}", FillMode.NewClaim);

    private static PodPlacement Pod(string name, string spec, params string[] claims) =>
        NodeRules.PlacementOf(
            JsonNode
                .Parse(
                    $$"""{"metadata": {"name": "{{name}}", "ownerReferences": [{"name": "{{name.Split('-')[0]}}", "controller": true}]}, "spec": {{spec}} }"""
                )!
                .AsObject(),
            claims.Select(claim => $"shop/{claim}")
        );
}

using System.Text.Json.Nodes;
using Dr.LiveCluster.Workloads;

namespace Dr.Sources.Kubeadm.Tests;

/// <summary>The reasons that a rebuild and <c>restore</c> share.</summary>
public sealed class ReadinessTests
{
    [Theory]
    [InlineData("""{"reason":"Evicted","message":"secret"}""", "Evicted")]
    [InlineData(
        """{"containerStatuses":[{"name":"a","state":{"waiting":{"reason":"PostStartHookError","message":"secret"}}}]}""",
        "PostStartHookError: the container a cannot start"
    )]
    [InlineData(
        """{"containerStatuses":[{"name":"a","state":{"running":{}}},{"name":"b","state":{"terminated":{"exitCode":2,"reason":"Error","message":"secret"}}}]}""",
        "the container b ended with exit code 2"
    )]
    [InlineData(
        """{"initContainerStatuses":[{"name":"i","state":{"running":{}}}],"containerStatuses":[{"name":"a","state":{"waiting":{"reason":"PodInitializing"}}}]}""",
        "the init container i is still running"
    )]
    [InlineData(
        """{"initContainerStatuses":[{"name":"i","state":{"terminated":{"exitCode":0}}}],"containerStatuses":[{"name":"a","started":false,"state":{"running":{}}}]}""",
        "the container a is running, but has not passed its startup probe"
    )]
    public void A_pod_has_the_reason_of_its_worst_container_without_its_output(string status, string problem) =>
        Assert.Equal(problem, PodState.Of(new JsonObject { ["status"] = JsonNode.Parse(status) }).Problem);

    [Theory]
    [InlineData("", 2, 2, null)]
    [InlineData("", 1, 2, "1 of 2 pods have the current spec")]
    [InlineData("", 2, 1, "its controller counts 1 of 2 pods as ready")]
    [InlineData(""" "paused":true, """, 0, 2, null)]
    [InlineData(""" "updateStrategy":{"type":"OnDelete"}, """, 0, 2, null)]
    [InlineData(""" "updateStrategy":{"rollingUpdate":{"partition":1}}, """, 1, 2, null)]
    public void A_rollout_is_complete_when_the_controller_has_nothing_left_to_replace(
        string spec,
        int updated,
        int ready,
        string? problem
    )
    {
        var content = JsonNode.Parse(
            $$"""{"spec":{ {{spec}} "replicas":2},"status":{"replicas":2,"updatedReplicas":{{updated}} } }"""
        )!;

        Assert.Equal(problem, Rollouts.ProblemOf(new Workload("", 2, ready), content.AsObject()));
    }
}

using System.Text.Json.Nodes;
using Dr.Infrastructure.KubernetesApi;
using Dr.Sources.Kubernetes.Comparison;
using Dr.Sources.Kubernetes.Planning;

namespace Dr.Sources.Kubernetes.Tests.Model;

/// <summary>A restore into a running cluster makes no disruptive change that the user did not request.</summary>
public sealed class LivingClusterTests
{
    private static readonly ObjectsInventory s_byDefault = new();

    [Fact]
    public void Running_cron_jobs_and_replicas_are_not_stopped()
    {
        var changes = new ObjectChanges(s_byDefault with { Replicas = ReplicaMode.Hold });
        var nightly = Sample.Object(Sample.CronJobs, "nightly", """ "spec": {"suspend": false} """);
        var web = Sample.Object(Sample.Deployments, "web", """ "spec": {"replicas": 3} """);

        Assert.Equal(
            ObjectChange.None,
            changes.Apply(Sample.Name(Sample.CronJobs, "nightly"), nightly, isLiving: true)
        );
        Assert.Equal(ObjectChange.None, changes.Apply(Sample.Name(Sample.Deployments, "web"), web, isLiving: true));
        Assert.Equal("3", web["spec"]!["replicas"]!.ToString());
    }

    [Theory]
    [InlineData("resources.cattle.io", "restores", true)]
    [InlineData("tekton.dev", "pipelineruns", true)]
    [InlineData("example.com", "widgets", false)]
    public void Objects_whose_creation_triggers_work_are_not_recreated_by_default(
        string group,
        string plural,
        bool isOrder
    )
    {
        var name = Sample.Name(Sample.Type(group, "Any", plural), "x");

        Assert.Equal(isOrder, RestoreRules.Why(name, false, s_byDefault) == RestoreRules.Order);
        Assert.Null(RestoreRules.Why(name, false, s_byDefault with { Jobs = JobMode.All }));
    }

    [Theory]
    [InlineData("""{"metadata": {"name": "default"}}""", true)]
    [InlineData("""{"metadata": {"labels": {"kubernetes.io/metadata.name": "default"}}}""", true)]
    [InlineData("""{"metadata": {"annotations": {"team": "shop"}}}""", false)]
    [InlineData("""{"metadata": {}, "imagePullSecrets": [{"name": "new"}]}""", false)]
    public void A_modified_service_account_does_not_count_as_untouched(string found, bool isUntouched) =>
        Assert.Equal(
            isUntouched,
            RestoreRules.IsUntouched(Sample.Name(Sample.ServiceAccounts, "default"), JsonNode.Parse(found)!.AsObject())
        );

    [Fact]
    public void A_running_cluster_keeps_the_CA_bundles_of_its_webhooks_conversions_and_apis()
    {
        (ResourceType Type, string Members)[] cases =
        [
            (Sample.Hooks, """ "webhooks": [{"name": "a", "clientConfig": {"caBundle": "OLD"}}] """),
            (Sample.Definitions, """ "spec": {"conversion": {"webhook": {"clientConfig": {"caBundle": "OLD"}}}} """),
            (Sample.ApiServices, """ "spec": {"caBundle": "OLD"} """),
        ];

        foreach (var (type, members) in cases)
        {
            var captured = Sample.Object(type, "x", members);
            var living = Sample.Object(type, "x", members.Replace("OLD", "NEW", StringComparison.Ordinal));

            Assert.Empty(ObjectComparison.Between(type, captured, living));
            Authorities.Keep(type, living, captured);
            Sample.AssertEqual(living, captured);
        }
    }

    [Fact]
    public void The_CA_bundle_in_a_custom_resource_is_restored_as_captured()
    {
        var captured = Sample.Object(Sample.Widgets, "x", """ "spec": {"caBundle": "OLD"} """);
        var living = Sample.Object(Sample.Widgets, "x", """ "spec": {"caBundle": "NEW"} """);

        Assert.Single(ObjectComparison.Between(Sample.Widgets, captured, living));
        Authorities.Keep(Sample.Widgets, living, captured);
        Assert.Equal("OLD", captured["spec"]!["caBundle"]!.ToString());
    }

    [Fact]
    public void A_replaced_object_keeps_its_status_and_its_claim_binding()
    {
        var living = Sample.Object(
            Sample.Volumes,
            "disk",
            """ "spec": {"claimRef": {"namespace": "shop", "name": "data", "uid": "u-1"}}, "status": {"phase": "Bound"} """,
            """ "annotations": {"pv.kubernetes.io/bound-by-controller": "yes", "other": "x"} """
        );
        var captured = Sample.Object(
            Sample.Volumes,
            "disk",
            """ "spec": {"claimRef": {"namespace": "shop", "name": "data"}} """
        );

        ClusterSpecificFields.CarryOver(living, captured);

        Assert.Equal("u-1", captured["spec"]!["claimRef"]!["uid"]!.ToString());
        Assert.Equal("Bound", captured["status"]!["phase"]!.ToString());
        Assert.Equal(
            ["pv.kubernetes.io/bound-by-controller"],
            captured["metadata"]!["annotations"]!.AsObject().Select(entry => entry.Key)
        );
    }
}

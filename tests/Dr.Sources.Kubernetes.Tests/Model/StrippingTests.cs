using System.Text.Json.Nodes;
using Dr.Infrastructure.KubernetesApi;
using Dr.Sources.Kubernetes.Selection;

namespace Dr.Sources.Kubernetes.Tests.Model;

public sealed class StrippingTests
{
    [Fact]
    public void Server_written_fields_are_removed_and_everything_else_is_kept()
    {
        var served = Sample.Object(
            Sample.Deployments,
            "web",
            """
            "spec": {"replicas": 3, "template": {"metadata": {"creationTimestamp": null, "labels": {"a": "b"}}, "spec": {"status": 1}}},
            "status": {"replicas": 3}
            """,
            """
            "uid": "u", "resourceVersion": "1", "generation": 2, "creationTimestamp": "t", "selfLink": "/x", "managedFields": [],
            "deletionTimestamp": "t", "deletionGracePeriodSeconds": 30, "finalizers": ["a/b"], "generateName": "w-",
            "ownerReferences": [{"uid": "o"}],
            "annotations": {"deployment.kubernetes.io/revision": "4", "kubectl.kubernetes.io/last-applied-configuration": "{}"}
            """
        );

        AssertStripped(
            Sample.Object(
                Sample.Deployments,
                "web",
                """ "spec": {"replicas": 3, "template": {"metadata": {"labels": {"a": "b"}}, "spec": {"status": 1}}} """,
                """
                "finalizers": ["a/b"], "generateName": "w-",
                "annotations": {"kubectl.kubernetes.io/last-applied-configuration": "{}"}
                """
            ),
            Sample.Deployments,
            served
        );
    }

    [Fact]
    public void Annotations_left_empty_are_removed_too() =>
        AssertStripped(
            Sample.Object(Sample.Deployments, "web"),
            Sample.Deployments,
            Sample.Object(
                Sample.Deployments,
                "web",
                "",
                """ "annotations": {"deployment.kubernetes.io/revision": "4"} """
            )
        );

    [Fact]
    public void Stripping_is_idempotent()
    {
        var pod = Pod("kube-api-access-x7k2p", """ "projected": {} """);
        Stripping.Strip(Sample.Pods, pod);
        var once = pod.DeepClone();
        Stripping.Strip(Sample.Pods, pod);

        Sample.AssertEqual(once, pod);
    }

    [Fact]
    public void A_generated_job_selector_is_removed_and_a_manual_one_is_kept()
    {
        const string Selector = """
            "selector": {"matchLabels": {"controller-uid": "u"}},
            "template": {"metadata": {"creationTimestamp": null, "labels": {"controller-uid": "u", "job-name": "once"}}}
            """;
        var manual = Sample.Object(
            Sample.Jobs,
            "once",
            """ "spec": {"manualSelector": true, "selector": {"matchLabels": {"controller-uid": "u"}}} """
        );

        AssertStripped(
            Sample.Object(
                Sample.Jobs,
                "once",
                """ "spec": {"template": {"metadata": {"labels": {"job-name": "once"}}}} """
            ),
            Sample.Jobs,
            Sample.Object(
                Sample.Jobs,
                "once",
                $$""" "spec": { {{Selector}} } """,
                """ "labels": {"controller-uid": "u"} """
            )
        );
        AssertStripped(manual.DeepClone().AsObject(), Sample.Jobs, manual);
    }

    [Theory]
    [InlineData("kube-api-access-x7k2p", """ "projected": {"sources": []} """)]
    [InlineData("default-token-x7k2p", """ "secret": {"secretName": "default-token-x7k2p"} """)]
    public void The_token_that_admission_added_to_a_pod_is_removed_with_its_mounts(string volume, string source)
    {
        var pod = Pod(volume, source);
        Stripping.Strip(Sample.Pods, pod);

        Sample.AssertEqual(
            Sample.Json(
                """ "containers": [{"name": "c", "volumeMounts": [{"name": "data", "mountPath": "/data"}]}], "volumes": [{"name": "data", "emptyDir": {}}] """
            ),
            pod["spec"]
        );
    }

    [Theory]
    [InlineData("my-token-x7k2p", """ "secret": {"secretName": "other"} """)]
    [InlineData("kube-api-access-x7k2p", """ "emptyDir": {} """)]
    public void A_volume_that_only_resembles_a_token_volume_is_kept(string volume, string source)
    {
        var pod = Pod(volume, source);
        Stripping.Strip(Sample.Pods, pod);

        Assert.Equal(2, pod["spec"]!["volumes"]!.AsArray().Count);
    }

    [Fact]
    public void A_pod_loses_its_node_but_keeps_a_priority_without_a_class()
    {
        const string Rest = """ "containers": [], "hostNetwork": true """;

        AssertStripped(
            Sample.Object(Sample.Pods, "a", $$""" "spec": {"priorityClassName": "high", {{Rest}} } """),
            Sample.Pods,
            Sample.Object(
                Sample.Pods,
                "a",
                $$""" "spec": {"nodeName": "n", "priorityClassName": "high", "priority": 9, "ephemeralContainers": [{}], {{Rest}} } """
            )
        );
        AssertStripped(
            Sample.Object(Sample.Pods, "a", $$""" "spec": {"priority": 0, {{Rest}} } """),
            Sample.Pods,
            Sample.Object(Sample.Pods, "a", $$""" "spec": {"priority": 0, {{Rest}} } """)
        );
    }

    [Fact]
    public void Generated_service_account_tokens_are_removed_and_user_added_secrets_are_kept() =>
        AssertStripped(
            Sample.Object(
                Sample.ServiceAccounts,
                "web",
                """ "secrets": [{"name": "mine"}, {"name": "other-token-abcde"}] """
            ),
            Sample.ServiceAccounts,
            Sample.Object(
                Sample.ServiceAccounts,
                "web",
                """ "secrets": [{"name": "web-token-abcde"}, {"name": "mine"}, {"name": "other-token-abcde"}] """
            )
        );

    [Fact]
    public void A_volume_keeps_only_the_name_of_its_claim_and_loses_the_binding_fields()
    {
        AssertStripped(
            Sample.Object(
                Sample.Volumes,
                "pv",
                """ "spec": {"claimRef": {"name": "data", "namespace": "shop"}} """,
                """ "annotations": {"pv.kubernetes.io/provisioned-by": "x"} """
            ),
            Sample.Volumes,
            Sample.Object(
                Sample.Volumes,
                "pv",
                """ "spec": {"claimRef": {"name": "data", "namespace": "shop", "uid": "u", "resourceVersion": "1"}} """,
                """ "annotations": {"pv.kubernetes.io/provisioned-by": "x", "pv.kubernetes.io/bound-by-controller": "yes"} """
            )
        );
    }

    [Fact]
    public void The_templates_of_a_stateful_set_lose_their_status() =>
        AssertStripped(
            Sample.Object(
                Sample.StatefulSets,
                "db",
                """ "spec": {"volumeClaimTemplates": [{"metadata": {"name": "d"}}]} """
            ),
            Sample.StatefulSets,
            Sample.Object(
                Sample.StatefulSets,
                "db",
                """
                "spec": {"volumeClaimTemplates":
                    [{"metadata": {"name": "d", "creationTimestamp": null}, "status": {"phase": "Pending"}}]}
                """
            )
        );

    private static void AssertStripped(JsonObject expected, ResourceType type, JsonObject served)
    {
        Stripping.Strip(type, served);
        Sample.AssertEqual(expected, served);
    }

    private static JsonObject Pod(string volume, string source) =>
        Sample.Object(
            Sample.Pods,
            "a",
            $$"""
            "spec": {
                "containers": [{"name": "c", "volumeMounts": [
                    {"name": "data", "mountPath": "/data"},
                    {"name": "{{volume}}", "mountPath": "/var/run/secrets/kubernetes.io/serviceaccount"}]}],
                "volumes": [{"name": "data", "emptyDir": { } }, {"name": "{{volume}}", {{source}} }]}
            """
        );
}

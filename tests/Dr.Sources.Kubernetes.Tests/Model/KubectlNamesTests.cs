using System.Text.Json.Nodes;
using Dr.Infrastructure.KubernetesApi;
using Dr.Sources.Kubernetes.Comparison;

namespace Dr.Sources.Kubernetes.Tests.Model;

public sealed class KubectlNamesTests
{
    private static readonly ResourceType s_deployments = new("apps", "v1", "Deployment", "deployments", true);
    private static readonly ResourceType s_roles = new(
        "rbac.authorization.k8s.io",
        "v1",
        "ClusterRole",
        "clusterroles",
        false
    );
    private static readonly ResourceType s_baskets = new("shop.example", "v1", "Basket", "baskets", true);
    private static readonly ResourceType[] s_types =
    [
        s_deployments,
        s_roles,
        s_baskets with
        {
            ShortNames = ["bk"],
        },
        ApiTypes.Claims,
    ];

    private static readonly ObjectName[] s_objects =
    [
        new(ApiTypes.Namespaces, null, "shop"),
        new(s_deployments, "shop", "web"),
        new(s_deployments, "default", "web"),
        new(s_baskets, "shop", "full"),
        new(ApiTypes.Claims, "shop", "data"),
        new(ApiTypes.Secrets, "default", "login"),
        new(s_roles, null, "system:view"),
    ];

    [Theory]
    [InlineData("deploy/web", "shop", "1")]
    [InlineData("deployment.apps/web", "shop", "1")]
    [InlineData("deployments", "shop", "1")]
    [InlineData("deploy", null, "12")]
    [InlineData("deploy/web", null, "2")]
    [InlineData("objects:Deployment/shop/web", null, "1")]
    [InlineData("deployments.apps shop/web", "other", "1")]
    [InlineData("bk/full", "shop", "3")]
    [InlineData("kind=bk", null, "3")]
    [InlineData("volumes:shop/data", null, "4")]
    [InlineData("secret/login", null, "5")]
    [InlineData("clusterrole/system:view", "shop", "6")]
    [InlineData("ns/shop", null, "0134")]
    [InlineData("Namespace/shop", null, "0134")]
    [InlineData("objects:Namespace/shop", "other", "0134")]
    public void A_name_selects_what_it_selects_in_kubectl(string text, string? space, string expected)
    {
        var selection = new ObjectSelection(
            [],
            [KubectlNames.Expand(KubectlNames.Complete(text, space, "default", s_types), s_types)]
        );

        Assert.Equal(
            expected,
            string.Concat(s_objects.Index().Where(item => selection.Covers(item.Item, [])).Select(item => item.Index))
        );
    }

    [Fact]
    public void A_copy_refers_to_its_own_namespace_and_keeps_its_references_to_others()
    {
        var binding = JsonNode
            .Parse(
                """
                {"metadata": {"name": "read", "namespace": "shop", "annotations": {"meta.helm.sh/release-namespace": "shop"}},
                 "subjects": [{"name": "web", "namespace": "shop"}, {"name": "agent", "namespace": "other"}, {"name": "system:serviceaccounts:shop"}, {"name": "shop"}],
                 "selector": {"matchLabels": {"kubernetes.io/metadata.name": "shop", "app": "shop"}, "matchExpressions": [{"key": "kubernetes.io/metadata.name", "values": ["shop", "other"]}]}}
                """
            )!
            .AsObject();

        var name = new NamespaceMapping(new Dictionary<string, string> { ["shop"] = "copy" }).Apply(
            new(new("rbac.authorization.k8s.io", "v1", "RoleBinding", "rolebindings", true), "shop", "read"),
            binding
        );

        Assert.Equal("copy", name.Namespace);
        Assert.Equal(
            JsonNode
                .Parse(
                    """
                    {"metadata": {"name": "read", "namespace": "copy", "annotations": {"meta.helm.sh/release-namespace": "copy"}},
                     "subjects": [{"name": "web", "namespace": "copy"}, {"name": "agent", "namespace": "other"}, {"name": "system:serviceaccounts:copy"}, {"name": "shop"}],
                     "selector": {"matchLabels": {"kubernetes.io/metadata.name": "copy", "app": "shop"}, "matchExpressions": [{"key": "kubernetes.io/metadata.name", "values": ["copy", "other"]}]}}
                    """
                )!
                .ToJsonString(),
            binding.ToJsonString()
        );
    }
}

using System.Text.Json.Nodes;
using Dr.Infrastructure.KubernetesApi;
using Dr.Sources.Kubernetes.Comparison;
using Dr.Sources.Kubernetes.Model;

namespace Dr.Sources.Kubernetes.Tests;

public sealed class ReconcilersTests
{
    [Theory]
    [InlineData(
        """{"annotations": {"argocd.argoproj.io/tracking-id": "team_shop:/Service:shop/web"}}""",
        "argocd app set team/shop "
    )]
    [InlineData(
        """{"labels": {"app.kubernetes.io/instance": "shop"}, "managedFields": [{"manager": "argocd-controller"}]}""",
        "argocd app set shop "
    )]
    [InlineData(
        """{"labels": {"kustomize.toolkit.fluxcd.io/name": "shop", "kustomize.toolkit.fluxcd.io/namespace": "flux"}}""",
        "flux suspend kustomization shop -n flux"
    )]
    [InlineData("""{"managedFields": [{"manager": "helm-controller"}]}""", "flux suspend helmrelease NAME")]
    [InlineData(
        """{"ownerReferences": [{"apiVersion": "example.com/v1", "kind": "Database", "controller": true}]}""",
        "scale it to 0"
    )]
    public void A_controller_of_an_object_is_named_with_the_way_to_suspend_it(string metadata, string expected) =>
        Assert.Contains(expected, Assert.Single(Find(metadata).All).Suspend, StringComparison.Ordinal);

    [Theory]
    [InlineData("""{"labels": {"app.kubernetes.io/instance": "shop"}, "managedFields": [{"manager": "helm"}]}""")]
    [InlineData("""{"ownerReferences": [{"apiVersion": "apps/v1", "kind": "StatefulSet", "controller": true}]}""")]
    public void Helm_and_Kubernetes_need_not_be_suspended(string metadata) => Assert.Empty(Find(metadata).All);

    private static Reconcilers Find(string metadata)
    {
        var (found, content) = (new Reconcilers(), new JsonObject { ["metadata"] = JsonNode.Parse(metadata) });
        found.Note(new ObjectName(ApiTypes.Services, "shop", "web"), content, OwnerReference.Of(content));
        return found;
    }
}

using System.Text.Json.Nodes;
using Dr.Infrastructure.KubernetesApi;
using Dr.Modules.Restores;
using Dr.Sources.Kubernetes.Recovery;
using Dr.Sources.Kubernetes.Rollbacks;

namespace Dr.Sources.Kubernetes.Tests;

/// <summary>The claim <c>db</c> is rolled back with its workload, and the rest of the namespace stays.</summary>
public sealed class NewerNeighbourTests
{
    private static readonly ResourceType s_deployments = new("apps", "v1", "Deployment", "deployments", true);

    [Theory]
    [InlineData("old", "web:1", "")]
    [InlineData("new", "web:1", "secrets shop/login")]
    [InlineData("old", "web:2", "deployments.apps shop/web")]
    public void A_changed_password_and_a_newer_workload_are_rows(string password, string image, string rows)
    {
        var neighbours = Of([Secret("login", password), Secret("unused", "new"), Workload("web", image)]);

        Assert.Equal(rows, string.Join(' ', neighbours.Rows.Select(row => row.Name)));
        Assert.Empty(neighbours.Notices);
    }

    [Fact]
    public void Another_claim_is_named() =>
        Assert.EndsWith(
            ": uploads",
            Assert.Single(Of([Object(ApiTypes.Claims, "uploads", "{}")]).Notices).Message,
            StringComparison.Ordinal
        );

    private static NewerNeighbours Of(ServedObject[] others)
    {
        ServedObject[] own = [Workload("db", "postgres"), Object(ApiTypes.Claims, "db", "{}")];
        ServedObject[] stored = [Secret("login", "old"), Secret("unused", "old"), Workload("web", "web:1")];
        var members = own.ToDictionary(item => item.Key);
        var states = new ApplicationStates(members, members, [])
        {
            Resolved = new([]),
            Listed = [.. own, .. others],
            Outside = stored.ToDictionary(item => item.Key),
            AggregatedApis = [],
        };
        return new(new Rollback("shop") { Claim = "db" }, states);
    }

    private static ServedObject Secret(string name, string value) =>
        Object(ApiTypes.Secrets, name, $$"""{"data": {"password": "{{value}}"} }""");

    private static ServedObject Workload(string name, string image) =>
        Object(
            s_deployments,
            name,
            $$"""{"kind": "Deployment", "spec": {"template": {"spec": {"containers": [{"image": "{{image}}", "envFrom": [{"secretRef": {"name": "login"} }]}]} } } }"""
        );

    private static ServedObject Object(ResourceType type, string name, string content) =>
        new(new(type, "shop", name), JsonNode.Parse(content)!.AsObject());
}

using System.Text;
using System.Text.Json.Nodes;
using Dr.Errors;
using Dr.Infrastructure.KubernetesApi;
using Dr.Sources.Kubernetes.Planning;
using Dr.Testing.Servers;

namespace Dr.Sources.Kubernetes.Tests.Recovery;

/// <summary>Archives from other cluster versions, archives with owned objects, and damaged archives.</summary>
public sealed class OddArchiveTests(SharedApiServer shared) : IDisposable
{
    private readonly ObjectsFixture _fixture = new();

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Types_that_the_target_serves_under_another_name_are_converted_and_missing_types_are_reported()
    {
        var server = await shared.GetAsync();
        var old = new ResourceType("apps", "v1beta2", "Deployment", "deployments", true);
        var gone = new ResourceType("policy", "v0", "Wish", "wishes", true);
        const string Spec =
            """{"replicas": 0, "selector": {"matchLabels": {"a": "b"}}, "template": {"metadata": {"labels": {"a": "b"}}, "spec": {"containers": [{"name": "c", "image": "i"}]}}}""";
        await WriteAsync(
            Made.Space("odd-1"),
            Made.Object(old, "odd-1", "web", $"\"spec\": {Spec}"),
            Made.Object(gone, "odd-1", "wish")
        );

        var report = await _fixture.RunAsync(ObjectsFixture.Inventory(server));

        Assert.Equal((2, 1), (report.Objects!.Equal, report.Objects!.Missing));
        var missing = Assert.Single(report.Findings, finding => finding.Subject == "wishes.policy odd-1/wish");
        Assert.Equal("objects.type-missing", missing.Code);
        Assert.Contains(report.Findings, finding => finding.Code == "objects.type-converted");
        Assert.Equal(ErrorCode.Degraded, report.Outcome);
    }

    [Fact]
    public async Task An_object_whose_owner_is_missing_is_restored_without_the_owner()
    {
        var server = await shared.GetAsync();
        const string Owners =
            """ "ownerReferences": [{"apiVersion": "apps/v1", "kind": "Deployment", "name": "gone", "uid": "1"}] """;
        await WriteAsync(Made.Space("odd-2"), Made.Object(Made.Maps, "odd-2", "part", metadata: Owners));

        var report = await _fixture.RunAsync(ObjectsFixture.Inventory(server));

        var finding = Assert.Single(report.Findings, finding => finding.Code == "objects.owner-missing");
        Assert.Contains("Deployment gone", finding.Message, StringComparison.Ordinal);
        Assert.Equal(2, report.Objects!.Equal);
        Assert.Null(report.Outcome);
    }

    [Fact]
    public async Task An_insufficient_quota_in_the_target_is_reported_in_advance()
    {
        var server = await shared.GetAsync();
        await server.ApplyAsync(
            """
            {"apiVersion": "v1", "kind": "List", "items": [{"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": "odd-3"}},
              {"apiVersion": "v1", "kind": "ResourceQuota", "metadata": {"name": "few", "namespace": "odd-3"}, "spec": {"hard": {"services": "1"}}}]}
            """,
            Cancellation
        );
        const string Ports = """ "spec": {"clusterIP": "None", "ports": [{"port": 80, "protocol": "TCP"}]} """;
        await WriteAsync(
            Made.Space("odd-3"),
            Made.Object(Made.Services, "odd-3", "one", Ports),
            Made.Object(Made.Services, "odd-3", "two", Ports)
        );

        var report = await _fixture.RunAsync(ObjectsFixture.Inventory(server));

        var finding = Assert.Single(report.Findings, finding => finding.Code == "objects.quota");
        Assert.Contains("allows 1 services in odd-3, and 2 more", finding.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("changed", "is not the object that was captured")]
    [InlineData("torn", "cannot read the objects in objects.tar")]
    public async Task A_damaged_archive_is_refused_before_anything_is_written(string how, string expected)
    {
        var server = await shared.GetAsync();
        await WriteAsync(
            Made.Space("odd-4"),
            Made.Object(Made.Maps, "odd-4", "one", """ "data": {"k": "value"} """),
            Made.Object(Made.Maps, "odd-4", "two")
        );
        var bytes = await File.ReadAllBytesAsync(_fixture.Archive, Cancellation);
        if (how == "changed")
        {
            Replace(bytes, "k: value", "k: other");
        }

        await File.WriteAllBytesAsync(_fixture.Archive, how == "changed" ? bytes : bytes[..2048], Cancellation);

        var refused = await Assert.ThrowsAnyAsync<DrException>(() =>
            _fixture.RunAsync(ObjectsFixture.Inventory(server))
        );

        Assert.Contains(expected, refused.Message, StringComparison.Ordinal);
        Assert.NotEqual(0, (await server.KubectlAsync(["get", "namespace", "odd-4"], Cancellation)).ExitCode);
    }

    private static void Replace(byte[] bytes, string from, string to)
    {
        var at = bytes.AsSpan().IndexOf(Encoding.UTF8.GetBytes(from));
        Assert.True(at > 0);
        Encoding.UTF8.GetBytes(to).CopyTo(bytes, at);
    }

    private Task WriteAsync(params (ResourceType, JsonObject)[] objects) =>
        ExportedObjects.WriteAsync(objects, _fixture.Archive, Cancellation);

    public void Dispose() => _fixture.Dispose();
}

using System.Text.Json.Nodes;
using Dr.Findings;
using Dr.Infrastructure.KubernetesApi;
using Dr.Sources.Kubernetes.Planning;
using Dr.Testing.Servers;

namespace Dr.Sources.Kubernetes.Tests.Recovery;

/// <summary>Restores into a server without the beta versions, like every server since 1.22.</summary>
public sealed class NewerServerTests(SharedApiServer shared) : IDisposable
{
    private readonly ObjectsFixture _fixture = new();

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Beta_ingresses_and_definitions_are_restored_in_their_current_versions()
    {
        var server = await shared.GetAsync(KubernetesVersion.V134);
        await ExportedObjects.WriteAsync(
            [
                Made.Space("beta"),
                Made.Object(
                    new ResourceType("extensions", "v1beta1", "Ingress", "ingresses", true),
                    "beta",
                    "old",
                    """
                    "spec": {"backend": {"serviceName": "web", "servicePort": "http"},
                      "rules": [{"host": "a.example", "http": {"paths": [{"path": "/", "backend": {"serviceName": "web", "servicePort": 80}}]}}]}
                    """
                ),
                Definition("Legacy", "legacies", """ "preserveUnknownFields": true """),
                Definition(
                    "Parcel",
                    "parcels",
                    """
                    "preserveUnknownFields": false, "subresources": {"status": {}},
                    "additionalPrinterColumns": [{"name": "Size", "type": "string", "JSONPath": ".spec.size"}],
                    "validation": {"openAPIV3Schema": {"properties": {"spec": {"properties": {
                      "size": {"type": "string"}, "port": {"anyOf": [{"type": "string"}, {"type": "integer"}]}}}}}}
                    """
                ),
                Definition(
                    "Wish",
                    "wishes",
                    """ "preserveUnknownFields": false, "validation": {"openAPIV3Schema": {"properties": {"a": {"not": {"type": "string"}}}}} """
                ),
                Made.Object(
                    new ResourceType("beta.example", "v1", "Parcel", "parcels", true),
                    "beta",
                    "one",
                    """ "spec": {"size": "large", "port": "http"} """
                ),
            ],
            _fixture.Archive,
            Cancellation
        );

        var report = await _fixture.RunAsync(ObjectsFixture.Inventory(server));

        var critical = report.Findings.Where(finding => finding.Severity == Severity.Critical).ToList();
        Assert.True(critical.Count == 1, string.Join('\n', critical.Select(finding => finding.Message)));
        var refused = critical[0];
        Assert.EndsWith(" wishes.beta.example", refused.Subject, StringComparison.Ordinal);
        Assert.Equal((5, 0, 1), (report.Objects!.Equal, report.Objects!.Different, report.Objects!.Missing));
        Assert.Equal("web/http web/80", await AskAsync(server, "ingress/old", Backends));
        Assert.Equal(
            ".spec.size",
            await AskAsync(
                server,
                "crd/parcels.beta.example",
                "{.spec.versions[0].additionalPrinterColumns[0].jsonPath}"
            )
        );
        Assert.Equal("large", await AskAsync(server, "parcel/one", "{.spec.size}"));
    }

    public void Dispose() => _fixture.Dispose();

    private const string Backends =
        "{.spec.defaultBackend.service.name}/{.spec.defaultBackend.service.port.name} "
        + "{.spec.rules[0].http.paths[0].backend.service.name}/{.spec.rules[0].http.paths[0].backend.service.port.number}";

    private static (ResourceType, JsonObject) Definition(string kind, string plural, string members) =>
        Made.Object(
            Made.Definitions with
            {
                Version = "v1beta1",
            },
            null,
            $"{plural}.beta.example",
            $$"""
            "spec": {"group": "beta.example", "version": "v1", "scope": "Namespaced", {{members}},
              "names": {"plural": "{{plural}}", "singular": "{{kind.ToLowerInvariant()}}", "kind": "{{kind}}", "listKind": "{{kind}}List"},
              "conversion": {"strategy": "None"}, "versions": [{"name": "v1", "served": true, "storage": true}]}
            """
        );

    private static async Task<string> AskAsync(ApiServer server, string what, string path) =>
        (await server.KubectlAsync(["-n", "beta", "get", what, "-o", $"jsonpath={path}"], Cancellation))
            .Succeeded()
            .Output;
}

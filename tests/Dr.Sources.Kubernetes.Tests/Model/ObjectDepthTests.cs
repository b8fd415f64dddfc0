using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Dr.Infrastructure.KubernetesApi;
using Dr.Infrastructure.KubernetesApi.Yaml;
using Dr.Infrastructure.Redaction;
using Dr.Json;
using Dr.Sources.Kubernetes.Archive;
using Dr.Sources.Kubernetes.Comparison;
using Dr.Sources.Kubernetes.Leaks;
using Dr.Sources.Kubernetes.Model;
using Dr.Sources.Kubernetes.Trees;

namespace Dr.Sources.Kubernetes.Tests.Model;

/// <summary>An object nested to the maximum supported depth.</summary>
public sealed class ObjectDepthTests
{
    [Fact]
    public void An_object_of_maximum_depth_round_trips_through_the_archive()
    {
        var served = ServedJson.Read(Served(ObjectDepth.Most));
        var digest = CanonicalJson.DigestOf(served);
        var status = served["spec"]!.DeepClone().AsObject();
        var name = ObjectName.Of(Sample.Widgets, served);
        var entry = IndexEntry.Of(name, served);
        Assert.Empty(LeakScanner.Scan(name, served, LeakPolicy.Redact));

        var parts = new TreeSplit(new DeploymentRules([], [])).Split(name, served);
        var archived = ArchivedObject.Of(new TreePaths(ClusterName.Parse("north")), name, parts, entry, status);
        var file = Encoding.UTF8.GetString(Assert.Single(archived.Files).Content.Span);
        var back = ObjectYamlReader.TryRead(file)!.AsObject();
        var line = JsonSerializer.Deserialize<ObjectStatus>(archived.StatusLine.Span, DrJson.Line)!;

        Assert.Equal(digest, CanonicalJson.DigestOf(back));
        Assert.Empty(ObjectComparison.Between(Sample.Widgets, served, back));
        Sample.AssertEqual(status, line.Status);
    }

    [Fact]
    public void An_object_one_level_deeper_is_refused() =>
        Assert.ThrowsAny<JsonException>(() => ServedJson.Read(Served(ObjectDepth.Most + 1)));

    [Fact]
    public void A_password_at_the_deepest_level_of_the_last_applied_copy_is_found()
    {
        const string Variables = """[{"name":"DB_PASSWORD","value":"hunter2!"}]""";
        var served = Sample.Object(Sample.Widgets, "deep");
        served["metadata"]!["annotations"] = new JsonObject
        {
            [LeakScanner.LastApplied] = Nested(ObjectDepth.Most - 2, Variables),
        };

        var leak = Assert.Single(LeakScanner.Scan(Sample.Name(Sample.Widgets, "deep"), served, LeakPolicy.Redact));

        Assert.Equal((LeakKind.Password, LeakOutcome.AnnotationDropped), (leak.Kind, leak.Outcome));
    }

    private static byte[] Served(int levels) =>
        Encoding.UTF8.GetBytes(
            $$"""{"kind":"Widget","metadata":{"name":"deep","namespace":"shop"},"spec":{{Nested(levels - 1, "1")}} }"""
        );

    private static string Nested(int levels, string innermost) =>
        string.Concat(Enumerable.Repeat("{\"down\":", levels)) + innermost + new string('}', levels);
}

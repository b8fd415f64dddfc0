using System.Text.Json.Nodes;
using Dr.Manifests;
using Dr.Sources.Kubernetes.Leaks;
using Dr.Sources.Kubernetes.Model;
using Dr.Sources.Kubernetes.Secrets;
using Dr.Sources.Kubernetes.Selection;

namespace Dr.Sources.Kubernetes.Tests.Model;

public sealed class ObjectsFactsTests
{
    [Fact]
    public void Facts_read_back_as_they_were_written()
    {
        var facts = Sample.Facts;

        var read = SourceFacts.Read<ObjectsFacts>(Within(facts.ToJson()), ObjectsFacts.SourceName, "it")!;

        Assert.Equal(facts.ToJson().ToJsonString(), read.ToJson().ToJsonString());
        Assert.Equal(1, read.Types.Single().LeftOut["owned-pod"]);
    }

    [Fact]
    public void Contents_round_trip_when_the_namespace_of_a_secret_is_unknown()
    {
        var contents = new ObjectsContents(
            [new SecretNeed(null, "tls", ["tls.crt"], false, true, ["widgets.example.com a"])],
            [new LeakPlace("configmaps shop/a", "/data/x:2", "password", "9f86", LeakOutcome.Redacted)]
        );

        var read = SourceFacts.Read<ObjectsContents>(Within(contents.ToJson()), ObjectsFacts.SourceName, "it")!;

        Assert.Equal(contents.ToJson().ToJsonString(), read.ToJson().ToJsonString());
        Assert.Null(read.Secrets.Single().Namespace);
        Assert.Equal(LeakOutcome.Redacted, read.Leaks.Single().Outcome);
    }

    [Fact]
    public void Status_is_kept_only_for_custom_resources_and_finished_jobs()
    {
        var custom = new CustomTypes();
        custom.Note(Sample.Object(Sample.Definitions, Sample.Widgets.Name));
        var rules = new StatusRules(custom);
        var status = new JsonObject { ["phase"] = "Ready" };
        var finished = new JsonObject
        {
            ["conditions"] = new JsonArray(new JsonObject { ["type"] = "Complete", ["status"] = "True" }),
        };

        Assert.Equal("""{"phase":"Ready"}""", rules.Of(Sample.Widgets, With(status))?.ToJsonString());
        Assert.NotNull(rules.Of(Sample.Jobs, With(finished)));
        Assert.Null(rules.Of(Sample.Jobs, With(status)));
        Assert.Null(rules.Of(Sample.Deployments, With(status)));
        Assert.Null(rules.Of(Sample.Widgets, With([])));
    }

    private static JsonObject With(JsonObject status) => new() { ["status"] = status.DeepClone() };

    private static JsonObject Within(JsonObject facts) => new() { [ObjectsFacts.SourceName] = facts };
}

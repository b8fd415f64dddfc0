using Dr.EtcdObjects.Comparison;
using Dr.Findings;
using Dr.Sources.Kubernetes.Model;

namespace Dr.Sources.Kubernetes.Tests;

public sealed class RegistryComparisonTests
{
    private static readonly Dictionary<string, long> s_counts = new()
    {
        ["pods"] = 3,
        ["services/specs"] = 2,
        ["ingress"] = 1,
        ["example.com/widgets"] = 4,
        ["services"] = 9,
    };

    [Theory]
    [InlineData("pods", "v1", 3)]
    [InlineData("services", "v1", 2)]
    [InlineData("ingresses.networking.k8s.io", "networking.k8s.io/v1", 1)]
    [InlineData("widgets.example.com", "example.com/v1", 4)]
    [InlineData("pods.example.com", "example.com/v1", 0)]
    [InlineData("services.serving.knative.dev", "serving.knative.dev/v1", 0)]
    [InlineData("endpointslices.discovery.k8s.io", "discovery.k8s.io/v1", 0)]
    public void A_type_is_counted_under_the_key_prefix_where_the_api_server_stores_it(
        string type,
        string version,
        long count
    )
    {
        Assert.Empty(Compare(Facts(type, version, count)));

        var finding = Assert.Single(Compare(Facts(type, version, count + 1)));
        if (count == 0)
        {
            // No key at all: the type may be below another prefix, or in another etcd.
            Assert.Equal(("objects.not-in-snapshot", type, false), (finding.Code, finding.Subject, finding.IsDamage));
            return;
        }

        Assert.Equal(("objects.count-differs", type, true), (finding.Code, finding.Subject, finding.IsDamage));
        Assert.Contains($"{count + 1} were listed at revision 7", finding.Message, StringComparison.Ordinal);
        Assert.Contains($"has {count} at that revision", finding.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_revision_missing_from_the_snapshot_is_a_notice_and_not_a_difference()
    {
        var facts = Facts("pods", "v1", 99, revision: "8");
        var other = Facts("nodes", "v1", 99, revision: "7").Types[0] with { Listed = 0 };

        var finding = Assert.Single(Compare(facts with { Types = [.. facts.Types, other] }));

        Assert.Equal(("objects.count-untold", Severity.Notice), (finding.Code, finding.Severity));
        Assert.Contains("pods", finding.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_snapshot_that_has_none_of_the_revisions_is_a_warning()
    {
        var finding = Assert.Single(Compare(Facts("pods", "v1", 99, revision: "8")));

        Assert.Equal(
            ("objects.count-untold", Severity.Warning, false),
            (finding.Code, finding.Severity, finding.IsDamage)
        );
        Assert.Contains("the same cluster", finding.Hint, StringComparison.Ordinal);
    }

    [Fact]
    public void Objects_that_an_aggregated_api_stores_elsewhere_are_not_compared() =>
        Assert.Empty(
            Compare(Facts("widgets.example.com", "example.com/v1", 99) with { StoredElsewhere = ["example.com/v1"] })
        );

    private static IReadOnlyList<Finding> Compare(ObjectsFacts facts) =>
        RegistryComparison.Compare(facts, new Dictionary<long, IReadOnlyDictionary<string, long>> { [7] = s_counts });

    private static ObjectsFacts Facts(string type, string version, long listed, string revision = "7") =>
        new()
        {
            ServerVersion = "v1.20.2",
            Endpoint = "https://127.0.0.1",
            Discovery = "plain",
            Objects = listed,
            Types = [new(type, version, "Kind", true, listed, listed, new Dictionary<string, long>(), revision)],
            SameAs = [],
            Rules = Digest.Of([]),
            LeakPolicy = "block",
            Leaks = new Dictionary<string, long>(),
            SecretsNeeded = 0,
            Traffic = new ObjectTrafficFacts(0, 0, 0, 0, 0, 0),
            StartedAt = default,
            EndedAt = default,
        };
}

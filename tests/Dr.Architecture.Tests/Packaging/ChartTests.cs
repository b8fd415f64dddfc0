using System.Text.Json.Nodes;
using Dr.Application.Configuration;
using Dr.Infrastructure.S3;
using Dr.Infrastructure.Yaml;
using Dr.Testing.Servers;

namespace Dr.Architecture.Tests.Packaging;

/// <summary>deploy/helm, as stock Helm renders it. <c>DR_WRITE_REFERENCE=1</c> writes the manifests that are generated from it.</summary>
public sealed class ChartTests
{
    private const string Minimal =
        "image.tag=t,config.clusters[0].name=prod,config.clusters[0].objects.inCluster=true,config.store.s3.bucket=points";

    private static readonly string s_chart = Path.Combine(Solution.Root, "deploy/helm");

    [Fact]
    public async Task The_chart_passes_lint() =>
        (await HelmAsync("lint", "--strict", s_chart, "--set", Minimal)).Succeeded();

    [Fact]
    public async Task The_manifests_for_kustomize_are_current()
    {
        using var folder = TestFolder.Create("manifests");
        var committed = Path.Combine(Solution.Root, "deploy/kubernetes/base");
        var script = Path.Combine(Solution.Root, "eng/manifests.sh");
        if (Environment.GetEnvironmentVariable("DR_WRITE_REFERENCE") == "1")
        {
            (await StockTools.RunAsync(script, [])).Succeeded();
        }

        (await StockTools.RunAsync(script, [folder.Path])).Succeeded();

        var generated = Directory.GetFiles(folder.Path);
        Assert.NotEmpty(generated);
        Assert.All(
            generated,
            file =>
                Assert.True(
                    File.ReadAllText(file) == File.ReadAllText(Path.Combine(committed, Path.GetFileName(file))),
                    $"deploy/kubernetes/base/{Path.GetFileName(file)} is outdated: run eng/manifests.sh"
                )
        );
    }

    [Fact]
    public async Task The_default_values_render_a_valid_configuration_and_no_secret()
    {
        var objects = await RenderAsync();

        Assert.Equal(
            "ClusterRole ClusterRoleBinding ConfigMap Deployment NetworkPolicy PersistentVolumeClaim Service ServiceAccount",
            string.Join(' ', objects.Keys.Order(StringComparer.Ordinal))
        );
        var text = (string)objects["ConfigMap"]["data"]!["dr.yaml"]!;
        var configuration = DrConfiguration.Parse(text, "/etc/dr/dr.yaml", _ => null);
        Assert.Equal(
            ("points", true),
            (((S3StoreOptions)configuration.Store.Settings).Bucket, configuration.Service.Login.Required)
        );
    }

    [Fact]
    public async Task The_role_only_reads_and_names_no_secret_and_no_wildcard()
    {
        var objects = await RenderAsync("rbac.extraRules[0].apiGroups={a.example},rbac.extraRules[0].resources={bs}");

        var rules = objects["ClusterRole"]["rules"]!.AsArray();
        var resources = rules.SelectMany(rule => rule!["resources"]!.AsArray().GetValues<string>()).ToList();
        Assert.All(rules, rule => Assert.Equal(["get", "list"], rule!["verbs"]!.AsArray().GetValues<string>()));
        Assert.Equal(["bs", "pods"], resources.Intersect(["bs", "pods", "secrets", "*"]).Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task Monitoring_scrapes_the_service_with_its_token_and_has_all_alerting_rules()
    {
        var objects = await RenderAsync("serviceMonitor.enabled=true,prometheusRule.enabled=true");

        var monitor = objects["ServiceMonitor"]["spec"]!;
        AssertEqual(objects["Service"]["metadata"]!["labels"], monitor["selector"]!["matchLabels"]);
        AssertEqual(objects["Service"]["spec"]!["ports"]![0]!["name"], monitor["endpoints"]![0]!["port"]);
        AssertEqual(
            new JsonObject { ["name"] = "dr-keys", ["key"] = "page.token" },
            monitor["endpoints"]![0]!["authorization"]!["credentials"]
        );
        var rules = await File.ReadAllTextAsync(Path.Combine(Solution.Root, "deploy/prometheus/dr.rules.yaml"));
        AssertEqual(Read(rules).Single(), objects["PrometheusRule"]["spec"]);
    }

    [Fact]
    public async Task With_tls_the_probes_use_https()
    {
        var objects = await RenderAsync("config.service.listen=https://0.0.0.0:8420");

        var container = objects["Deployment"]["spec"]!["template"]!["spec"]!["containers"]![0]!;
        Assert.All(
            ["startupProbe", "livenessProbe", "readinessProbe"],
            probe => Assert.Equal("HTTPS", (string?)container[probe]!["httpGet"]!["scheme"])
        );
    }

    [Fact]
    public async Task Several_instances_are_scheduled_as_in_the_overlay_for_kustomize()
    {
        var objects = await RenderAsync("replicas=2,config.service.database=keys/database");

        var overlay = Read(
                await File.ReadAllTextAsync(Path.Combine(Solution.Root, "deploy/kubernetes/several/instances.yaml"))
            )
            .Single()["spec"]!;
        var rendered = objects["Deployment"]["spec"]!;
        AssertEqual(overlay["strategy"], rendered["strategy"]);
        AssertEqual(overlay["template"]!["spec"]!["affinity"], rendered["template"]!["spec"]!["affinity"]);
        Assert.DoesNotContain("PersistentVolumeClaim", objects.Keys);
        Assert.Equal("ClientIP", (string?)objects["Service"]["spec"]!["sessionAffinity"]);
    }

    [Theory]
    [InlineData("replica=2", "replica")]
    [InlineData("replicas=2", "config.service.database")]
    [InlineData("image.tag=", "image.tag")]
    [InlineData("recipient=AGE-SECRET-KEY-1", "recipient")]
    [InlineData("config.service.listen=http://127.0.0.1:8420", "listen")]
    [InlineData("rbac.extraRules[0].apiGroups={*},rbac.extraRules[0].resources={secrets}", "apiGroups")]
    public async Task Values_that_cannot_work_or_would_expose_secrets_are_refused(string values, string named)
    {
        var result = await HelmAsync("template", "dr", s_chart, "--set", Minimal, "--set", values);

        Assert.NotEqual(0, result.ExitCode);
        Assert.Contains(named, result.Error);
    }

    [Theory]
    [InlineData("none", "")]
    [InlineData("podIdentity", "169.254.170.23/32 fd00:ec2::23/128")]
    [InlineData("instanceRole", "169.254.169.254/32 fd00:ec2::254/128")]
    public async Task The_network_policy_opens_only_the_chosen_source_of_AWS_credentials(string source, string blocks)
    {
        var egress = (await RenderAsync($"networkPolicy.awsCredentials={source}"))["NetworkPolicy"]["spec"]![
            "egress"
        ]!.AsArray();

        var toPort80 = egress.Where(rule => rule!["ports"]!.AsArray().Any(port => $"{port!["port"]}" == "80"));
        Assert.Equal(
            blocks,
            string.Join(' ', toPort80.SelectMany(rule => rule!["to"]!.AsArray()).Select(to => to!["ipBlock"]!["cidr"]))
        );
    }

    private static void AssertEqual(JsonNode? expected, JsonNode? actual) =>
        Assert.True(expected is not null && JsonNode.DeepEquals(expected, actual), $"{expected}\nis not\n{actual}");

    private static IEnumerable<JsonNode> Read(string yaml) => YamlJson.ReadAll(new StringReader(yaml), "a manifest");

    private static async Task<Dictionary<string, JsonNode>> RenderAsync(string values = "replicas=1") =>
        Read((await HelmAsync("template", "dr", s_chart, "--set", Minimal, "--set", values)).Succeeded().Output)
            .ToDictionary(item => (string)item["kind"]!);

    private static Task<ToolResult> HelmAsync(params string[] arguments) =>
        StockTools.RunAsync(Path.Combine(Solution.Root, "eng/conda-tool.sh"), ["helm", .. arguments]);
}

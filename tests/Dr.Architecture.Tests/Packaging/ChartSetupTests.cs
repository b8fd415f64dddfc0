using System.Text.Json.Nodes;
using Dr.Application.Configuration;
using Dr.Errors;
using Dr.Infrastructure.KubernetesApi;
using Dr.Infrastructure.Yaml;
using Dr.Pipelines.Age;
using Dr.Randomness;
using Dr.Recovery;
using Dr.Setup.Chart;
using Dr.Setup.Discovery;
using Dr.Testing.Servers;

namespace Dr.Architecture.Tests.Packaging;

/// <summary>deploy/helm with <c>recipient</c>, and the dr.yaml that its Job writes from the values.</summary>
public sealed class ChartSetupTests
{
    private static readonly string s_recovery = NewRecipient();
    private static readonly string s_prover = NewRecipient();
    private static readonly HelmRelease s_release = new("backup", "nightly");

    private static readonly DiscoveredCluster s_cluster = new(
        DiscoveredCluster.Kubeadm,
        "v1.34.3",
        ["10.0.0.12", "10.0.0.11"]
    )
    {
        Etcd = "stacked",
        EtcdEndpoints = ["http://10.0.0.12:2379", "http://10.0.0.11:2379"],
    };

    [Fact]
    public async Task Only_the_DaemonSet_is_privileged_and_it_opens_no_port_of_its_node()
    {
        var pods = (await RenderAsync())
            .Select(item =>
                (
                    Kind: item.TextAt("kind"),
                    Spec: item.At("spec", "template", "spec")
                        ?? item.At("spec", "jobTemplate", "spec", "template", "spec")
                )
            )
            .Where(pod => pod.Spec is not null)
            .ToDictionary(pod => pod.Kind!, pod => pod.Spec!);

        Assert.Equal(
            ["CronJob", "Deployment", "Job"],
            pods.Where(pod => pod.Value.IsTrueAt("securityContext", "runAsNonRoot"))
                .Select(pod => pod.Key)
                .Order(StringComparer.Ordinal)
        );
        Assert.DoesNotMatch("hostNetwork|hostPort", $"{pods["DaemonSet"]}");
        Assert.Equal(
            ["host", "client.pub"],
            pods["DaemonSet"].ListAt("volumes")[0].ListAt("secret", "items").Select(item => item.TextAt("key"))
        );
    }

    [Fact]
    public async Task The_objects_have_the_names_that_Dr_expects_and_no_key()
    {
        var objects = await RenderAsync();

        Assert.Equal(s_release.DaemonSet.Name, NameOf("DaemonSet"));
        Assert.Equal(s_release.Service, NameOf("Deployment"));
        Assert.Equal(s_release.Setup, NameOf("CronJob"));
        Assert.All(objects.Where(item => item.TextAt("kind") == "Secret"), secret => Assert.Null(secret["data"]));
        Assert.All(objects, item => Assert.DoesNotContain("dr-system", $"{item}", StringComparison.Ordinal));

        string? NameOf(string kind) => objects.Single(item => item.TextAt("kind") == kind).TextAt("metadata", "name");
    }

    [Fact]
    public async Task The_same_values_render_the_same_objects_and_other_values_another_Job()
    {
        var first = await RenderAsync();

        Assert.Equal(first.Select(item => $"{item}"), (await RenderAsync()).Select(item => $"{item}"));
        Assert.NotEqual(JobOf(first), JobOf(await RenderAsync("config.store.prefix=other")));

        static string? JobOf(List<JsonNode> objects) =>
            objects.Single(item => item.TextAt("kind") == "Job").TextAt("metadata", "name");
    }

    [Fact]
    public async Task The_values_add_to_what_was_discovered_and_keep_its_own_entries()
    {
        var escrow = NewRecipient();
        var text = await WriteAsync(
            $"config.clusters[0].name=staging,config.clusters[0].recipients[0]={escrow},config.clusters[0].volumes.exclude[0].namespace=cache"
        );

        var configuration = DrConfiguration.Parse(text, "/etc/dr/dr.yaml", _ => null);
        var cluster = configuration.Cluster("staging");
        Assert.Equal(s_release, configuration.Release);
        Assert.Equal([s_recovery, s_prover, escrow], cluster.Recipients.Select(recipient => $"{recipient}"));
        Assert.Equal(["/etc/dr/keys/signing.pub.pem", "/etc/dr/keys/earlier.pub.pem"], configuration.Signing.Trusted);
        Assert.Equal(
            [s_recovery],
            cluster.Sources.SelectMany(source => source.KeyRecipients).Select(recipient => $"{recipient}")
        );
        Assert.Equal(
            s_release.DaemonSet,
            cluster.Sources.Select(source => source.NodeLogin).OfType<SshAccess>().First().DaemonSet
        );
        Assert.Matches("claim: backup/nightly-state\\s+- namespace: cache", text);
    }

    [Theory]
    [InlineData("config.schedule.drill=never", "0 * * * *", true)]
    [InlineData("config.schedule.volumes=@hourly", "0 * * * *", false)]
    [InlineData("config.schedule.volumes=never", null, false)]
    [InlineData("config.clusters[0].schedule.volumes=never", null, false)]
    public async Task Volumes_are_backed_up_hourly_unless_the_values_have_a_schedule_for_them(
        string value,
        string? expected,
        bool isPaced
    )
    {
        var schedule = DrConfiguration
            .Parse(await WriteAsync(value), "/etc/dr/dr.yaml", _ => null)
            .Clusters[0]
            .Schedule;

        Assert.Equal((expected, isPaced), (schedule.Volumes?.Text, schedule.PacesVolumes));
    }

    [Fact]
    public async Task The_order_of_the_control_planes_does_not_change_the_text()
    {
        var reversed = s_cluster with
        {
            ControlPlanes = [.. s_cluster.ControlPlanes.Reverse()],
            EtcdEndpoints = [.. s_cluster.EtcdEndpoints.Reverse()],
        };

        Assert.Equal(await WriteAsync("replicas=1"), await WriteAsync("replicas=1", reversed));
    }

    [Fact]
    public async Task A_cluster_without_etcd_gets_its_objects_and_volumes()
    {
        var text = await WriteAsync("replicas=1", new("unknown", "v1.34.3", []));

        var sources = DrConfiguration.Parse(text, "/etc/dr/dr.yaml", _ => null).Clusters[0].Sources;
        Assert.Equal(["objects", "volumes"], sources.Select(source => source.Name).Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task A_second_cluster_is_refused()
    {
        var refusal = await Assert.ThrowsAsync<DrException>(() =>
            WriteAsync("config.clusters[0].name=a,config.clusters[1].name=b")
        );

        Assert.Contains("several clusters", refusal.Message, StringComparison.Ordinal);
    }

    private static string NewRecipient()
    {
        using var identity = Identity.New(new SystemRandomSource());
        return $"{identity.Recipient}";
    }

    private static async Task<string> WriteAsync(string values, DiscoveredCluster? cluster = null)
    {
        var given = (await RenderAsync(values))
            .Single(item => item.TextAt("kind") == "ConfigMap")
            .TextAt("data", "values.yaml")!;
        return new ChartConfiguration(
            s_release,
            given,
            s_recovery,
            s_prover,
            ["signing.pub.pem", "earlier.pub.pem"]
        ).For(cluster ?? s_cluster);
    }

    private static async Task<List<JsonNode>> RenderAsync(string values = "replicas=1")
    {
        string[] arguments =
        [
            "helm",
            "template",
            s_release.Name,
            Path.Combine(Solution.Root, "deploy/helm"),
            $"--namespace={s_release.Namespace}",
            $"--set=image.tag=t,recipient={s_recovery},config.store.s3.bucket=points,{values}",
        ];
        var rendered = await StockTools.RunAsync(Path.Combine(Solution.Root, "eng/conda-tool.sh"), arguments);
        return [.. YamlJson.ReadAll(new StringReader(rendered.Succeeded().Output), "a manifest")];
    }
}

using System.Text.Json.Nodes;
using Dr.Infrastructure.Yaml;
using Dr.Sources.Kubernetes.Capture;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.Sources.Kubernetes.Tests;

/// <summary>deploy/kubernetes, built by stock kubectl and applied to real servers of the oldest and newest tested versions.</summary>
public sealed class DeployedManifestsTests(SharedApiServer shared)
{
    private static readonly string s_folder = Path.Combine(Lab.Root, "deploy", "kubernetes");

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("base", 1, "1.34")]
    [InlineData("several", 2, "1.34")]
    [InlineData("base", 1, "1.20", Traits = [Tier.Name, Tier.Slow])]
    [InlineData("several", 2, "1.20", Traits = [Tier.Name, Tier.Slow])]
    public async Task The_servers_accept_every_manifest_and_none_is_a_secret(string name, int instances, string version)
    {
        var server = await shared.GetAsync(KubernetesVersion.Of(version));
        string[] make = ["create", "namespace", ExportRole.Namespace];
        await server.KubectlAsync(make, Cancellation);

        var built = (
            await StockTools.RunAsync(
                StockTools.Kubectl,
                ["kustomize", Path.Combine(s_folder, name)],
                cancellationToken: Cancellation
            )
        ).Succeeded();
        // why forced: other tests have given the account another role there
        string[] apply = ["apply", "--server-side", "--force-conflicts", "--dry-run=server", "-o", "name", "-f", "-"];
        var taken = (await server.KubectlAsync(apply, new MemoryStream(built.OutputBytes), Cancellation)).Succeeded();

        var objects = Read(built.Output);
        Assert.Equal(objects.Count, taken.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries).Length);
        Assert.DoesNotContain(objects, item => (string?)item["kind"] == "Secret");
        var deployment = Assert.Single(objects, item => (string?)item["kind"] == "Deployment");
        Assert.Equal(instances, (int)deployment["spec"]!["replicas"]!);
    }

    [Fact, Slow]
    public async Task The_account_may_read_exactly_what_rbac_prints_for_the_built_in_types()
    {
        var printed = new List<string>();
        foreach (var version in new[] { KubernetesVersion.V120, KubernetesVersion.V134 })
        {
            var server = await shared.GetAsync(version);
            var role = Read(
                await ExportRole.PrintAsync(Clusters.Options(server.Kubeconfig), [], TimeProvider.System, Cancellation)
            );
            var own = await OwnGroupsAsync(server);
            printed.AddRange(Grants(role).Where(grant => own.Contains(grant.Split('/')[0])));
        }

        var account = Read(await File.ReadAllTextAsync(Path.Combine(s_folder, "base", "account.yaml"), Cancellation));

        Assert.Equal(printed.Distinct().Order(StringComparer.Ordinal), Grants(account));
        Assert.Equal(Words(Read(ExportRole.Print([]))), Words(account));
    }

    /// <summary>Without those that other tests add to the server.</summary>
    private static async Task<HashSet<string>> OwnGroupsAsync(ApiServer server)
    {
        string[] question =
        [
            "get",
            "apiservices",
            "-l",
            "kube-aggregator.kubernetes.io/automanaged=onstart",
            "-o",
            "jsonpath={.items[*].spec.group}",
        ];
        var groups = (await server.KubectlAsync(question, Cancellation)).Succeeded().Output.Split(' ');
        // the core group has no name, and the last group does not register itself
        return ["", .. groups, "apiregistration.k8s.io"];
    }

    /// <summary>Each type that the role allows reading, with its verbs: <c>apps/deployments ["get","list"]</c>.</summary>
    private static IEnumerable<string> Grants(IEnumerable<JsonObject> account) =>
        from rule in account.Single(IsRole)["rules"]!.AsArray().OfType<JsonObject>()
        from resource in rule["resources"]!.AsArray()
        select $"{rule["apiGroups"]!.AsArray().Single()}/{resource} {rule["verbs"]!.ToJsonString()}";

    /// <summary>Everything except the rules.</summary>
    private static IEnumerable<string> Words(List<JsonObject> account)
    {
        account.Single(IsRole).Remove("rules");
        return account.Select(item => item.ToJsonString());
    }

    private static bool IsRole(JsonObject one) => (string?)one["kind"] == "ClusterRole";

    private static List<JsonObject> Read(string yaml) =>
        [.. YamlJson.ReadAll(new StringReader(yaml), "a manifest").Select(item => item.AsObject())];
}

using System.Text.Json.Nodes;
using Dr.Modules.Restores;
using Dr.Modules.Topology;
using Dr.Opening;
using Dr.Recovery;
using Dr.Sources.Etcd.Capture;
using Dr.Sources.Etcd.Planning;
using Dr.Sources.Etcd.Recovery;
using Dr.Testing;
using Dr.Testing.Points;
using Dr.Testing.Servers;

namespace Dr.Sources.Etcd.Tests.Recovery;

/// <summary>flannel's networks, which no snapshot holds.</summary>
[Collection(RestoreCollection.Name)]
[Slow]
public sealed class V2KeysTests(EtcdSourceFixture source)
{
    private const string Config = "coreos.com/network/config";
    private const string Lease = "coreos.com/network/subnets/10.42.5.0-24";
    private const string Reserved = "coreos.com/network/subnets/10.42.6.0-24";
    private const string Holder = """{"PublicIP":"10.0.0.6","BackendType":"vxlan"}""";
    private const string Network = """{"Network":"10.42.0.0/16","Backend":{"Type":"vxlan"},"Note":"ä & b=c +1%"}""";
    private const int Hour = 3600;
    private const int Day = 24 * Hour;

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("3.4")]
    [InlineData("3.5")]
    public async Task V2_keys_and_subnet_leases_are_restored_from_a_point_to_every_member(string number)
    {
        var version = number == "3.4" ? EtcdVersion.V34 : EtcdVersion.V35;
        var options = new EtcdClusterOptions
        {
            Members = 1,
            Version = version,
            ExtraFlags = [V2Rule.Flag],
        };
        using var points = new PointFixture();
        await using var cluster = await EtcdCluster.StartAsync(options, Cancellation);
        await PutAsync(cluster.Endpoints[0], Config, ("value", Network));
        await PutAsync(cluster.Endpoints[0], Lease, ("value", Holder), ("ttl", $"{Hour}"));
        await PutAsync(cluster.Endpoints[0], Reserved, ("value", Holder));
        await PutAsync(cluster.Endpoints[0], "passing", ("value", "{}"), ("ttl", $"{Hour}"));
        await PutAsync(cluster.Endpoints[0], "empty/folder", ("dir", "true"));
        var point = await points.PointAsync(
            new EtcdSource(CaptureScenario.ConnectionTo(cluster), new(), null, points.Silent, TimeProvider.System)
        );
        await cluster.DestroyAsync(Cancellation);
        await using var fixture = new RestoreFixture(version);

        var report = await fixture.RunAsync(
            new RestoreSource.FromPoint(point, new PointReader(points.Store, points.Layout, [points.Identity])),
            Cancellation
        );

        Assert.Equal(5, report.Etcd!.Healthy);
        Assert.False(report.Degraded, string.Join("\n", report.Findings));
        foreach (var member in fixture.Inventory.RequiredEtcd.Members)
        {
            var (config, lease) = (await GetAsync(member, Config), await GetAsync(member, Lease));
            Assert.Equal(Network, (string?)config["value"]);
            // a flannel that waits for the configuration finds the subnets of all hosts
            Assert.True((long)lease["modifiedIndex"]! < (long)config["modifiedIndex"]!);
            // flannel finds its subnet by the address in the value, and never releases a reserved one
            Assert.Equal(Holder, (string?)lease["value"]);
            Assert.InRange((int)lease["ttl"]!, Day - 600, Day);
            Assert.Null((await GetAsync(member, Reserved))["ttl"]);
            Assert.InRange((int)(await GetAsync(member, "passing"))["ttl"]!, Hour - 600, Hour);
            Assert.True((bool)(await GetAsync(member, "empty/folder"))["dir"]!);
        }
    }

    [Fact]
    public async Task V2_keys_survive_a_lost_quorum_and_a_replaced_member_serves_them_too()
    {
        await using var fixture = new RestoreFixture(EtcdVersion.V35, $"extraArguments: [\"{V2Rule.Flag}\"]");
        await fixture.RunAsync(new RestoreSource.FromFile(source.File35), Cancellation);
        var members = fixture.Inventory.RequiredEtcd.Members;
        await PutAsync($"{members[0].ClientUrl}", Config, ("value", Network));
        // why: from here on, only the cluster itself shows that it serves the v2 store
        fixture.Configure("");
        fixture.Configure(setup => setup with { Kind = RestoreKind.InPlace });

        await PutAsync($"{members[4].ClientUrl}", Lease, ("value", "{}"), ("ttl", "5"));
        await fixture.LoseAsync(0, 1, 2);
        await Waiting.UntilAsync(
            "the lease has run out, and nobody can remove it",
            Waiting.WaitTimeout,
            async _ => (int?)(await GetAsync(members[4], Lease))["ttl"] < 0,
            Cancellation
        );
        var survivor = await new SurvivingMembers(fixture.Setup.Progress, TimeProvider.System).SaveAsync(
            fixture.Inventory,
            fixture.File("survivors"),
            Cancellation
        );
        var report = await fixture.RunAsync(survivor, Cancellation);
        Assert.Equal(Network, (string?)(await GetAsync(members[4], Config))["value"]);
        Assert.InRange((int)(await GetAsync(members[4], Lease))["ttl"]!, Day - 600, Day);
        Assert.StartsWith("flanneld", Assert.Single(report.MustBeRestarted), StringComparison.Ordinal);

        await fixture.LoseAsync(2);
        await fixture.RunAsync(new RestoreSource.FromMembers(members[2].Name), Cancellation);
        Assert.Equal(Network, (string?)(await GetAsync(members[2], Config))["value"]);
    }

    private static async Task PutAsync(string endpoint, string key, params (string Name, string Value)[] form)
    {
        using var http = new HttpClient();
        using var content = new FormUrlEncodedContent(form.ToDictionary(field => field.Name, field => field.Value));
        (
            await http.PutAsync(new Uri(new Uri(endpoint), $"/v2/keys/{key}"), content, Cancellation)
        ).EnsureSuccessStatusCode();
    }

    /// <summary>The value on that member itself, which may lag behind the others.</summary>
    private static async Task<JsonNode> GetAsync(EtcdMemberEntry member, string key)
    {
        using var http = new HttpClient();
        var answer = await http.GetStringAsync(new Uri(member.ClientUrl, $"/v2/keys/{key}"), Cancellation);
        return JsonNode.Parse(answer)!["node"]!;
    }
}

using System.Net;
using System.Net.Sockets;
using Dr.Application.Configuration;
using Dr.Findings;
using Dr.Infrastructure.Hosts;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Sources.Etcd.Planning;
using Dr.Sources.Etcd.Recovery;

namespace Dr.Sources.Etcd.Tests.Recovery;

/// <summary>Problems that would appear only after the old cluster is stopped are refused in advance.</summary>
public sealed class PreflightRulesTests
{
    private const long GiB = 1L << 30;

    private static readonly Inventory s_inventory = InventoryAt("10.0.0.11");

    private static readonly EtcdSourceFacts s_source = new()
    {
        Revision = 1,
        DbSize = 2 * GiB,
        SnapshotSize = 2 * GiB,
    };

    [Fact]
    public void A_good_host_is_not_refused() => Assert.Empty(Refused(Survey()));

    [Theory]
    [InlineData("/dev/root", 1, true)]
    [InlineData("/dev/root", 3, false)]
    [InlineData("/dev/data", 1, false)]
    public void The_snapshot_needs_free_space_at_its_destination(string fileSystem, long free, bool isRefused)
    {
        var refused = Refused(Survey() with { Staging = new HostFreeSpace(free * GiB, fileSystem) });

        Assert.Equal(isRefused ? ["host.disk-full"] : Array.Empty<string>(), refused);
    }

    [Theory]
    [InlineData("3.3.25", true)]
    [InlineData("3.4.0", false)]
    public void An_etcd_version_that_is_too_old_is_refused(string version, bool isRefused)
    {
        var refused = Refused(Survey() with { Tools = new EtcdToolFacts(version, "etcd", "etcdctl", CanBump: false) });

        Assert.Equal(isRefused ? ["etcd.version-old"] : Array.Empty<string>(), refused);
    }

    [Fact]
    public void A_packaged_etcd_that_would_run_beside_a_member_of_another_unit_is_refused() =>
        Assert.Equal(["etcd.second-unit"], Refused(Survey() with { HasSecondUnit = true }));

    [Theory]
    [InlineData("10.0.0.11", "127.0.0.1", 2379, true)]
    [InlineData("10.0.0.11", "127.0.0.1", 2380, false)]
    [InlineData("10.0.0.11", "*", 2380, true)]
    [InlineData("10.0.0.11", "172.17.0.1", 2379, false)]
    [InlineData("node1.example", "172.17.0.1", 2379, true)]
    public void The_port_must_be_free_on_every_address_that_the_member_will_listen_on(
        string own,
        string address,
        int port,
        bool isRefused
    )
    {
        var inventory = InventoryAt(own);
        var survey = Survey((address, port)) with { Member = inventory.RequiredEtcd.Members[0] };

        var refused = Refused(survey, inventory);

        Assert.Equal(isRefused ? ["host.port-taken"] : Array.Empty<string>(), refused);
    }

    /// <summary>For example a proxy for local etcd clients, while the old member listens only on the machine's own address.</summary>
    [Theory]
    [InlineData("10.0.0.11")]
    [InlineData("node1.example")]
    public async Task A_port_held_by_a_process_other_than_the_old_member_is_refused(string own)
    {
        using var proxy = new TcpListener(IPAddress.Loopback, 0);
        proxy.Start();
        var inventory = InventoryAt(own);
        var member = inventory.RequiredEtcd.Members[0] with
        {
            ClientUrl = new UriBuilder("http", own, ((IPEndPoint)proxy.LocalEndpoint).Port).Uri,
        };

        var seen = await HostSurvey.TakeAsync(
            new LocalHost("node1", TimeProvider.System),
            member,
            inventory,
            Survey().Facts,
            TestContext.Current.CancellationToken
        );
        var running = Survey() with { Member = member, Service = ServiceState.Running, OnLoopback = seen.OnLoopback };

        Assert.Equal(["host.port-taken"], Refused(running, inventory, inPlace: true));
        Assert.All(
            ["etcd", "etcd-v3.5", "docker-proxy"],
            program => Assert.Empty(Refused(running with { OnLoopback = program }, inventory, inPlace: true))
        );
    }

    [Theory]
    [InlineData("3.5.16", "3.6.5", true)]
    [InlineData("3.5.16", "3.7.1", true)]
    [InlineData("3.5.16", "3.8.0", false)]
    [InlineData("3.6.5", "3.7.1", false)]
    public void Only_a_sandbox_restores_a_newer_snapshot_and_only_where_the_file_is_compatible(
        string tools,
        string source,
        bool isProven
    )
    {
        var survey = Survey() with { Tools = new(tools, "etcd", "etcdutl", true) };
        bool IsRefused(RestoreKind kind) =>
            PreflightRules
                .Evaluate(s_inventory, s_source with { ServerVersion = source }, [survey], kind)
                .Any(finding => finding.Code == "etcd.version-apart");

        Assert.Equal((true, !isProven), (IsRefused(RestoreKind.Rebuild), IsRefused(RestoreKind.Proof)));
    }

    private static Inventory InventoryAt(string address) =>
        InventoryFile.Parse(
            $$"""
            cluster: production
            defaults: {kind: ssh}
            hosts:
              - {name: node1, address: {{address}}}
            """,
            "/etc/dr/inventory.yaml"
        );

    private static HostSurvey Survey(params (string Address, int Port)[] listening) =>
        new(s_inventory.RequiredEtcd.Members[0], "node1")
        {
            Facts = new HostFacts(4, 16 * GiB, 100 * GiB, "/dev/data", listening.ToHashSet()),
        };

    private static IEnumerable<string> Refused(HostSurvey survey, Inventory? inventory = null, bool inPlace = false) =>
        PreflightRules
            .Evaluate(inventory ?? s_inventory, s_source, [survey], RestoreKind.Of(inPlace, rehearsal: false))
            .Where(finding => finding.Severity == Severity.Critical)
            .Select(finding => finding.Code);
}

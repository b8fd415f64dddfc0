using System.Net;
using Dr.Application.Configuration;
using Dr.Infrastructure.Hosts;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Sources.Etcd.Planning;
using Dr.Sources.Etcd.Recovery;
using Dr.Sources.Etcd.Services;

namespace Dr.Sources.Etcd.Tests.Recovery;

public sealed class MemberSettingsTests
{
    private const string Tls = "tls: {ca: /pki/ca, certificate: /pki/crt, key: /pki/key}";

    private const string Site =
        "--name=etcd1 --data-dir=/var/lib/etcd --listen-client-urls=https://10.0.0.1:2379,http://127.0.0.1:2379 "
        + "--advertise-client-urls=https://10.0.0.1:2379 --listen-peer-urls=https://10.0.0.1:2380 "
        + "--initial-advertise-peer-urls=https://10.0.0.1:2380 --cert-file=/pki/crt --key-file=/pki/key --trusted-ca-file=/pki/ca "
        + "--peer-cert-file=/pki/peer --peer-key-file=/pki/peer-key --peer-trusted-ca-file=/pki/ca --max-request-bytes 4000000 "
        + "--listen-metrics-urls=http://10.0.0.1:2381 --client-crl-file=/pki/crl --election-timeout=5000";

    [Theory]
    [InlineData("", "", "")]
    [InlineData("maxRequestBytes: 4000000, runAs: etcd", "", "")]
    [InlineData("maxRequestBytes: 1MiB, runAs: root", "", "--max-request-bytes, the account")]
    [InlineData("extraArguments: [--snapshot-count=5, --election-timeout=5000]", "", "--snapshot-count")]
    [InlineData("clientCertAuth: false", "", "--trusted-ca-file, --client-cert-auth")]
    [InlineData("", "--force-new-cluster", "--force-new-cluster")]
    [InlineData("", "--quota-backend-bytes=1000", "--quota-backend-bytes")]
    [InlineData("", "--data-dir=/other", "--data-dir")]
    public void A_kept_unit_is_overridden_only_by_the_inventory_or_where_it_would_not_work(
        string inventory,
        string flags,
        string overridden
    )
    {
        var launch = Launch("10.0.0.1", $"{Tls}, {inventory}", Unit($"{Site} {flags}"));

        Assert.Equal(overridden, string.Join(", ", launch.Overrides!.Names));
    }

    [Fact]
    public void An_override_unsets_the_variable_that_etcd_would_refuse_beside_the_flag()
    {
        var launch = Launch("10.0.0.1", $"{Tls}, maxRequestBytes: 1MiB", Unit(Site, ("ETCD_DISCOVERY_SRV", "example")));

        var command = string.Join(
            ' ',
            launch.Overrides!.Apply(new("etcd", "/", []), "etcd1=https://10.0.0.1:2380").Arguments
        );

        Assert.Matches(
            "-u ETCD_MAX_REQUEST_BYTES .*-u ETCD_DISCOVERY_SRV .*/usr/bin/etcd .*--max-request-bytes=1048576 .*--client-crl-file",
            command
        );
    }

    [Fact]
    public void A_new_machine_gets_the_captured_settings_at_its_own_address()
    {
        var launch = Launch("10.9.9.9", Tls, unit: null);

        var service = launch.Predict();

        Assert.Equal(
            ("etcd", "4000000", "http://10.9.9.9:2381", "https://10.9.9.9:2379,http://127.0.0.1:2379", "existing"),
            (
                service.User,
                service.Get("max-request-bytes"),
                service.Get("listen-metrics-urls"),
                service.Get("listen-client-urls"),
                service.Get("initial-cluster-state")
            )
        );
        Assert.Empty(Compare(launch).Differences);
        Assert.Equal(
            ["/var/lib/etcd/member"],
            EtcdServiceDefinition.Of(launch.Plan, launch.Member).RequiredDirectories
        );
    }

    [Theory]
    [InlineData(Tls, "there is no such account", "", "the account")]
    [InlineData(Tls + ", runAs: root", null, "", "")]
    [InlineData(Tls, null, "/pki/crl", "client-crl-file")]
    [InlineData(Tls + ", maxRequestBytes: 1MiB, clientCertAuth: false", null, "", "")]
    [InlineData("", null, "", "TLS for clients,TLS for peers,listen-client-urls")]
    public void A_client_or_security_difference_counts_as_not_restored_unless_the_inventory_requests_it(
        string inventory,
        string? obstacle,
        string missing,
        string warnings
    )
    {
        var comparison = Compare(
            Launch("10.9.9.9", inventory, unit: null) with
            {
                Access = new HostAccess(obstacle, [missing]),
            }
        );

        Assert.NotEmpty(comparison.Differences);
        Assert.Equal(
            warnings,
            string.Join(
                ',',
                comparison
                    .Differences.Where(difference => difference.IsWarning)
                    .Select(difference => difference.Setting)
            )
        );
        Assert.Equal(warnings == "" ? ItemState.Reached : ItemState.NotRestored, comparison.ToRow("etcd").State);
    }

    [Theory]
    [InlineData("https://etcd1.example:2390", "https://etcd1.example:2390/")]
    [InlineData("http://10.1.0.1:2380", "http://10.1.0.1:2380/")]
    [InlineData("https://10.5.5.5:2380", "https://10.0.0.1:2380/")]
    public void The_peer_url_of_a_unit_is_kept_unless_it_names_another_machine(string advertised, string expected)
    {
        var etcd = Launch("10.0.0.1", Tls, unit: null).Plan.Inventory.RequiredEtcd;
        var member = etcd.Members[0] with
        {
            Installed = Unit($"{Site} --initial-advertise-peer-urls={advertised}").Service,
        };

        Assert.Equal(expected, $"{InstalledMembers.WithUrls(etcd, member, [IPAddress.Parse("10.1.0.1")]).PeerUrl}");
    }

    [Fact]
    public void Secrets_in_the_environment_and_the_command_line_are_not_recorded()
    {
        var service = Unit(
            "--discovery=https://host/secret",
            ("ETCD_ROOT_PASSWORD", "secret"),
            ("ETCD_PRE_VOTE", "True")
        ).Service;

        Assert.Equal(["--data-dir=/default.etcd", "--pre-vote=true"], service.Settings.Select(EtcdFlags.Argument));
    }

    [Fact]
    public void A_configuration_file_is_converted_to_flags() =>
        Assert.Equal(
            "--election-timeout=5000 --grpc-keepalive-timeout=20ns --cipher-suites=A,B --cert-file=/c --peer-client-cert-auth=true --peer-cert-allowed-cn=etcd",
            string.Join(
                ' ',
                EtcdConfigFile
                    .Parse(
                        """
                        wal-dir:
                        election-timeout: 5000
                        grpc-keepalive-timeout: 20
                        cipher-suites: [A, B]
                        client-transport-security: {cert-file: /c}
                        peer-transport-security: {client-cert-auth: True, allowed-cn: etcd}
                        """,
                        "etcd.yaml"
                    )
                    .Select(EtcdFlags.Argument)
            )
        );

    [Theory]
    [InlineData("", 0)]
    [InlineData("--experimental-initial-corrupt-check=false", 0)]
    [InlineData("--experimental-initial-corrupt-check", 1)]
    public void Members_that_check_their_peers_at_startup_start_one_after_another(string flags, int interval)
    {
        var launch = Launch("10.0.0.1", Tls, Unit($"{Site} {flags}"));
        var etcd = launch.Plan.Inventory.RequiredEtcd with
        {
            Members =
            [
                .. "abc".Select(host => launch.Member with { Host = $"{host}", Installed = launch.Unit!.Service }),
            ],
        };

        Assert.Equal(
            [0, interval, 2 * interval],
            etcd.Members.Select(member => StartAction.DelayOf(etcd, member).TotalSeconds)
        );
    }

    private static MemberComparison Compare(MemberLaunch launch) =>
        SettingsCheck.Compare(launch.Plan, launch.Member, launch.Plan.MemberSetups![0], launch.Predict());

    private static EtcdUnit Unit(string flags, params (string Name, string Value)[] variables)
    {
        var environment = variables.ToDictionary();
        var command = new EtcdCommand(
            "/usr/bin/etcd",
            EtcdFlags.OfArguments(flags.Split(' ', StringSplitOptions.RemoveEmptyEntries)),
            EtcdFlags.OfEnvironment(environment),
            false,
            "/"
        );
        return new EtcdUnit(
            new UnitFacts("/etc/systemd/system/etcd.service", [], environment),
            command,
            command.ToService("etcd", "etcd")
        );
    }

    private static MemberLaunch Launch(string address, string etcd, EtcdUnit? unit)
    {
        var inventory = InventoryFile.Parse(
            $$"""
            cluster: production
            hosts: [{name: a, kind: ssh, address: {{address}}}]
            etcd: {members: [{name: a, dataDirectory: /var/lib/etcd}], {{etcd}}}
            """,
            "/inventory.yaml"
        );
        var source = new EtcdSourceFacts
        {
            Revision = 1,
            DbSize = 1000,
            SnapshotSize = 1000,
            Members =
            [
                new RecordedMember("etcd1", [new Uri("https://10.0.0.1:2379")]) { Service = Unit(Site).Service },
            ],
        };
        var member = inventory.RequiredEtcd.Members[0];
        var plan = EtcdPlanner.Add(
            RestorePlan.Begin(
                RunId.Parse("run-20261122T031000Z-7f3a9c"),
                new RestoreOrigin(File: "/a.db"),
                inventory,
                DateTimeOffset.UnixEpoch
            ),
            source,
            new Dictionary<string, EtcdToolFacts>
            {
                ["a"] = new("3.5.16", "/usr/bin/etcd", "/usr/bin/etcdutl", CanBump: true),
            }
        ) with
        {
            MemberSetups = [SetupRule.Decide(inventory, member, source)],
        };
        return new MemberLaunch(plan, member, new LocalHost("a", TimeProvider.System), unit, HostAccess.Unrestricted);
    }
}

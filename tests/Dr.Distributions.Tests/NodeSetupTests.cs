using Dr.Distributions.Capture;
using Dr.Distributions.Model;
using Dr.Distributions.Planning;
using Dr.Distributions.Recovery;
using Dr.Infrastructure.KeyMaterial;
using Dr.LiveCluster.Nodes;
using Dr.Recovery;

namespace Dr.Distributions.Tests;

public sealed class NodeSetupTests
{
    private static readonly ClusterNode s_server = Captured.Node("s1", "10.0.0.1", "control-plane", "etcd");

    [Theory]
    [InlineData("server: https://old:6443\ndisable: [traefik]\n")]
    [InlineData("\uFEFF\"server\": https://old:6443\r\ndisable:\r\n- traefik\r\n")]
    [InlineData("---\n  disable:\n    - traefik\n  server: >-\n    https://old:6443\n  token-file: /etc/t")]
    [InlineData("server: a\ndisable: [\n  traefik\n]\nserver: b\n")]
    [InlineData("{\"server\": \"https://old:6443\", \"disable\": [\"traefik\"]}")]
    public void The_first_server_joins_nothing_however_its_files_were_written(string config)
    {
        var settings = Rebuild(
            Captured.Settings(config, "-s https://old:6443 --token=x"),
            "s1",
            "s1 10.0.0.1 master,etcd"
        );

        Assert.Equal(
            ["disable=[\"traefik\"]", "node-name=\"s1\"", "token=\"for-servers\"", "cluster-init=true"],
            settings.Entries.Select(entry => $"{entry.Key}={entry.Value!.ToJsonString()}")
        );
        Assert.Equal("NO_PROXY=\"a\\\"\\$b\"\n", KeyReading.Text(settings.Find("/etc/default/k3s")!));
    }

    [Fact]
    public void Arguments_become_settings_and_add_to_the_lists_of_the_files()
    {
        const string Arguments =
            "--tls-san b --node-ip=10.0.0.1 --secrets-encryption --disable x --disable y --kubelet-arg --v=2 --etcd-snapshot-schedule-cron 0 */6 * * *";

        var settings = Rebuild(
            Captured.Settings("tls-san: a\nwrite-kubeconfig-mode: 0644\n", Arguments),
            "n1",
            "n1 10.0.9.1 master,etcd"
        );

        Assert.Equal(
            [
                "tls-san+=[\"b\"]",
                "node-ip=\"10.0.9.1\"",
                "secrets-encryption=\"true\"",
                "disable+=[\"x\",\"y\"]",
                "kubelet-arg=\"--v=2\"",
                "etcd-snapshot-schedule-cron=\"0 */6 * * *\"",
            ],
            settings.Entries.Skip(2).Take(6).Select(entry => $"{entry.Key}={entry.Value!.ToJsonString()}")
        );
        Assert.EndsWith("mode: 0644\n", KeyReading.Text(settings.ConfigFiles.First()), StringComparison.Ordinal);
    }

    [Fact]
    public void A_second_rebuild_keeps_what_the_first_one_took_from_the_unit()
    {
        var once = Rebuild(Captured.Settings("", "--cluster-domain corp"), "s1", "s1 10.0.0.1 master,etcd");

        var twice = Rebuild(once, "n2", "n1 10.0.9.1 master,etcd", "n2 10.0.9.2 master,etcd");

        Assert.Equal(["cluster-domain", "node-name", "token", "server"], twice.Entries.Select(entry => entry.Key));
        Assert.Equal(
            ("corp", "n2", "https://10.0.9.1:6443"),
            (twice.Value("cluster-domain"), twice.Value("node-name"), twice.Value("server"))
        );
    }

    [Theory]
    [InlineData("etcd", "disable-apiserver disable-controller-manager disable-scheduler")]
    [InlineData("master", "disable-etcd")]
    [InlineData("master,etcd", "")]
    public void A_server_gets_the_roles_of_the_inventory(string roles, string disabled)
    {
        var material = Captured.Material(
            (
                Captured.Node("e1", "10.0.0.1", "etcd"),
                Captured.Settings(
                    "disable-apiserver: true\ndisable-controller-manager: true\ndisable-scheduler: true\n"
                )
            )
        );
        var inventory = Captured.Inventory("", "n1 10.0.9.1 master,etcd", $"n2 10.0.9.2 {roles}");

        var settings = new NodeSettings(
            Distribution.K3s,
            new NodeSetup(material, inventory, inventory.Host("n2")).Files()
        );

        Assert.Equal(
            disabled,
            string.Join(
                ' ',
                settings
                    .Entries.Select(entry => entry.Key)
                    .Where(key => key.StartsWith("disable", StringComparison.Ordinal))
            )
        );
    }

    [Fact]
    public void An_agent_gets_the_registries_but_neither_the_token_nor_the_password_of_a_server()
    {
        var server = Captured.Settings(
            "cluster-cidr: 10.9.0.0/16\ndata-dir: /data\n",
            "",
            ("/etc/rancher/k3s/registries.yaml", "mirrors: {}"),
            (NodeSettings.PasswordFile, "of s1")
        );
        var material = Captured.Material((s_server, server), (Captured.Node("a1", "10.0.0.2"), null));
        var inventory = Captured.Inventory("", "s1 10.0.0.1 master,etcd", "a1 10.0.0.2 worker");

        var setup = new NodeSetup(material, inventory, inventory.Host("a1"));

        var settings = new NodeSettings(Distribution.K3s, setup.Files());
        Assert.Equal(
            ("for-agents", "/data", null),
            (settings.Value("token"), settings.DataDirectory, settings.Value("cluster-cidr"))
        );
        Assert.NotNull(settings.Find("/etc/rancher/k3s/registries.yaml"));
        Assert.Null(settings.Find(NodeSettings.PasswordFile));
        Assert.True(setup.LacksPassword);
    }

    [Fact]
    public void With_split_roles_etcd_is_reset_first_and_an_unknown_password_is_deleted_before_its_node_joins()
    {
        var material = Captured.Material((s_server, Captured.Settings("")), (Captured.Node("a1", "10.0.0.2"), null));
        var inventory = Captured.Inventory(
            "",
            "a1 10.0.0.2 worker",
            "m1 10.0.9.1 master",
            "e1 10.0.9.2 etcd",
            "e2 10.0.9.3 etcd"
        );
        var session = new RebuildSession(material, inventory, TimeProvider.System);
        var plan = RestorePlan.Begin(
            RunId.Parse("run-20261122T031000Z-7f3a9c"),
            new(),
            inventory,
            DateTimeOffset.UnixEpoch
        );

        var tasks = new ManualCommands(
            session,
            plan,
            inventory.Hosts.ToDictionary(
                host => host.Name,
                host => new PreparedMachine("k3s", session.SetupOf(host).LacksPassword)
            )
        ).List();

        Assert.Equal(["e1", "m1", "m1", "e2", "a1"], tasks.Select(task => task.Host));
        Assert.Equal("systemctl enable --now --no-block k3s", tasks[0].Commands[1]);
        Assert.EndsWith(" a1.node-password.k3s", tasks[2].Commands[0], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("v1.33.1+k3s1", "", false, "")]
    [InlineData("v1.33.4+k3s1", "", false, "Warning distribution.other-version")]
    [InlineData("v1.32.9+k3s1", "", false, "Critical distribution.other-version")]
    [InlineData("v1.34.0+k3s1", "", false, "Critical distribution.other-version")]
    [InlineData("v1.33.1+k3s1", "data", false, "Critical distribution.node-in-use")]
    [InlineData("v1.33.1+k3s1", "data", true, "")]
    [InlineData("v1.33.1+k3s1", "server", true, "Critical distribution.node-in-use")]
    public void A_server_needs_the_version_and_must_not_be_in_use(
        string version,
        string fact,
        bool inPlace,
        string expected
    )
    {
        var (material, inventory) = (
            Captured.Material((s_server, Captured.Settings(""))),
            Captured.Inventory("", "s1 10.0.0.1 master,etcd")
        );
        var rules = new MachineRules(material.Cluster, null, RestoreKind.Of(inPlace, rehearsal: false));

        var findings = rules.Check(
            "s1",
            new(material, inventory, inventory.Hosts[0]),
            new(true, version, new HashSet<string> { fact }, null)
        );

        Assert.Equal(expected, string.Join(' ', findings.Select(finding => $"{finding.Severity} {finding.Code}")));
    }

    [Fact]
    public void A_cluster_that_Rancher_provisioned_is_recognised_and_not_rebuilt()
    {
        var settings = Captured.Settings("", "", ("/etc/rancher/k3s/config.yaml.d/50-rancher.yaml", "{}"));
        var cluster = Captured.Material((s_server, settings)).Cluster;

        Assert.Null(cluster.FindUnsupported());
        Assert.NotNull((cluster with { IsProvisionedByRancher = settings.IsProvisionedByRancher }).FindUnsupported());
    }

    [Theory]
    [InlineData(Datastore.Etcd, false, true)]
    [InlineData(Datastore.Etcd, true, false)]
    [InlineData(Datastore.Sqlite, true, true)]
    [InlineData(Datastore.Sqlite, null, false)]
    [InlineData(Datastore.External, true, false)]
    public void A_point_needs_the_datastore_that_the_cluster_uses(Datastore used, bool? isSqlite, bool isComplete) =>
        Assert.Equal(
            isComplete,
            DistributionProof.FindOtherDatastore(Captured.Material().Cluster with { Datastore = used }, isSqlite)
                is null
        );

    private static NodeSettings Rebuild(NodeSettings captured, string host, params string[] hosts)
    {
        var inventory = Captured.Inventory("", hosts);
        return new(
            Distribution.K3s,
            new NodeSetup(Captured.Material((s_server, captured)), inventory, inventory.Host(host)).Files()
        );
    }
}

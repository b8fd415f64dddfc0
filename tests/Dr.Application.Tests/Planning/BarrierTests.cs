using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Sources.Etcd.Planning;
using Dr.Sources.Keys.Planning;
using Dr.Sources.Kubeadm.Planning;
using Dr.Sources.Kubernetes.Planning;
using Dr.Sources.Machines.Planning;
using Dr.Sources.MySql.Planning;

namespace Dr.Application.Tests.Planning;

public sealed class BarrierTests
{
    private static readonly RestorePlan s_plan = WholeCluster();

    [Theory]
    [InlineData("services/stop@host-2", "etcd/claim")]
    [InlineData("etcd/claim", "services/preflight")]
    [InlineData("services/stop@host-2", "etcd/stage")]
    [InlineData("etcd/fence", "etcd/stage")]
    [InlineData("etcd/fence", "services/stop@host-2")]
    [InlineData("keys/place@host-1", "etcd/fence")]
    [InlineData("etcd/start@host-3", "keys/place@host-1")]
    [InlineData("services/start/master@host-2", "etcd/verify")]
    [InlineData("etcd/v2-keys", "etcd/verify")]
    [InlineData("services/start/master@host-2", "etcd/v2-keys")]
    [InlineData("services/start/master@host-2", "keys/place@host-1")]
    [InlineData("services/start/worker@host-4", "services/start/master@host-2")]
    [InlineData("etcd/release", "services/start/worker@host-4")]
    [InlineData("load-balancer/verify", "services/stop@host-2")]
    [InlineData("load-balancer/verify", "keys/place@host-1")]
    [InlineData("services/start/worker@host-4", "load-balancer/verify")]
    [InlineData("services/stop@host-2", "mysql/preflight")]
    [InlineData("etcd/claim", "mysql/preflight")]
    [InlineData("services/start/rancher@host-1", "mysql/activate")]
    [InlineData("services/start/rancher@host-1", "services/start/master@host-1")]
    public void Steps_of_a_whole_cluster_restore_wait_for_their_prerequisites(string step, string before) =>
        Assert.Contains(before, Before(s_plan, step));

    /// <summary>Loading Rancher's rows may take hours, and the backends of the load balancer are stopped one at a time.</summary>
    [Theory]
    [InlineData("services/start/master@host-2", "mysql/schema")]
    [InlineData("services/start/master@host-2", "load-balancer/verify")]
    [InlineData("services/start/worker@host-5", "mysql/schema")]
    [InlineData("services/start/worker@host-5", "load-balancer/verify")]
    [InlineData("services/start/worker@host-5", "services/start/rancher@host-1")]
    [InlineData("services/start/rancher@host-1", "services/start/master@host-2")]
    public void Kubernetes_waits_for_neither_Rancher_nor_the_load_balancer_and_Rancher_for_no_other_machine(
        string step,
        string other
    )
    {
        Assert.Contains(s_plan.Steps, one => one.Id == other);
        Assert.DoesNotContain(other, Before(s_plan, step));
    }

    [Fact]
    public void Nothing_waits_for_itself() =>
        Assert.All(s_plan.Steps, step => Assert.DoesNotContain(step.Id, Before(s_plan, step.Id)));

    [Fact]
    public void Every_step_describes_how_to_undo_it() => Assert.All(s_plan.Steps, step => Assert.NotEmpty(step.Undo));

    /// <summary>A run disables what it stops. A manual undo must enable it again, or the next reboot loses it.</summary>
    [Theory]
    [InlineData("services/stop@host-2", "systemctl enable --now kube-apiserver")]
    [InlineData("services/stop@host-2", "docker update --restart=unless-stopped rancher-server; docker start rancher")]
    [InlineData("etcd/fence", "systemctl enable --now etcd")]
    public void A_manual_undo_survives_a_reboot(string step, string command) =>
        Assert.Contains(command, s_plan.Steps.Single(other => other.Id == step).Undo, StringComparison.Ordinal);

    /// <summary>A step may have been refused because unrelated data is stored there.</summary>
    [Theory]
    [InlineData("mysql/schema", "if `dr_restore_journal` there names run-20261122T031000Z-000001")]
    [InlineData("etcd/restore@host-2", "if it holds member/.restored-by-run-20261122T031000Z-000001")]
    public void A_manual_undo_removes_only_data_that_the_run_marked_as_its_own(string step, string condition) =>
        Assert.EndsWith(condition, s_plan.Steps.Single(other => other.Id == step).Undo, StringComparison.Ordinal);

    [Fact]
    public void A_single_part_waits_for_no_other_part()
    {
        var plan = Plans.Of();

        Assert.All(plan.Steps, step => Assert.Equal(Before(plan, step.Id), Before(PlanBarrier.Apply(plan), step.Id)));
    }

    [Fact]
    public void Keys_and_services_alone_claim_the_hosts_before_changing_them_and_release_them_last()
    {
        var whole = WholeCluster();
        var plan = RestorePlan.Begin(whole.Run, whole.Origin, whole.Inventory, Plans.Now) with
        {
            StartsServices = true,
        };
        plan = plan.With([], KeysSteps.For(plan.Inventory, plan.Run)).With([], ServicesSteps.For(plan.Inventory));

        plan = PlanBarrier.Apply(HostSteps.Apply(plan));

        Assert.Contains("etcd/claim", Before(plan, "services/stop@host-2"));
        Assert.Contains("etcd/claim", Before(plan, "keys/place@host-1"));
        Assert.Contains("keys/open", Before(plan, "etcd/claim"));
        Assert.Contains("services/start/worker@host-4", Before(plan, "hosts/release"));
        Assert.Contains("keys/place@host-1", Before(plan, "hosts/release"));
    }

    [Fact]
    public void A_rehearsal_changes_nothing_before_its_isolation_from_the_real_cluster_is_verified()
    {
        string[] first = ["etcd/claim", "services/stop@host-2", "keys/place@host-1", "mysql/schema", "objects/stage"];
        var objects = ObjectSteps().Single(step => step.Id == ObjectsSteps.Stage) with { After = [] };
        var plan = s_plan.With([], [objects]) with { Kind = RestoreKind.Rehearsal };

        plan = PlanBarrier.Apply(RehearsalSteps.Apply(plan));

        Assert.All(first, step => Assert.Contains("rehearsal/preflight", Before(plan, step)));
    }

    [Theory]
    [InlineData("mysql/schema", null)]
    [InlineData("mysql/load", "/root/cattle.sql")]
    public void A_database_is_changed_only_after_the_hosts_are_claimed_and_its_writers_are_stopped(
        string first,
        string? dump
    )
    {
        var origin = dump is null ? s_plan.Origin : new RestoreOrigin(null, dump);
        var plan = WithDatabase(Plans.Of() with { Origin = origin });
        var whole = plan.With([], ServicesSteps.For(s_plan.Inventory));

        Assert.Contains("etcd/claim", Before(PlanBarrier.Apply(plan), first));
        Assert.Contains("services/stop@host-2", Before(PlanBarrier.Apply(whole), first));
    }

    [Fact]
    public void Another_machine_can_resume_the_run_until_the_data_is_restored()
    {
        var empty = RestorePlan.Begin(s_plan.Run, s_plan.Origin, s_plan.Inventory, Plans.Now);
        var withEtcd = PlanBarrier.Apply(WithDatabase(Plans.Of()));
        var withServices = PlanBarrier.Apply(
            HostSteps.Apply(WithDatabase(empty.With([], ServicesSteps.For(empty.Inventory))))
        );
        var objects = ObjectSteps().Single(step => step.Id == ObjectsSteps.Release) with { After = [] };
        var withObjects = PlanBarrier.Apply(HostSteps.Apply(withServices.With([], [objects])));

        Assert.Contains("mysql/activate", Before(withEtcd, "etcd/release"));
        Assert.Contains("mysql/activate", Before(withServices, "hosts/release"));
        Assert.Contains("objects/release", Before(withObjects, "hosts/release"));
    }

    [Fact]
    public void The_barriers_keep_the_recorded_order_in_every_combination_of_parts()
    {
        var (plans, constraints) = (Combinations().ToList(), 0);

        foreach (var plan in plans)
        {
            foreach (var step in plan.Steps)
            {
                var (before, recorded) = (Before(plan, step.Id), RecordedOrder.WaitedForBy(plan, step).ToList());
                Assert.Empty(
                    recorded
                        .Except(before)
                        .Select(other => $"{string.Join('+', plan.Parts)}: {step.Id} does not wait for {other}")
                );
                Assert.DoesNotContain(step.Id, before);
                constraints += recorded.Count;
            }
        }

        Assert.True(plans.Count > 100 && constraints > 1000, $"{plans.Count} plans, {constraints} constraints");
    }

    private static IReadOnlyList<RestoreStep> KubeadmStepsOf(RestorePlan plan) =>
        KubeadmSteps.For(plan with { Inventory = plan.Inventory with { Kubeadm = new KubeadmInventory() } });

    /// <summary>Each way to restore a cluster, with every subset of the other parts, as a rehearsal and for real.</summary>
    private static IEnumerable<RestorePlan> Combinations()
    {
        var inventory = s_plan.Inventory;
        var empty = RestorePlan.Begin(s_plan.Run, s_plan.Origin, inventory, Plans.Now);
        var etcd = Plans.Of(Plans.Source with { HasV2Keys = true }, inventory);
        var replacing = empty with { Origin = new RestoreOrigin(Replaced: "host-1") };
        replacing = replacing.With([], MemberSteps.For(replacing, [inventory.RequiredEtcd.MemberOn("host-1")]));
        Func<RestorePlan, RestorePlan>[] others =
        [
            plan => plan.With([], KeysSteps.For(inventory, plan.Run)),
            plan => plan.With([], ServicesSteps.For(inventory)),
            LoadBalancerPlanner.Add,
            WithDatabase,
        ];
        RestorePlan[] ways =
        [
            empty,
            empty with
            {
                Origin = new RestoreOrigin(null, "/root/cattle.sql"),
            },
            etcd,
            etcd.With([], KubeadmStepsOf(etcd)),
            empty.With([], ObjectSteps()),
        ];
        var restores =
            from way in ways
            from subset in Enumerable.Range(0, 1 << others.Length)
            select others.Where((_, index) => ((subset >> index) & 1) == 1).Aggregate(way, (plan, add) => add(plan));
        return from plan in restores.Concat([replacing, replacing.With([], KubeadmStepsOf(replacing))])
            from isRehearsal in (bool[])[false, true]
            select PlanBarrier.Apply(
                RehearsalSteps.Apply(HostSteps.Apply(plan with { Kind = RestoreKind.Of(inPlace: false, isRehearsal) }))
            );
    }

    private static IReadOnlyList<RestoreStep> ObjectSteps() =>
        ObjectsSteps.For(
            new ObjectsInventory(),
            new ObjectsRestorePlan(new ObjectsSourceFacts(1, []), new ObjectsTargetFacts("api", "v1.34.3"))
        );

    private static RestorePlan WholeCluster()
    {
        var inventory = Plans.Inventory();
        inventory = inventory with
        {
            Hosts = [.. inventory.Hosts.Select((host, index) => host with { Roles = Roles(index) })],
            Keys = new KeysInventory
            {
                Bundles = new Dictionary<string, IReadOnlyList<string>> { ["pki"] = ["host-1"] },
            },
            Services = new ServicesInventory([
                new ServiceGroup(RoleNames.Rancher, ["rancher"]),
                new ServiceGroup(RoleNames.Master, ["kube-apiserver"]) { Containers = ["rancher-server"] },
                new ServiceGroup(RoleNames.Worker, ["kubelet"]),
            ]),
        };
        inventory = inventory with
        {
            LoadBalancer = new LoadBalancerInventory(
                "10.0.0.9",
                [new LoadBalancerRoute("rancher.example", "/", ["host-4"], LoadBalancerRoute.DefaultPort)]
            ),
        };
        var plan = LoadBalancerPlanner.Add(Plans.Of(Plans.Source with { HasV2Keys = true }, inventory));
        plan = plan.With([], KeysSteps.For(inventory, plan.Run)).With([], ServicesSteps.For(inventory));
        return PlanBarrier.Apply(WithDatabase(plan));
    }

    private static RestorePlan WithDatabase(RestorePlan plan)
    {
        var inventory = plan.Inventory with
        {
            MySql = new MySqlInventory { Host = "10.0.0.21", User = "root" },
        };
        return MySqlPlanner.Add(
            plan with
            {
                Inventory = inventory,
            },
            new MySqlSourceFacts([new SourceSchema("cattle", 1 << 30, 120)], "MariaDB 10.11.6", Plans.Now),
            new MySqlTargetFacts("10.0.0.21:3306", "MariaDB 10.11.6", new Dictionary<string, int>())
        );
    }

    private static IReadOnlyList<string> Roles(int index) =>
        [
            RoleNames.Etcd,
            index < 2 ? RoleNames.Master : RoleNames.Worker,
            .. index == 0 ? new[] { RoleNames.Rancher } : [],
        ];

    /// <summary>All steps that must finish before that step starts.</summary>
    private static HashSet<string> Before(RestorePlan plan, string step)
    {
        var steps = plan.Steps.ToDictionary(step => step.Id);
        var before = new HashSet<string>();
        var ahead = new Queue<string>(steps[step].After);
        while (ahead.TryDequeue(out var id))
        {
            if (before.Add(id))
            {
                steps[id].After.ToList().ForEach(ahead.Enqueue);
            }
        }

        return before;
    }
}

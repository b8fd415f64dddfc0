using Dr.Application.Configuration;
using Dr.Application.Recovery;
using Dr.Core.Tests.Drills;
using Dr.Drills;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Recovery.Running;
using Dr.Sources.Etcd.Planning;
using Dr.Sources.Machines.Planning;
using Dr.Sources.MySql.Planning;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Planning;

namespace Dr.Application.Tests.Planning;

public sealed class StepEstimatesTests
{
    private static readonly StepEstimates s_estimates = new(SourceModules.BuiltInParts);
    private static readonly RestorePlan s_past = Plans.Of(run: "run-20261101T031000Z-000001");

    [Fact]
    public void Without_an_earlier_run_nothing_is_guessed()
    {
        var plan = s_estimates.Apply(Plans.Of(), [], []);

        Assert.All(plan.Steps, step => Assert.Null(step.EstimatedSeconds));
        Assert.Null(plan.EstimatedSeconds);
    }

    [Fact]
    public void The_same_data_on_the_same_machines_takes_as_long_as_before_along_the_critical_path()
    {
        var plan = s_estimates.Apply(
            Plans.Of(),
            [Ended(s_past, step => step.Action == EtcdSteps.Restore ? 10 : 1)],
            []
        );

        // why: preflight, claim, fence and stage one after the other, five restores at once, start, quorum, verify, release
        Assert.Equal(4 + 10 + 4, plan.EstimatedSeconds);
    }

    [Fact]
    public void Twice_the_data_doubles_the_estimate_only_for_steps_that_scale_with_it()
    {
        var large = Plans.Of(Plans.Source with { DbSize = 2 * Plans.Source.LargestSize });

        var plan = s_estimates.Apply(large, [Ended(s_past, _ => 10.5)], []);

        Assert.Equal(20.5, plan.Steps.First(step => step.Action == EtcdSteps.Restore).EstimatedSeconds);
        Assert.Equal(10.5, plan.Steps.First(step => step.Action == HostSteps.Claim).EstimatedSeconds);
    }

    [Theory]
    [InlineData(20 << 10, 2 << 20, 18.4)]
    [InlineData(2 << 20, 20 << 10, 2.6)]
    public void The_time_to_start_a_small_cluster_is_not_scaled_with_its_data(long before, long now, double expected)
    {
        var plan = s_estimates.Apply(Of(now), [Ended(Of(before), _ => 10.5)], []);

        Assert.Equal(expected, plan.Steps.First(step => step.Action == EtcdSteps.Quorum).EstimatedSeconds!.Value, 0.1);

        static RestorePlan Of(long size) => Plans.Of(Plans.Source with { DbSize = size, SnapshotSize = size });
    }

    [Fact]
    public void A_service_takes_as_long_as_it_did_on_the_slowest_host()
    {
        var inventory = Plans.Inventory();
        inventory = inventory with { Services = new ServicesInventory([new ServiceGroup("etcd", ["kubelet"])]) };
        var plan = Plans.Of(inventory: inventory).With([], ServicesSteps.For(inventory));
        var past = Ended(plan, step => step.Host == "host-2" ? 7 : 2);

        var moved = plan with { Steps = [.. plan.Steps.Select(step => step with { Id = $"{step.Id}-new" })] };

        Assert.All(
            s_estimates.Apply(moved, [past], []).Steps.Where(step => step.Action == ServicesSteps.Start),
            step => Assert.Equal(7, step.EstimatedSeconds)
        );
    }

    [Fact]
    public void A_run_onto_these_machines_takes_precedence_over_a_newer_one_onto_others()
    {
        var plan = s_estimates.Apply(Plans.Of(), [Ended(Moved(s_past), _ => 1), Ended(s_past, _ => 3)], []);

        Assert.All(plan.Steps, step => Assert.Equal(3, step.EstimatedSeconds));
    }

    [Fact]
    public void One_slow_night_does_not_decide_alone()
    {
        var plan = s_estimates.Apply(
            Plans.Of(),
            [Ended(s_past, _ => 60), Ended(s_past, _ => 3), Ended(s_past, _ => 4)],
            []
        );

        Assert.All(plan.Steps, step => Assert.Equal(4, step.EstimatedSeconds));
    }

    [Fact]
    public void A_slower_link_increases_only_the_estimate_for_sending_the_file()
    {
        var size = Plans.Source.SnapshotSize * 5;
        var near = Sending(s_past, size / 2);
        var far = Sending(Moved(Plans.Of()), size / 20);

        var plan = s_estimates.Apply(far, [Ended(near, _ => 3)], []);

        Assert.All(
            plan.Steps,
            step => Assert.Equal(step.Action == EtcdSteps.Stage ? 21 : 3, step.EstimatedSeconds!.Value, 0.01)
        );
    }

    [Fact]
    public void A_transfer_that_beat_the_measured_speed_is_expected_to_do_so_again()
    {
        var speed = Plans.Source.SnapshotSize * 5 / 8;

        var plan = s_estimates.Apply(Sending(Moved(Plans.Of()), speed), [Ended(Sending(s_past, speed), _ => 4)], []);

        Assert.All(plan.Steps, step => Assert.Equal(4, step.EstimatedSeconds));
    }

    [Fact]
    public void A_member_on_this_machine_is_sent_nothing()
    {
        var plan = Sending(Plans.Of(), Plans.Source.SnapshotSize);
        plan = On(plan, host => host.Name == "host-1" ? host with { Kind = HostEntry.Local } : host);

        Assert.Equal(4, s_estimates.Apply(plan, [], []).LeastSeconds, 0.01);
    }

    [Fact]
    public void Before_the_first_run_only_the_transfer_time_is_estimated()
    {
        var plan = s_estimates.Apply(Sending(Plans.Of(), Plans.Source.SnapshotSize), [], []);

        Assert.Null(plan.EstimatedSeconds);
        Assert.Equal(5, plan.LeastSeconds, 0.01);
    }

    [Fact]
    public void Before_the_first_run_estimates_come_from_drills_preferring_real_machines_to_a_sandbox()
    {
        var plan = Plans.Of();
        var (sandbox, rehearsal) = (Held(DrillPlace.Sandbox, 10.5), Held(DrillPlace.Rehearsal, 5.5));

        var first = s_estimates.Apply(plan, [], [sandbox]);
        var second = s_estimates.Apply(plan, [], [sandbox, rehearsal]);
        var third = s_estimates.Apply(plan, [Ended(s_past, _ => 3)], [sandbox, rehearsal]);

        // why: the drills restored half as much
        Assert.Equal((10.5, 20.5, 20.5), Of(first));
        Assert.Equal((5.5, 10.5, 10.5), Of(second));
        Assert.Equal((3.0, 3.0, 3.0), Of(third));

        static (double?, double?, double?) Of(RestorePlan reported) =>
            (
                Seconds(reported, HostSteps.Claim),
                Seconds(reported, EtcdSteps.Stage),
                Seconds(reported, EtcdSteps.Restore)
            );

        static double? Seconds(RestorePlan reported, string action) =>
            reported.Steps.First(step => step.Action == action).EstimatedSeconds;
    }

    [Fact]
    public void Members_that_shared_one_machine_predict_only_the_snapshot_opening_time_for_other_machines()
    {
        var load = new RestoreStep(MySqlSteps.Load, "", [], "");
        var plan = Sending(Moved(Plans.Of()), Plans.Source.SnapshotSize).With([], [load]);

        var drilled = s_estimates.Apply(plan, [], [Held(DrillPlace.Sandbox, 10.5)]);
        var ran = s_estimates.Apply(plan, [Ended(s_past.With([], [load]), _ => 20.5)], []);

        // why: the drill restored half as much; five copies are sent in 5 s; a database is one server wherever it is
        Assert.Equal([(EtcdSteps.Stage, 25.5), (MySqlSteps.Load, 10.5)], Known(drilled));
        Assert.Equal([(EtcdSteps.Stage, 25.5), (MySqlSteps.Load, 20.5)], Known(ran));

        static IEnumerable<(string, double)> Known(RestorePlan reported) =>
            reported
                .Steps.Where(step => step.EstimatedSeconds is not null)
                .Select(step => (step.Action, step.EstimatedSeconds!.Value));
    }

    [Theory]
    [InlineData(VolumesSteps.Stage)]
    [InlineData(MySqlSteps.Changes)]
    public void The_estimate_grows_with_volumes_and_with_replayed_changes(string action)
    {
        var plan = s_estimates.Apply(Of(bytes: 3L << 30), [Ended(Of(bytes: 1L << 30), _ => 10.5)], []);

        Assert.Equal(30.5, plan.Steps[^1].EstimatedSeconds);

        RestorePlan Of(long bytes)
        {
            var snapshot = new VolumeSnapshot
            {
                Name = "shop/data",
                Volume = "data",
                Uid = "",
                Node = "a",
                IsPinned = true,
                Path = "/data",
                SnapshotPath = "/data",
                Snapshot = "",
                CapturedAt = Plans.Now,
                Files = 1,
                Bytes = bytes,
                AddedBytes = 0,
            };
            return Plans.Of().With([], [new RestoreStep(action, "", [], "")]) with
            {
                Volumes = new VolumesRestorePlan(false, [new(snapshot, "data", "/data", "a", "a")], []),
                MySql = new MySqlRestorePlan(new([]), new("", "", new Dictionary<string, int>()), [])
                {
                    ChangesSize = bytes,
                },
            };
        }
    }

    [Fact]
    public void A_plan_with_a_step_that_never_ran_has_no_estimate_and_its_other_steps_have()
    {
        var past = Ended(s_past, _ => 1);
        past = past with
        {
            Report = past.Report with { Steps = [.. past.Report.Steps.Where(time => time.Step != EtcdSteps.Verify)] },
        };

        var plan = s_estimates.Apply(Plans.Of(), [past], []);

        Assert.Null(plan.EstimatedSeconds);
        Assert.Equal(1, plan.Steps[0].EstimatedSeconds);
    }

    [Fact]
    public void The_critical_path_is_found_however_many_hosts_wait_for_one_another()
    {
        var steps = Plans.Crowd().Select(step => step with { EstimatedSeconds = 1 }).Reverse().ToList();

        Assert.Equal(10, CriticalPath.Total(steps));
    }

    /// <summary>Onto machines that are reached over ssh.</summary>
    private static RestorePlan Sending(RestorePlan plan, double bytesPerSecond) =>
        On(plan, host => host with { Kind = HostEntry.OverSsh }) with
        {
            Etcd = plan.RequiredEtcd with { SendBytesPerSecond = bytesPerSecond },
        };

    private static RestorePlan Moved(RestorePlan plan) => On(plan, host => host with { Address = $"{host.Address}9" });

    private static RestorePlan On(RestorePlan plan, Func<HostEntry, HostEntry> host) =>
        plan with
        {
            Inventory = plan.Inventory with { Hosts = [.. plan.Inventory.Hosts.Select(host)] },
        };

    private static DrillReport Held(DrillPlace place, double seconds)
    {
        IEnumerable<string> actions = [.. Plans.Of().Steps.Select(step => step.Action), MySqlSteps.Load];
        var steps = actions.Select(action => new DrillStep($"{action}@there", "", 0, seconds, "", true));
        return SampleDrills.Drill([.. steps]) with
        {
            Place = place,
            Sizes = new Dictionary<string, long> { [RestoreParts.Etcd] = Plans.Source.LargestSize / 2 },
        };
    }

    private static PastRun Ended(RestorePlan plan, Func<RestoreStep, double> seconds) =>
        new(
            plan,
            new RestoreReport
            {
                Run = plan.Run,
                Cluster = plan.Inventory.Cluster,
                Origin = plan.Origin,
                Degraded = false,
                Damaged = false,
                Steps = [.. plan.Steps.Select(step => new StepTime(step.Id, step.Title, seconds(step), ""))],
                Seconds = 0,
                Findings = [],
            }
        );
}

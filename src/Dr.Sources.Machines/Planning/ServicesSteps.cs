using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Recovery.Running;

namespace Dr.Sources.Machines.Planning;

/// <summary>The steps that stop and start the services other than etcd. Action names match the providers.</summary>
public static class ServicesSteps
{
    public const string Preflight = "services/preflight";
    public const string Stop = "services/stop";
    public const string Start = "services/start";

    /// <summary>The ID of the step that starts one role on one host.</summary>
    public static string StartOf(string role, string host) => $"{Start}/{role}@{host}";

    /// <summary>Whether the step starts Rancher, which owns the database.</summary>
    public static bool StartsRancher(RestoreStep step) => step.Id == StartOf(RoleNames.Rancher, step.Host ?? "");

    internal static IReadOnlyList<RestoreStep> For(Inventory inventory)
    {
        var groups = inventory.RequiredServices.Groups;
        List<RestoreStep> steps =
        [
            new RestoreStep(
                Preflight,
                "check that each host has its services",
                [],
                "nothing to undo: it only reads"
            ).BeforeBarriers(PlanBarrier.Checked),
            .. inventory
                .Hosts.Select(host => (host, Names: On(host, groups)))
                .Where(pair => !pair.Names.IsEmpty)
                .Select(pair =>
                    RestoreStep
                        .On(
                            pair.host.Name,
                            Stop,
                            $"stop {pair.Names}",
                            [Preflight],
                            $"{pair.Names.ToStart()} on {pair.host.Name}"
                        )
                        .AfterBarriers(PlanBarrier.Checked, PlanBarrier.Claimed, PlanBarrier.Staged)
                        .BeforeBarriers(PlanBarrier.ServicesStopped)
                ),
        ];
        IReadOnlyList<string> before = [.. steps.Skip(1).Select(step => step.Id)];
        foreach (var group in groups)
        {
            List<RestoreStep> started =
            [
                .. inventory
                    .Hosts.Where(host => host.Roles.Contains(group.Role))
                    // Rancher waits only for its database and for its own host, where a Docker restart would kill it.
                    .Select(host =>
                        StartOn(host, group, group.Role == RoleNames.Rancher ? DoneFor(host, steps) : before)
                    ),
            ];
            steps.AddRange(started);
            before = started.Count > 0 ? [.. started.Select(step => step.Id)] : before;
        }

        return steps;
    }

    /// <summary>In the order in which they are started on that host.</summary>
    public static ServiceNames On(HostEntry host, IReadOnlyList<ServiceGroup> groups)
    {
        var theirs = groups.Where(group => host.Roles.Contains(group.Role)).ToList();
        return new ServiceNames(
            [.. theirs.SelectMany(group => group.Units).Distinct()],
            [.. theirs.SelectMany(group => group.Containers).Distinct()]
        );
    }

    /// <summary>The services that the host runs only for Rancher. Docker counts as shared, even with groups that do not list it.</summary>
    public static ServiceNames OfRancherAlone(HostEntry host, IReadOnlyList<ServiceGroup> groups)
    {
        var parts = groups.ToLookup(group => group.Role == RoleNames.Rancher);
        var rancher = On(host, [.. parts[true]]);
        var others = On(host, [.. parts[false]]);
        return new ServiceNames(
            [.. rancher.Units.Except(others.Units).Where(unit => others.IsEmpty || !ServiceNames.IsDocker(unit))],
            [.. rancher.Containers.Except(others.Containers)]
        );
    }

    /// <summary>
    /// The services to start for a group. If Docker was down when services were stopped, starting it restarts its old containers. Rancher
    /// must stay stopped until its own step, or it would write to a partly loaded database.
    /// </summary>
    public static ServiceNames ToStart(StepContext context, ServiceGroup group)
    {
        var inventory = context.Plan.Inventory;
        var host = inventory.Host(context.Step.Host!);
        return group.Role == RoleNames.Rancher || context.HadEnded(StartOf(RoleNames.Rancher, host.Name))
            ? group.Names
            : group.Names with
            {
                Later = OfRancherAlone(host, inventory.RequiredServices.Groups).Containers,
            };
    }

    private static IReadOnlyList<string> DoneFor(HostEntry host, List<RestoreStep> steps) =>
        [
            .. steps
                .Where(step =>
                    step.Action == Stop
                    || step.Host == host.Name
                    || step.Id.StartsWith(StartOf(RoleNames.Database, ""), StringComparison.Ordinal)
                )
                .Select(step => step.Id),
        ];

    private static RestoreStep StartOn(HostEntry host, ServiceGroup group, IReadOnlyList<string> after) =>
        new RestoreStep(
            StartOf(group.Role, host.Name),
            // The title omits the URL, because a resume may use a different one.
            $"start {group.Names}" + (group.Ready is null ? "" : " and wait until it answers"),
            Start,
            after,
            $"{group.Names.ToStop()} on {host.Name}",
            host.Name
        ).AfterBarriers(PlanBarrier.FilesPlaced, PlanBarrier.StateRestored, PlanBarrier.PortsFree(host.Name)).AfterBarriers(group.Role == RoleNames.Rancher ? [PlanBarrier.DatabaseRestored] : []).BeforeBarriers(PlanBarrier.Finished);
}

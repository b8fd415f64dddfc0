using Dr.Findings;
using Dr.Infrastructure.KubernetesApi;
using Dr.Infrastructure.Wording;
using Dr.LiveCluster.Workloads;
using Dr.Recovery.Running;
using Dr.Runs;
using Dr.Sources.Kubernetes.Planning;

namespace Dr.Sources.Kubernetes.Recovery;

/// <summary>Waits until the restored workloads are ready, and reports those that are not when the limit is reached.</summary>
internal sealed class WaitAction(TargetCluster target, TimeProvider clock) : IStepAction
{
    // A container without a readiness probe is ready from its start until it crashes.
    private static readonly TimeSpan s_stable = TimeSpan.FromSeconds(10);

    // Events have the time of another machine, in whole seconds.
    private static readonly TimeSpan s_clockSkew = TimeSpan.FromMinutes(1);

    public string Name => ObjectsSteps.Wait;

    public string Phase => Phases.Start;

    public bool RerunOnResume => true;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var seen = await ObserveAsync(context, cancellationToken);
        return StepOutcome.With(
            $"{seen}",
            seen,
            FindingList.Shorten(seen.NotReady.Select(workload => NotReady(workload, context)))
        );
    }

    private async Task<WorkloadsObservation> ObserveAsync(StepContext context, CancellationToken cancellationToken)
    {
        var listed = context.Facts<ListedWorkloads>(ObjectsSteps.Workloads);
        var refused = context.Facts<WaveResult>(ObjectsSteps.Load).NotWritten;
        var written = listed.Written.ExceptBy(refused, pair => pair.Key).Select(pair => pair.Value).ToHashSet();
        var claims = IRestoredVolumes.ClaimsIn(context).ToHashSet();
        if (target.Inventory.Wait is not { Ticks: > 0 } limit)
        {
            return NotChecked("--wait is 0");
        }

        using var client = await target.ConnectAsync(cancellationToken);
        var since = context.Plan.PlannedAt - s_clockSkew;
        var reader = new WorkloadReader(client, written, claims, listed.EarlierPods, since);
        try
        {
            var path = ApiPath.With(ApiPath.Of(ApiTypes.Nodes, null), ("limit", "1"));
            if ((await client.GetJsonAsync("list nodes", path, cancellationToken)).ListAt("items").Count == 0)
            {
                return NotChecked("the cluster has no nodes");
            }

            var seen = await PollAsync(reader, limit, context, cancellationToken);
            return await new ApplicationWorkloads(client, context.Plan, written).AddAsync(seen, cancellationToken);
        }
        catch (ClusterException exception) when (exception.Kind == ClusterErrorKind.Forbidden)
        {
            return NotChecked(exception.Message);
        }

        WorkloadsObservation NotChecked(string reason) =>
            new([], []) { NotChecked = written.Count + claims.Count > 0 ? reason : null };
    }

    private async Task<WorkloadsObservation> PollAsync(
        WorkloadReader reader,
        TimeSpan limit,
        StepContext context,
        CancellationToken cancellationToken
    )
    {
        var poll = new Poll(clock, limit) { Progress = context.Report };
        var readySince = new Dictionary<string, TimeSpan>();
        while (true)
        {
            var now = poll.Elapsed;
            var all = await reader.ReadAsync(cancellationToken);
            readySince = all.Where(workload => workload.Problem is null)
                .ToDictionary(workload => workload.Name, workload => readySince.GetValueOrDefault(workload.Name, now));
            var stable = readySince.Where(pair => now - pair.Value >= s_stable).Select(pair => pair.Key).ToHashSet();
            // A workload that became ready in time may complete its stable period after the limit.
            var isSettling = readySince.Any(pair => pair.Value <= limit && !stable.Contains(pair.Key));
            if (stable.Count == all.Count || (now >= limit && !isSettling))
            {
                return Summarize(all, stable);
            }

            poll.Report(Describe(all));
            await poll.PauseAsync(cancellationToken);
        }
    }

    private static string Describe(IReadOnlyList<Readiness> all) =>
        all.FirstOrDefault(workload => workload.Problem is not null) is { } first
            ? $"{all.Count(workload => workload.Problem is null)} of {all.Count} ready; {first.Name}: {first.Problem}"
            : $"all are ready, and must stay ready for {HumanText.Duration(s_stable)}";

    private static WorkloadsObservation Summarize(IReadOnlyList<Readiness> all, HashSet<string> stable) =>
        new(
            [.. stable.Order(StringComparer.Ordinal)],
            [
                .. all.ExceptBy(stable, workload => workload.Name)
                    .Select(workload => new UnreadyWorkload(
                        workload.Name,
                        workload.Problem ?? $"it has been ready for less than {HumanText.Duration(s_stable)}"
                    )),
            ]
        );

    private static Finding NotReady(UnreadyWorkload workload, StepContext context) =>
        new(
            Severity.Warning,
            Codes.Objects.WorkloadNotReady,
            workload.Name,
            $"is not ready: {workload.Reason}",
            $"read `kubectl -n {workload.Name.Split('/')[1]} describe pods`; `dr-restore resume {context.Plan.Run}` waits again"
        );
}

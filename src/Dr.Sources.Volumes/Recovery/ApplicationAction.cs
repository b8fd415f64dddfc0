using System.Text.Json;
using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.Hosts;
using Dr.Json;
using Dr.LiveCluster.Rebuild;
using Dr.LiveCluster.Verification;
using Dr.LiveCluster.Workloads;
using Dr.Recovery;
using Dr.Recovery.Running;
using Dr.Runs;
using Dr.Sources.Volumes.Planning;
using Dr.Sources.Volumes.Transfers;
using Dr.Stores;

namespace Dr.Sources.Volumes.Recovery;

/// <summary>Restores the volumes of one namespace in a rebuilt cluster, and waits until it serves. If that fails, the run continues without it.</summary>
internal sealed class ApplicationAction(
    ApplicationFiles files,
    DatabasesAction databases,
    TargetApi api,
    TimeProvider clock
) : IStepAction
{
    private static readonly TimeSpan s_outage = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan s_retry = TimeSpan.FromSeconds(15);

    private readonly ApplicationBoard _board = new(files.Transfers, clock);

    public string Name => RebuildSteps.Application;

    public string Phase => Phases.RestoreApplications;

    public bool RerunOnResume => true;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var name = RebuildSteps.ApplicationOf(context.Step);
        var volumes = context.Plan.RequiredVolumes.Of(name);
        var steps = new NestedSteps(context with { Plan = context.Plan with { Volumes = volumes } });
        var startedAt = context.Earlier.FirstOrDefault(entry => entry.Step == context.Step.Id)?.At ?? clock.GetUtcNow();
        var application = new RestoredApplication(name, volumes.Snapshots().Sum(snapshot => snapshot.Bytes));
        await using var reporting = _board.Follow(context);
        VolumesObservation? restored = null;
        try
        {
            restored = await RestoreAsync(steps, cancellationToken);
        }
        catch (DrException exception) when (!cancellationToken.IsCancellationRequested)
        {
            context.Report($"{exception.Message}; hint: {exception.Hint}");
            var failed = application with { Problem = ApplicationBoard.Failed };
            return StepOutcome.With(
                ApplicationBoard.Failed,
                new ApplicationFacts(failed, startedAt, null, RecoveryResults.In(context.Before)),
                [.. volumes.Snapshots().Select(snapshot => VolumeFindings.Failed(context.Plan, snapshot, exception))]
            );
        }
        finally
        {
            files.Transfers.CancelReservations(volumes.Fills);
            _board.Set(name, restored is null ? ApplicationBoard.Failed : ApplicationBoard.Starting);
        }

        var before = context.Before?.Facts?.Deserialize<ApplicationFacts>(DrJson.Line)?.Application;
        var recovered = new[] { VolumesSteps.Recover, VolumesSteps.Fill }.SelectMany(step =>
            RecoveryResults.In(steps.Context.Ended.GetValueOrDefault(step))
        );
        application = application with { RestoredAt = before?.RestoredAt ?? clock.GetUtcNow() };
        var (state, problem, queried) = await AwaitAsync(name, steps, cancellationToken);
        _board.Set(name, state);
        application = problem is null
            ? application with
            {
                AnsweredAt = before?.AnsweredAt ?? clock.GetUtcNow(),
            }
            : application with
            {
                Problem = $"{state}: {problem}",
            };
        return StepOutcome.With(
            application.Problem ?? state,
            new ApplicationFacts(application, startedAt, restored with { Databases = queried }, [.. recovered]),
            [.. steps.Outcomes.SelectMany(outcome => outcome.Findings)]
        );
    }

    // A transfer of hours must outlast the reboot of its node, and an outage of the store.
    private async Task<VolumesObservation> RestoreAsync(NestedSteps steps, CancellationToken cancellationToken)
    {
        var context = steps.Context;
        var volumes = context.Plan.RequiredVolumes;
        var wasDown = volumes.Targets.Any(target =>
            context.Facts<VolumeGates>(RebuildSteps.Close).States[target.Volume] == GateState.Unknown
        );
        var outage = new Poll(clock, s_outage, s_retry) { Progress = context.Report };
        var reached = -1L;
        while (true)
        {
            try
            {
                return await files.RestoreAsync(steps, cancellationToken);
            }
            catch (DrException exception)
                when (!wasDown
                    && exception is HostException { IsUnreachable: true } or StoreException { IsTransient: true }
                )
            {
                if (volumes.Snapshots().Sum(snapshot => files.Transfers[snapshot].Done) is var done && done > reached)
                {
                    reached = done;
                    outage.Restart();
                }

                outage.Report($"trying again: {exception.Message}");
                if (!await outage.NextAsync(cancellationToken))
                {
                    throw;
                }
            }
        }
    }

    private async Task<(string State, string? Problem, IReadOnlyList<DatabaseObservation> Databases)> AwaitAsync(
        string name,
        NestedSteps steps,
        CancellationToken cancellationToken
    )
    {
        var workloads = AwaitWorkloadsAsync(name, steps.Context, cancellationToken);
        var querying = QueryAsync(steps, cancellationToken);
        var first = await Task.WhenAny(workloads, querying);
        await Task.WhenAll(workloads, querying);
        var queried = await querying;

        // Its pods may have waited for another application, such as a registry, for longer than a database gets.
        if (
            first == querying
            && queried.Any(database => database.IsServing == false)
            && (await workloads).All(workload => workload.Problem is null)
        )
        {
            queried = await QueryAsync(steps, cancellationToken);
        }

        var problems = steps
            .Outcomes.SelectMany(outcome => outcome.Findings)
            .Where(finding => finding.Code is Codes.Volumes.RestoreFailed or Codes.Volumes.NotRestored)
            .Select(finding => $"{finding.Subject} was not restored")
            .Concat(
                (await workloads)
                    .Where(workload => workload.Problem is not null)
                    .Select(workload => $"{workload.Name}: {workload.Problem}")
            )
            .Concat(
                queried
                    .Where(database => database.IsServing == false)
                    .Select(database => $"the database {database.Name} does not serve")
            );
        return problems.FirstOrDefault() is { } problem ? (ApplicationBoard.NotServing, problem, queried)
            : (await workloads).Count > 0 || queried.Any(database => database.IsServing == true)
                ? (ApplicationBoard.Serving, null, queried)
            : (ApplicationBoard.NotChecked, "it has its files, and no workload that Dr waits for", queried);
    }

    private async Task<IReadOnlyList<DatabaseObservation>> QueryAsync(
        NestedSteps steps,
        CancellationToken cancellationToken
    )
    {
        if (steps.Context.Plan.RequiredVolumes.Databases.Count == 0)
        {
            return [];
        }

        await steps.RunAsync(databases, null, cancellationToken);
        return steps.Context.Facts<DatabaseObservations>(databases.Name).Databases;
    }

    private async Task<IReadOnlyList<Readiness>> AwaitWorkloadsAsync(
        string name,
        StepContext context,
        CancellationToken cancellationToken
    )
    {
        if (
            ExpectedCluster.In(context) is not { } expected
            || expected.Workloads.All(workload => workload.Split('/')[1] != name)
        )
        {
            return [];
        }

        // It may need another application, so its time runs only when all have their files.
        using var client = await api.ConnectAsync(cancellationToken);
        return await new HealthReader(client, context.Plan, expected, name).AwaitWorkloadsAsync(
            () => _board.IsTransferring,
            cancellationToken
        );
    }
}

/// <param name="StartedAt">When its step first began. The control plane and the nodes were up by then.</param>
/// <param name="Volumes">Null if it has failed.</param>
/// <param name="Databases">Read as <see cref="RecoveryResults"/>.</param>
internal sealed record ApplicationFacts(
    RestoredApplication Application,
    DateTimeOffset StartedAt,
    VolumesObservation? Volumes = null,
    IReadOnlyList<RecoveryResult>? Databases = null
);

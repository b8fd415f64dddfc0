using Dr.Application.Configuration;
using Dr.Application.Recovery;
using Dr.Errors;
using Dr.Infrastructure.CommandLine;
using Dr.Modules.Restores;
using Dr.Recovery;
using Dr.Recovery.Running;
using Dr.Restore.Views;

namespace Dr.Restore.Commands;

/// <summary>Restores the applications of a <see cref="Batch"/>, one after the other. One that fails does not stop the rest.</summary>
/// <param name="runs">The folder of all runs.</param>
internal sealed class BatchRestore(Invocation invocation, string runs)
{
    /// <param name="consent">Null to show the plans, and change nothing.</param>
    public async Task<ErrorCode?> StartAsync(
        ApplicationRequest request,
        Consent? consent,
        CancellationToken cancellationToken
    )
    {
        var survey = new BatchSurvey(invocation, request, await ReadTargetAsync(request, cancellationToken));
        var batch = new Batch(
            RunId.New(invocation.Clock, invocation.ProgramEnvironment.Random),
            request,
            await survey.RunAsync(cancellationToken)
        );
        if (consent?.IsGiven(invocation) != true)
        {
            // Each application is planned again in its turn, because those before it change the cluster.
            var preview = await EachAsync(
                batch,
                (entry, composition) => PreviewAsync(batch, entry, composition, cancellationToken),
                cancellationToken
            );
            if (consent is null)
            {
                invocation.Write(preview, console => preview.ShowPlans(console, invocation));
                return null;
            }

            await invocation.ConfirmAsync(
                console => preview.ShowPlans(console, invocation),
                $"{request.Cluster}",
                cancellationToken
            );
        }

        return await RunAsync(batch.Save(runs), cancellationToken);
    }

    /// <summary>Continues the runs that have not succeeded, and starts those that are left.</summary>
    public async Task<ErrorCode?> ResumeAsync(Batch batch, CancellationToken cancellationToken)
    {
        var target = await ReadTargetAsync(batch.Request, cancellationToken);
        if (target.Uid != batch.Request.TargetUid)
        {
            throw new DrException(
                ErrorCode.Usage,
                $"cannot resume {batch.Run}: {batch.Request.Target.Kubeconfig} now leads to another cluster",
                "put the earlier kubeconfig there, or start a new restore"
            );
        }

        var entries = batch.Applications.Select(entry =>
            entry with
            {
                Skipped = FindLaterRun(batch, entry, target) ?? entry.Skipped,
            }
        );
        return await RunAsync(batch with { Applications = [.. entries] }, cancellationToken);
    }

    /// <returns>Null unless another run has written its files since the batch began. They may be in use by now.</returns>
    private RestoreItem? FindLaterRun(Batch batch, BatchEntry entry, TargetApplications target)
    {
        var later = target
            .RunsIn(entry.Name)
            .Where(run => run != entry.Run && string.CompareOrdinal($"{run}", $"{batch.Run}") > 0)
            .ToList();
        var row = BatchReport.RowOf(entry.Name);
        var names = string.Join(", ", later);
        return later.Count == 0 ? null
            : later.TrueForAll(HasRestored) ? row with { IsKept = true, Reason = $"{names} has restored it since" }
            : row.AtBest(ItemState.NotChecked, $"{names} has changed its files since, so it is left as it is");

        bool HasRestored(RunId run) =>
            RunFolder.Exists(runs, run)
            && RunFolder.Find(runs, run) is var (folder, plan)
            && plan.Inventory.Rollback?.Undoes is null
            && folder.FindPast()?.Report is { Degraded: false };
    }

    private Task<TargetApplications> ReadTargetAsync(ApplicationRequest request, CancellationToken cancellationToken) =>
        TargetApplications.ReadAsync(
            new() { Kubeconfig = request.Target.Kubeconfig, Context = request.Target.Context },
            invocation.Clock,
            cancellationToken
        );

    private async Task<ErrorCode?> RunAsync(Batch batch, CancellationToken cancellationToken)
    {
        var resume = string.Join(' ', [$"dr-restore resume {batch.Run}", .. RescueOptions.Repeat(invocation)]);
        invocation.Note($"run: {batch.Run}; if it is interrupted, run `{resume}`");
        var report = await EachAsync(batch, RestoreAsync, cancellationToken) with { Run = batch.Run, Resume = resume };
        invocation.Write(report, console => report.Show(console, runs, invocation));
        return report.Outcome;

        async Task<BatchResult> RestoreAsync(BatchEntry entry, RestoreComposition composition)
        {
            if (entry.Run is { } run && RunFolder.Exists(runs, run))
            {
                var (folder, earlier) = RunFolder.Find(runs, run);
                UndoneRun.RefuseResume(run, folder);
                return folder.FindPast()?.Report is { Degraded: false } done
                    ? BatchResult.Of(entry.Name, entry.Bytes, done)
                    : await ExecuteAsync(
                        entry,
                        composition,
                        earlier,
                        async restoring =>
                            await restoring.ResumeAsync(
                                run,
                                await composition.SourceOfAsync(earlier, null, cancellationToken),
                                cancellationToken
                            ),
                        cancellationToken
                    );
            }

            var (plan, source) = await PlanAsync(batch, entry, composition, cancellationToken);
            batch = batch.With(entry.Name, plan.Run).Save(runs);
            return await ExecuteAsync(
                entry,
                composition,
                plan,
                restoring => restoring.RunAsync(plan, source, cancellationToken),
                cancellationToken
            );
        }
    }

    private async Task<BatchResult> PreviewAsync(
        Batch batch,
        BatchEntry entry,
        RestoreComposition composition,
        CancellationToken cancellationToken
    ) =>
        new(entry.Name, entry.Bytes, BatchReport.RowOf(entry.Name))
        {
            Plan = (await PlanAsync(batch, entry, composition, cancellationToken)).Plan,
        };

    private async Task<(RestorePlan Plan, RestoreSource Source)> PlanAsync(
        Batch batch,
        BatchEntry entry,
        RestoreComposition composition,
        CancellationToken cancellationToken
    )
    {
        var cluster = invocation.ReadConfiguration().Cluster($"{batch.Request.Cluster}");
        var (plan, source) = await new ItemPlanner(invocation, cluster).PlanAsync(
            composition,
            batch.Request.For(entry.Name, cluster),
            cancellationToken
        );
        return (plan with { Batch = batch.Run }, source);
    }

    private async Task<BatchResult> ExecuteAsync(
        BatchEntry entry,
        RestoreComposition composition,
        RestorePlan plan,
        Func<ClusterRestore, Task<RestoreReport>> restore,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return BatchResult.Of(entry.Name, entry.Bytes, await composition.ExecuteAsync(restore));
        }
        catch (DrException exception)
            when (exception is not LeaseHeldException && !cancellationToken.IsCancellationRequested)
        {
            await ClaimedHosts.ReleaseAsync(plan, invocation.Clock, cancellationToken);
            return BatchResult.Of(entry.Name, entry.Bytes, exception) with { Run = plan.Run };
        }
    }

    private async Task<BatchReport> EachAsync(
        Batch batch,
        Func<BatchEntry, RestoreComposition, Task<BatchResult>> work,
        CancellationToken cancellationToken
    )
    {
        var results = new List<BatchResult>();
        var wanted = batch.Applications.Where(entry => entry.Skipped is null).ToList();
        foreach (var entry in wanted)
        {
            invocation.Note($"namespace/{entry.Name}, {results.Count + 1} of {wanted.Count}");
            using var composition = new RestoreComposition(invocation)
            {
                Kind = RestoreKind.Items,
                ClusterUid = batch.Request.SourceUid,
            };
            await using var sandbox = composition.SandboxOf($"{batch.Request.Cluster}");
            try
            {
                results.Add(await work(entry, composition));
            }
            catch (DrException exception) when (!cancellationToken.IsCancellationRequested)
            {
                results.Add(BatchResult.Of(entry.Name, entry.Bytes, exception));
            }
        }

        var skipped = batch
            .Applications.Except(wanted)
            .Select(entry => new BatchResult(entry.Name, entry.Bytes, entry.Skipped!));
        return new(batch.Request.Cluster, [.. results, .. skipped]);
    }
}

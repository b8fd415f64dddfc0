using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.Wording;
using Dr.Runs;
using Dr.Sources.Volumes.Gateway;

namespace Dr.Sources.Volumes.Restic;

/// <summary>Runs backup scripts on one node, for as long as they make progress.</summary>
/// <param name="Timeout">For one script, with or without progress; null for none.</param>
internal sealed record NodeBackup(
    NodeRestic Restic,
    ResticWriter Writer,
    VolumeTools Tools,
    TimeSpan? Timeout,
    IProgress<RunEvent> Progress
)
{
    /// <summary>One restic must leave some of the writer's uploads to the others.</summary>
    public const string Connections = "--option=rest.connections=3";

    // restic prints its status every two seconds, despite --quiet. A script calls `lower` unless an application waits for it.
    private const string Prelude = """
        export RESTIC_PROGRESS_FPS=0.5
        lower() { renice -n 10 -p $$; ionice -c 2 -n 7 -p $$; echo 1000 >/proc/$$/oom_score_adj; } >/dev/null 2>&1

        """;

    /// <param name="step">The step whose progress is reported.</param>
    /// <inheritdoc cref="NodeRestic.RunAsync"/>
    public async Task<HostResult> RunAsync(
        string step,
        string script,
        IReadOnlyList<string> parameters,
        TimeSpan grace,
        CancellationToken cancellationToken,
        params IReadOnlyList<string> lines
    )
    {
        // The grace covers the hooks, which show no progress.
        var limit = Tools.StallTimeout + grace;
        using var stalled = new CancellationTokenSource(limit, Tools.Clock);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, stalled.Token);
        await using var output = new BackupOutput(step, Tools.Clock, Advanced);
        try
        {
            var timeout = Timeout ?? System.Threading.Timeout.InfiniteTimeSpan;
            var result = await Restic
                .With(output)
                .RunAsync(
                    GatewayRights.Append(Writer),
                    Prelude + script,
                    parameters,
                    timeout,
                    grace,
                    stop.Token,
                    lines
                );
            return result with { Output = output.Kept };
        }
        catch (OperationCanceledException)
            when (stalled.IsCancellationRequested && !cancellationToken.IsCancellationRequested)
        {
            throw new HostException(
                $"the copy on {Restic.Host.Name} made no progress for {HumanText.Duration(Tools.StallTimeout)}",
                "check the node's disks and mounts; the next backup continues the copy"
            );
        }

        void Advanced(RunEvent progress)
        {
            stalled.CancelAfter(limit);
            Progress.Report(progress);
        }
    }
}

using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.Wording;
using Dr.Modules.Nodes;
using Dr.Node.Protocol;
using Dr.Runs;
using Dr.Sources.Volumes.Gateway;

namespace Dr.Sources.Volumes.Restic;

/// <summary>Runs sessions of dr-node that write to the repository, for as long as they make progress.</summary>
/// <param name="Timeout">For one session, with or without progress; null for none.</param>
internal sealed record NodeBackup(
    NodeRestic Restic,
    NodeProgram Program,
    ResticWriter Writer,
    VolumeTools Tools,
    TimeSpan? Timeout,
    IProgress<RunEvent> Progress
)
{
    // A copy holds nothing that production waits for, unless it has hooks. It outlasts every outage that its SSH connection does.
    private static readonly TimeSpan s_silence = TimeSpan.FromSeconds(60);

    private static readonly TimeSpan s_cleanup = TimeSpan.FromSeconds(10);

    /// <param name="step">The step whose progress is reported.</param>
    /// <param name="hookTime">How long its hooks may take together. They show no progress, and they finish when it is cancelled.</param>
    /// <inheritdoc cref="NodeRestic.WithGatewayAsync"/>
    public async Task<T> RunAsync<T>(
        string step,
        TimeSpan hookTime,
        Func<BackupSession, CancellationToken, Task<T>> run,
        CancellationToken cancellationToken
    )
    {
        var ending = hookTime + s_cleanup;
        var stallLimit = Tools.StallTimeout + ending;
        using var stalled = new CancellationTokenSource(stallLimit, Tools.Clock);
        using var late = new CancellationTokenSource(Timeout ?? System.Threading.Timeout.InfiniteTimeSpan, Tools.Clock);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, stalled.Token, late.Token);
        try
        {
            return await Restic.WithGatewayAsync(GatewayRights.Append(Writer), RunSessionAsync);
        }
        catch (OperationCanceledException)
            when (stop.IsCancellationRequested && !cancellationToken.IsCancellationRequested)
        {
            throw late.IsCancellationRequested ? Restic.Late(Timeout!.Value) : Stalled();
        }

        async Task<T> RunSessionAsync(RepositoryAccess access)
        {
            await using var node = Program.Start(OptionsFor(access, ending));
            await using var output = new ResticProgress(step, Tools.Clock, Advanced);
            var work = await node.RequestAsync(new CreateWorkDirectory($"{Restic.Folder}/restic."), stop.Token);
            return await run(new BackupSession(node, $"{Restic.Folder}/restic", work.Path, access, output), stop.Token);
        }

        void Advanced(RunEvent progress)
        {
            stalled.CancelAfter(stallLimit);
            Progress.Report(progress);
        }
    }

    private static SessionOptions OptionsFor(RepositoryAccess access, TimeSpan ending) =>
        new()
        {
            ReplyTimeout = System.Threading.Timeout.InfiniteTimeSpan,
            Silence = s_silence,
            Ending = ending,
            Forward = access.Forward,
            OutputLimit = NodeRestic.OutputLimit,
        };

    private HostException Stalled() =>
        new(
            $"the copy on {Restic.Host.Name} made no progress for {HumanText.Duration(Tools.StallTimeout)}",
            "check the node's disks and mounts; the next backup continues the copy"
        );
}

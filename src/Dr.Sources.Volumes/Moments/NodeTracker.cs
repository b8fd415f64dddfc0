using System.Text.Json.Nodes;
using Dr.Errors;
using Dr.Infrastructure.Hosts;
using Dr.Modules.Nodes;
using Dr.Node.Protocol;
using Dr.Sources.Volumes.Databases;
using Dr.Sources.Volumes.Editing;
using Dr.Sources.Volumes.Restic;

namespace Dr.Sources.Volumes.Moments;

/// <summary>The session in which one node sets aside the changes of a namespace's volumes. What fails becomes a <see cref="MomentVolume.Failure"/>.</summary>
internal sealed class NodeTracker(SessionHost node, CancellationToken cancellationToken) : IAsyncDisposable
{
    private const int BaselinePartSize = 1 << 20;

    // The node bounds its own work, unless a mount hangs.
    private static readonly TimeSpan s_replyTimeout = TimeSpan.FromMinutes(10);

    private CopySession? _session;
    private SnapshotDirectory? _copies;
    private DrException? _ended;

    public Task TrackAsync(MomentVolume volume, OpenVolume directory, IReadOnlyList<string> skipped, byte[] baseline) =>
        TryAsync(
            [volume],
            async () =>
            {
                await RequestAsync(new TrackVolume(volume.Name, directory, skipped, volume.IsQuiet));
                foreach (var part in baseline.Chunk(BaselinePartSize))
                {
                    await RequestAsync(new AddBaseline(volume.Name, part));
                }
            }
        );

    public Task IgnoreAsync(MomentVolume volume, IEnumerable<string> prefixes) =>
        TryAsync([volume], () => RequestAsync(new IgnorePaths(volume.Name, [.. prefixes.Select(TreeName.KeyOf)])));

    public async Task<RoundEnded> RunAsync(RoundKind kind, List<MomentVolume> volumes, bool isFrozen)
    {
        var ended = new RoundEnded([], TimeSpan.Zero);
        var request = new RunRound(kind, volumes.ConvertAll(volume => volume.Name)) { IsFrozen = isFrozen };
        await TryAsync(volumes, async () => ended = await RequestAsync(request));
        foreach (var round in ended.Volumes)
        {
            volumes.First(volume => volume.Name == round.Volume).Record(round);
        }

        return ended;
    }

    /// <inheritdoc cref="EndTracking"/>
    public Task EndAsync(List<MomentVolume> volumes) => TryAsync(volumes, () => RequestAsync(new EndTracking()));

    /// <summary>Stores what was set aside, and puts it into the volume's snapshot.</summary>
    public Task ApplyAsync(MomentVolume volume, SnapshotPatch patch) =>
        TryAsync(
            [volume],
            async () =>
            {
                ChangesRead page;
                do
                {
                    page = await RequestAsync(new ReadChanges(volume.Name));
                    foreach (var directory in page.Directories)
                    {
                        await patch.ApplyAsync(directory, file => StoreAsync(file, patch.Editor), cancellationToken);
                    }
                } while (page.Directories.Count > 0);
                await patch.CompleteAsync(page, cancellationToken);
            }
        );

    public ValueTask DisposeAsync() => _session?.DisposeAsync() ?? ValueTask.CompletedTask;

    private static async Task TryAsync(List<MomentVolume> volumes, Func<Task> step)
    {
        try
        {
            if (volumes.Exists(volume => volume.Failure is null))
            {
                await step();
            }
        }
        catch (DrException exception) when (exception is HostException or SourceUnavailableException)
        {
            volumes.ForEach(volume => volume.Failure ??= exception);
        }
    }

    // One run of restic stores the copies of all volumes.
    private async Task<JsonObject?> StoreAsync(ChangedFile file, SnapshotEditor editor)
    {
        if (file.Reader is { } arguments)
        {
            var output = await _session!.StoreOutputAsync(arguments, cancellationToken);
            return (await editor.OpenAsync(output, cancellationToken)).NodeOf(StoredPart.Output);
        }

        if (_copies is null)
        {
            var part = await _session!.StoreAsync([_session.Scratch], cancellationToken);
            _copies = await (await editor.OpenAsync(part, cancellationToken)).OpenAsync(
                _session.Scratch,
                cancellationToken
            );
        }

        return _copies.NodeOf(file.Copy!);
    }

    private async Task<TReply> RequestAsync<TReply>(NodeRequest<TReply> request)
        where TReply : NodeMessage
    {
        if (_ended is not null)
        {
            throw _ended;
        }

        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        stop.CancelAfter(s_replyTimeout);
        try
        {
            _session ??= await CopySession.StartAsync(
                node,
                new ReserveSpace(null, node.Folder, Needed: 0),
                null,
                stop.Token
            );
            return await _session.RequestAsync(request, stop.Token);
        }
        catch (Exception exception) when (IsTimeout(exception))
        {
            // A late reply would be taken for that of the next request.
            throw _ended = new SourceUnavailableException(
                $"{node.Host.Name} did not set its changes aside in time",
                "check the node's disks and mounts"
            );
        }
    }

    private bool IsTimeout(Exception exception) =>
        exception is OperationCanceledException or { InnerException: NodeException { Kind: FailureKind.NoReply } }
        && !cancellationToken.IsCancellationRequested;
}

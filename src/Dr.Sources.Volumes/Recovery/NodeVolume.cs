using System.Text;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.NodeAccess;
using Dr.Recovery;
using Dr.Sources.Volumes.Databases;
using Dr.Sources.Volumes.Differences;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Gateway;
using Dr.Sources.Volumes.Planning;
using Dr.Sources.Volumes.Restic;
using Dr.Sources.Volumes.Transfers;

namespace Dr.Sources.Volumes.Recovery;

/// <summary>Runs the <see cref="VolumeScripts"/> for one volume on its node.</summary>
/// <param name="directory">Dr's own, on the node.</param>
/// <param name="isKubeletMount">The path must be a mount point.</param>
internal sealed class NodeVolume(RunId run, VolumeTarget target, string directory, bool isKubeletMount = false)
{
    private const int MaxAttempts = 3;

    private static readonly TimeSpan s_timeout = TimeSpan.FromDays(7);
    private static readonly TimeSpan s_listing = TimeSpan.FromHours(1);

    // To end restic, and to remove its cache.
    private static readonly TimeSpan s_grace = TimeSpan.FromMinutes(1);

    /// <summary>Takes its progress; null if that is not shown.</summary>
    public VolumeTransfer? Transfer { get; init; }

    /// <summary>Whether its files stay if restic fails. They always stay if it is interrupted.</summary>
    public bool KeepsPartial { get; init; }

    /// <summary>The patterns of the present entries that the run leaves alone.</summary>
    public IReadOnlyList<string> LeftOut { get; set; } = target.Snapshot.LeftOut ?? [];

    /// <summary>An SSH login takes about as long as the transfer of all its files.</summary>
    public bool IsSmall => target.Snapshot.Bytes < 32 << 20;

    public VolumeSnapshot Snapshot => target.Snapshot;

    /// <summary>In the target.</summary>
    public string Claim => target.Claim ?? target.Snapshot.Name;

    /// <summary>The name of its PersistentVolume.</summary>
    public string Volume => target.Volume;

    public string Directory => target.Path;

    private string Marker => $"{directory}/restored-volumes/{run}/{target.Volume}";

    /// <summary>The first ones of each script.</summary>
    public string[] Parameters =>
        [
            target.Path,
            $"{run}",
            Marker,
            Path.GetFileName(target.Snapshot.SnapshotPath),
            isKubeletMount ? "yes" : "",
            PathPattern.ForFind(LeftOut),
        ];

    /// <exception cref="HostException">The node cannot be reached, or the volume is not mounted.</exception>
    public async Task<VolumeState> SurveyAsync(IHost host, CancellationToken cancellationToken, bool listsStage = false)
    {
        await using var reader = new VolumeState.Reader(isNodeDisk: !isKubeletMount);
        var command = HostCommand.Shell(VolumeScripts.Survey, [.. Parameters, listsStage ? "stage" : ""]) with
        {
            Pipes = (Stream.Null, reader),
            Timeout = s_listing,
        };
        var result = await host.RunAsync(command, cancellationToken);
        return reader.State
            ?? throw new HostException(
                $"cannot list {target.Path} on {host.Name}: {result.LastLine}",
                "check the disks and mounts of that node"
            );
    }

    /// <param name="keep">Whether a volume that holds data is left as it is.</param>
    /// <returns>A constant of <see cref="VolumeScripts"/>, and the extended attributes that the file system has not accepted.</returns>
    /// <exception cref="HostException">The files cannot be restored.</exception>
    public async Task<(string State, string[] Refused)> StageAsync(
        NodeRestic node,
        bool keep,
        StageRequest request,
        CancellationToken cancellationToken
    )
    {
        // The parent is restored, because a snapshot's root has no owner or mode. The snapshot holds nothing else there.
        var from = $"{target.Snapshot.Snapshot}:{Path.GetDirectoryName(target.Snapshot.SnapshotPath)}";
        try
        {
            var words = await RestoreAsync(
                node,
                GatewayRights.Read,
                VolumeScripts.Stage,
                [from, keep ? "keep" : ""],
                request,
                cancellationToken
            );
            return (words.FirstOrDefault(""), [.. words.Skip(1)]);
        }
        catch (HostException exception) when (!exception.IsUnreachable && !KeepsPartial)
        {
            await node.Host.RunAsync(HostCommand.Syncing(VolumeScripts.DiscardPartial, Parameters), cancellationToken);
            throw;
        }
    }

    /// <summary>Sets the owner that the volume has, as restic will.</summary>
    /// <exception cref="HostException">It is read-only, or root has no rights there.</exception>
    public async Task RequireWritableAsync(IHost host, CancellationToken cancellationToken)
    {
        var script = VolumeScripts.Places + """chown --reference="$path" "$path" """;
        if (
            await host.RunAsync(HostCommand.Shell(script, Parameters), cancellationToken) is { Succeeded: false } result
        )
        {
            throw new HostException(
                $"cannot write to the volume {Claim} on {host.Name}: {result.LastLine}",
                "check that it is not mounted read-only, and that root may write to it (NFS: no_root_squash)"
            );
        }
    }

    /// <summary>See <c>patch-volume.sh</c>.</summary>
    /// <returns>The extended attributes that the file system has not accepted.</returns>
    /// <exception cref="HostException">The files cannot be restored.</exception>
    public async Task<string[]> PatchAsync(
        NodeRestic node,
        string action,
        PartialSnapshot entries,
        StageRequest request,
        CancellationToken cancellationToken
    )
    {
        var words = await RestoreAsync(
            node,
            GatewayRights.Read with
            {
                Overlay = entries.Files,
            },
            VolumeScripts.Patch,
            [action, entries.Id],
            request,
            cancellationToken
        );
        return [.. words.Skip(1).Distinct()];
    }

    /// <summary>Allows the patched files to be recovered and put in place.</summary>
    public Task AcceptPatchAsync(IHost host, CancellationToken cancellationToken) =>
        host.RequireAsync(
            $"mark the files of {Claim} as staged",
            HostCommand.Shell(VolumeScripts.Places + """cp "$stage/patched" "$stage/staged"  """, Parameters),
            cancellationToken
        );

    /// <summary>See <c>close-volume.sh</c>.</summary>
    /// <returns>Also the bytes that other runs have already restored.</returns>
    public async Task<(GateState State, long Restored)> CloseAsync(
        IHost host,
        bool keep,
        bool onlySurveys,
        CancellationToken cancellationToken
    )
    {
        var ifUsed =
            !keep ? ""
            : target.Snapshot.Files == 0 ? "keep-empty"
            : "keep";
        var output = await host.RequireAsync(
            $"prepare {target.Path} for {target.Snapshot.Name}",
            HostCommand.Syncing(VolumeScripts.Close, [.. Parameters, onlySurveys ? "survey" : "close", ifUsed]),
            cancellationToken
        );
        var words = output.Trim().Split(' ');
        return (Enum.Parse<GateState>(words[0]), words is [_, var kib] ? long.Parse(kib, provider: null) << 10 : 0);
    }

    /// <param name="isStored">The store has the files that the volume has now, so they are removed.</param>
    /// <param name="undone">The run whose left-out entries return; null unless this run is an undo.</param>
    /// <returns>The directories that have the old data.</returns>
    public async Task<string[]> PlaceAsync(
        IHost host,
        bool isStored,
        RunId? undone,
        CancellationToken cancellationToken
    ) =>
        (
            await host.RequireAsync(
                $"put the files of {target.Snapshot.Name} into {target.Path}",
                HostCommand.Syncing(VolumeScripts.Place, [.. Parameters, isStored ? "discard" : "", $"{undone}"]) with
                {
                    Timeout = s_listing,
                },
                cancellationToken
            )
        ).Split('\n', StringSplitOptions.RemoveEmptyEntries);

    /// <exception cref="HostException">The disk that has got its files is no longer there, or the host cannot be reached.</exception>
    public Task RequirePlacedAsync(IHost host, CancellationToken cancellationToken) =>
        host.RequireAsync(
            $"find the files of {target.Snapshot.Name}",
            HostCommand.Shell(VolumeScripts.Places + "require_placed", Parameters),
            cancellationToken
        );

    /// <summary>Removes the staged files of a run that will not be resumed.</summary>
    public Task DiscardAsync(IHost host, CancellationToken cancellationToken) =>
        host.RequireAsync(
            $"remove the files that {run} has staged for {target.Snapshot.Name}",
            HostCommand.Syncing(VolumeScripts.Discard, Parameters),
            cancellationToken
        );

    /// <summary>See <c>recovery-state.sh</c>.</summary>
    public async Task<(string State, StagedPaths Paths)> ReadRecoveryAsync(
        IHost host,
        CancellationToken cancellationToken
    )
    {
        var words = (await RunRecoveryAsync(host, "read", cancellationToken)).Split('\0');
        return (words[0], new(words[1], words[2], words[3], words[4]));
    }

    /// <summary>The files must then be staged again.</summary>
    public Task DiscardRecoveryAsync(IHost host, CancellationToken cancellationToken) =>
        RunRecoveryAsync(host, "discard", cancellationToken);

    public Task FinishRecoveryAsync(IHost host, CancellationToken cancellationToken) =>
        RunRecoveryAsync(host, "finish", cancellationToken);

    private Task<string> RunRecoveryAsync(IHost host, string action, CancellationToken cancellationToken) =>
        host.RequireAsync(
            $"{action} the recovery of {target.Snapshot.Name}",
            HostCommand.Syncing(VolumeScripts.Recovery, [.. Parameters, action]),
            cancellationToken
        );

    /// <returns>The words that the script has printed.</returns>
    private async Task<string[]> RestoreAsync(
        NodeRestic node,
        GatewayRights rights,
        string script,
        string[] parameters,
        StageRequest request,
        CancellationToken cancellationToken
    )
    {
        if (request.Paths.Count > 0 || script == VolumeScripts.Patch)
        {
            using var list = new MemoryStream(
                Encoding.Latin1.GetBytes(string.Concat(request.Paths.Select(path => $"{path}\0")))
            );
            await node.Host.PutAsync($"{Marker}.list", list, cancellationToken);
        }

        // A restore may have no write access to the store, so it cannot keep a prune from repacking the data.
        for (var attempt = 1; ; attempt++)
        {
            var indexes = await node.Files.ListAsync(ResticFile.Index, cancellationToken);
            await using var output = Transfer?.OpenOutput() ?? new("", TimeProvider.System, _ => { });
            var result = await node.RunAsync(
                rights,
                script,
                [.. Parameters, $"{request.Floor}", .. parameters],
                s_timeout,
                s_grace,
                cancellationToken,
                output,
                readsLittle: IsSmall
            );
            if (result.Succeeded)
            {
                var lines = HostSet.WithoutLogin(output.Kept).Split('\n').Where(line => !line.StartsWith('{'));
                return [.. lines.SelectMany(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries))];
            }

            if (attempt == MaxAttempts || !await node.Files.WasPrunedAsync(indexes.Keys, cancellationToken))
            {
                throw Failure(result);
            }
        }
    }

    private HostException Failure(HostResult result) =>
        new(
            $"cannot restore the volume {target.Snapshot.Name} on {target.Host}: {ResticOutput.Reason(result)}",
            (
                isKubeletMount
                    ? "check the free space in the volume, and that root may write to it (NFS: no_root_squash)"
                    : $"check the free space beside {target.Path}"
            )
                + "; if the repository is damaged, restore that volume from another point with `--only volumes --select`, or list it under volumes.exclude in the inventory"
        );
}

using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.Hosts;
using Dr.Recovery;
using Dr.Sources.Volumes.Databases;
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

    // Below this size, an SSH login takes about as long as the transfer.
    private const long SmallVolume = 32 << 20;

    private static readonly TimeSpan s_timeout = TimeSpan.FromDays(7);

    // To end restic, and to remove its cache.
    private static readonly TimeSpan s_grace = TimeSpan.FromMinutes(1);

    /// <summary>Takes its progress; null if that is not shown.</summary>
    public VolumeTransfer? Transfer { get; init; }

    /// <summary>Whether its files stay if restic fails. They always stay if it is interrupted.</summary>
    public bool KeepsPartial { get; init; }

    /// <summary>The first ones of each script.</summary>
    public string[] Parameters =>
        [
            target.Path,
            $"{run}",
            $"{directory}/restored-volumes/{run}/{target.Volume}",
            Path.GetFileName(target.Snapshot.SnapshotPath),
            isKubeletMount ? "yes" : "",
        ];

    public static Finding Failed(RestorePlan plan, VolumeSnapshot snapshot, DrException error)
    {
        // restic's errors may name files, and the evidence of a drill is not encrypted.
        var unsealed = new Finding(
            Severity.Critical,
            Codes.Volumes.RestoreFailed,
            snapshot.Name,
            $"the volume {snapshot.Name} was not restored",
            $"{error.Hint}; then run `dr-restore resume {plan.Run}`"
        )
        {
            IsDamage = error.Code == ErrorCode.Damaged,
        };
        return unsealed with { Message = error.Message, Unsealed = unsealed };
    }

    public static IEnumerable<Finding> Lacks(VolumeSnapshot snapshot, IEnumerable<string> attributes) =>
        attributes.Select(attribute => new Finding(
            Severity.Warning,
            Codes.Volumes.Partial,
            snapshot.Name,
            $"some of its files lack the extended attribute {attribute}, because the target does not accept its value",
            "check that the application may use its files"
        ));

    /// <param name="keep">Whether a volume that holds data is left as it is.</param>
    /// <returns>A constant of <see cref="VolumeScripts"/>, and the extended attributes that the file system has not accepted.</returns>
    /// <exception cref="HostException">The files cannot be restored.</exception>
    public async Task<(string State, string[] Refused)> StageAsync(
        NodeRestic node,
        bool keep,
        CancellationToken cancellationToken
    )
    {
        // A restore may have no write access to the store, so it cannot keep a prune from repacking the data.
        for (var attempt = 1; ; attempt++)
        {
            var indexes = await node.Files.ListAsync(ResticFile.Index, cancellationToken);
            try
            {
                var words = (await StageOnceAsync(node, keep, cancellationToken)).Split(
                    [' ', '\n'],
                    StringSplitOptions.RemoveEmptyEntries
                );
                return (words.FirstOrDefault(""), [.. words.Skip(1)]);
            }
            catch (HostException exception) when (!exception.IsUnreachable)
            {
                if (attempt == MaxAttempts || !await node.Files.WasPrunedAsync(indexes.Keys, cancellationToken))
                {
                    var discard = HostCommand.Syncing(VolumeScripts.DiscardPartial, Parameters);
                    await (KeepsPartial ? Task.CompletedTask : node.Host.RunAsync(discard, cancellationToken));
                    throw;
                }
            }
        }
    }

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

    /// <returns>The directories that have the old data.</returns>
    public async Task<string[]> PlaceAsync(IHost host, CancellationToken cancellationToken) =>
        (
            await host.RequireAsync(
                $"put the files of {target.Snapshot.Name} into {target.Path}",
                HostCommand.Syncing(VolumeScripts.Place, Parameters),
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

    private async Task<string> StageOnceAsync(NodeRestic node, bool keep, CancellationToken cancellationToken)
    {
        // The parent is restored, because a snapshot's root has no owner or mode. The snapshot holds nothing else there.
        var from = $"{target.Snapshot.Snapshot}:{Path.GetDirectoryName(target.Snapshot.SnapshotPath)}";
        await using var output = Transfer?.OpenOutput() ?? new("", TimeProvider.System, _ => { });
        var result = await node.RunAsync(
            GatewayRights.Read,
            VolumeScripts.Stage,
            [.. Parameters, from, keep ? "keep" : ""],
            s_timeout,
            s_grace,
            cancellationToken,
            output,
            readsLittle: target.Snapshot.Bytes < SmallVolume
        );
        var lines = HostSet.WithoutLogin(output.Kept).Split('\n').Where(line => !line.StartsWith('{'));
        return result.Succeeded
            ? string.Join('\n', lines)
            : throw new HostException(
                $"cannot restore the volume {target.Snapshot.Name} on {target.Host}: {ResticOutput.Reason(result)}",
                (
                    isKubeletMount
                        ? "check the free space in the volume, and that root may write to it (NFS: no_root_squash)"
                        : $"check the free space beside {target.Path}"
                )
                    + "; if the repository is damaged, restore that volume from another point with `--only volumes --select`, or list it under volumes.exclude in the inventory"
            );
    }
}

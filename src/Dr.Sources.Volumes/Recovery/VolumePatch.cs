using Dr.Errors;
using Dr.Infrastructure.Wording;
using Dr.Sources.Volumes.Differences;
using Dr.Sources.Volumes.Planning;

namespace Dr.Sources.Volumes.Recovery;

/// <summary>Turns the present files of a volume into the wanted ones, by writing only what differs. See <c>patch-volume.sh</c>.</summary>
/// <param name="difference">From a snapshot for which all present files were read.</param>
internal sealed class VolumePatch(
    StagedVolume volume,
    (SnapshotTrees Trees, TreeEntry Root) wanted,
    VolumeDifference difference,
    VolumeState state
)
{
    private HashSet<string> _staged = state.Prepared;

    /// <summary>The files that are fetched only when it is applied.</summary>
    public List<ChangedFile> Unstaged => difference.Files.FindAll(file => !_staged.Contains(file.Path));

    public string Describe() =>
        $"{HumanText.Count(difference.Files.Count, "file")} to write, {Unstaged.Count} of them in place";

    /// <summary>Restores the smallest files that differ beside the volume, as far as they fit. It does that once for a run.</summary>
    /// <param name="room">Null if the plan has set no limit.</param>
    public async Task StageAsync(long? room, CancellationToken cancellationToken)
    {
        var files = state.Progress == StageProgress.None ? Choose(room) : [];
        if (files.Count == 0)
        {
            return;
        }

        var copied = files.Where(file =>
            file.Present is not null && ChangedFile.IsWorthCopying(file.PresentSize, file.Size)
        );
        await volume.Files.PatchAsync(
            volume.Node,
            "prepare",
            await PartialSnapshot.OfAsync(
                wanted.Trees,
                wanted.Root,
                files.Select(file => file.Path),
                cancellationToken
            ),
            new() { Floor = state.Disk.Floor, Paths = [.. copied.Select(file => $"copy/{file.Path}")] },
            cancellationToken
        );

        // There are none if the disk has filled up meanwhile.
        _staged = (await volume.Files.SurveyAsync(volume.Node.Host, cancellationToken)).Prepared;
    }

    /// <summary>Takes the present files out of the volume, and changes them in its stage.</summary>
    /// <returns>The extended attributes that the file system has not accepted.</returns>
    public async Task<string[]> ApplyAsync(CancellationToken cancellationToken)
    {
        var sockets = state.Listing.Sockets;
        var written = difference.Written.Except(_staged).Concat(_staged.Concat(sockets).Select(SnapshotTrees.ParentOf));
        var removed = difference.Removed.Where(path => !state.IsMountPoint || path != "lost+found").Concat(sockets);
        var shortened = Unstaged.Where(file => file.PresentSize > file.Size);
        var refused = await volume.Files.PatchAsync(
            volume.Node,
            "apply",
            await PartialSnapshot.OfAsync(wanted.Trees, wanted.Root, written, cancellationToken),
            new()
            {
                Paths =
                [
                    .. removed.Select(path => $"remove/{path}"),
                    .. shortened.Select(file => $"{file.Size}/{file.Path}"),
                ],
            },
            cancellationToken
        );

        // A process that has a file or a directory open follows it into the stage.
        var result = await volume.Files.SurveyAsync(volume.Node.Host, cancellationToken, listsStage: true);
        if (!await result.Listing.IsRestoreOfAsync(wanted.Trees, wanted.Root, cancellationToken))
        {
            throw new DrException(
                ErrorCode.Failed,
                $"cannot restore {volume.Files.Claim}: something else has changed its files on {volume.Node.Host.Name} meanwhile",
                "stop what writes to them, and copy what you need of its changes from the directory .dr-restore-*, because no backup has them and a resume discards them"
            );
        }

        await volume.Files.AcceptPatchAsync(volume.Node.Host, cancellationToken);
        return refused;
    }

    // A tenth is left for their directories, and for what the application writes meanwhile.
    private List<ChangedFile> Choose(long? room)
    {
        var left = Math.Min(room ?? long.MaxValue, state.Disk.Usable / 10 * 9);
        var chosen = new List<ChangedFile>();
        foreach (var file in difference.Files.Where(file => !file.IsLinked).OrderBy(file => file.Size))
        {
            left -= file.Size + DiskSpace.BytesPerFile;
            if (left < 0 || chosen.Count >= state.Disk.FreeInodes / 4)
            {
                break;
            }

            chosen.Add(file);
        }

        return chosen;
    }
}

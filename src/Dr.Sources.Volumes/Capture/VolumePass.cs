using System.Security.Cryptography;
using System.Text;
using Dr.Infrastructure.Hosts;
using Dr.Modules.Nodes;
using Dr.Node.Protocol;
using Dr.Sources.Volumes.Databases;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Restic;

namespace Dr.Sources.Volumes.Capture;

/// <summary>One pass over a volume on its node: a listing, restic between the hooks, and a second listing that shows what changed.</summary>
internal sealed class VolumePass(BackupSession session, EngineCatalog engines, PassRequest request, TimeProvider clock)
{
    private bool _hasDeferredHook;
    private LeftOutPaths _leftOut = request.LeftOut;

    /// <summary>After a pass that has ended early: whether the application may still wait for its second hook.</summary>
    public bool MayLackSecondHook => _hasDeferredHook && !Node.HasEndedCleanly;

    private NodeSession Node => session.Node;

    /// <exception cref="HostException">The session has ended.</exception>
    public async Task<PassResult> RunAsync(CancellationToken cancellationToken)
    {
        if (request.IsBackground)
        {
            await Node.RequestAsync(new LowerPriority(), cancellationToken);
        }

        VolumeOpened opened;
        try
        {
            opened = await Node.RequestAsync(request.Volume, cancellationToken);
        }
        catch (NodeException exception)
        {
            return new PassResult { VolumeFailure = exception };
        }

        var result = await CopyAsync(opened.Path, cancellationToken);

        // The open volume blocks its unmount, so it is closed before the second hook.
        return result with
        {
            Baseline = await ReadBaselineAsync(result, cancellationToken),
            Volume = request.Volume with { Path = opened.Path, Identity = opened.Identity },
            VolumeFailure = await CloseAsync(cancellationToken),
            AfterFailure = request.After is null ? null : await RunHookAsync(new RunDeferredHook(), cancellationToken),
        };
    }

    private async Task<PassResult> CopyAsync(string path, CancellationToken cancellationToken)
    {
        // The snapshot of a mount has only the mount point's own name, which is the same for every pod, so restic recognizes unchanged
        // files. Unlike `.`, that name includes the owner and the mode of the volume's root.
        var target = request.Volume.IsMount ? Path.GetFileName(path) : path;
        var (scan, listing) = await ListFirstAsync(cancellationToken);
        var result = new PassResult
        {
            SnapshotPath = $"/{target.TrimStart('/')}",
            Scan = scan,
            ListedFiles = listing.Files,
            LeftOut = _leftOut,
            Digest = listing.Digest is null ? null : DigestOf(target, listing.Digest),
            IsHalfRestored = await IsHalfRestoredAsync(listing, cancellationToken),
            HasOldData = listing.Skipped.Any(name =>
                name.StartsWith(FileScan.OldDataPrefix, StringComparison.Ordinal)
                || name.StartsWith(FileScan.StagePrefix, StringComparison.Ordinal)
            ),
        };
        if (result.Digest is not null && result.Digest == request.KnownDigest)
        {
            return result with { IsSameAsParent = true, Scan = scan with { Changed = [] } };
        }

        if (await RunFirstHookAsync(cancellationToken) is { } failure)
        {
            return result with { BeforeFailure = failure };
        }

        if (!request.HasHook)
        {
            await Node.RequestAsync(new SettleFiles(_leftOut.Skipped), cancellationToken);
        }

        var readAt = clock.GetUtcNow();
        var restic = await session.BackUpAsync(
            request.Volume.IsMount ? Path.GetDirectoryName(path)! : "/",
            [.. request.Options, .. Exclusions(path), "--", target],
            [],
            cancellationToken
        );
        if (!request.HasHook && restic.ExitCode is 0 or ResticOutput.SomeFilesUnread)
        {
            (scan, _) = await ListAsync(isBaseline: false, cancellationToken);

            if (HasOtherFiles(restic, listing) && scan.IsUnchanged)
            {
                scan = scan with { Changed = null };
            }
        }

        return result with
        {
            Restic = restic,
            ReadAt = readAt,
            Scan = scan,
        };
    }

    private async Task<byte[]?> ReadBaselineAsync(PassResult result, CancellationToken cancellationToken)
    {
        if (request.HasHook || !result.IsComplete || (result.Scan.IsUnchanged && !request.SharesMoment))
        {
            return null;
        }

        using var baseline = new MemoryStream();
        await Node.RequestAsync(new SendBaseline(), baseline, cancellationToken);
        return baseline.ToArray();
    }

    // Two equal listings do not show that restic has seen the same files in between.
    private bool HasOtherFiles(HostResult restic, FilesListed listing) =>
        request.Excluded is []
        && ResticOutput.IsComplete(restic)
        && (long?)ResticOutput.Summary(restic)?["total_files_processed"] != listing.Files;

    // Only a listing shows whether a pattern cuts into a database.
    private async Task<(FileScan Scan, FilesListed Listing)> ListFirstAsync(CancellationToken cancellationToken)
    {
        for (var isFirst = true; ; isFirst = false)
        {
            var (scan, listing) = await ListAsync(isBaseline: !request.HasHook, cancellationToken);
            var patterns = _leftOut.Patterns;
            _leftOut = isFirst ? _leftOut.WithLogsOf(scan.Skipped) : _leftOut;
            _leftOut = _leftOut.Sparing(
                request.IgnoresDatabases ? [] : [.. scan.Databases, .. request.KnownDatabases],
                listing.Skipped,
                request.Owned
            );
            if (_leftOut.Patterns.SequenceEqual(patterns))
            {
                return (scan, listing);
            }

            // The databases in what it had skipped would otherwise count as changes.
            await Node.RequestAsync(new CloseVolume(), cancellationToken);
            await Node.RequestAsync(request.Volume, cancellationToken);
        }
    }

    private Task<(FileScan Scan, FilesListed Listing)> ListAsync(
        bool isBaseline,
        CancellationToken cancellationToken
    ) => FileScan.RunAsync(Node, engines, _leftOut.Skipped, isBaseline, session.Listed, cancellationToken);

    // A snapshot of the same files under another path is another snapshot.
    private static string DigestOf(string target, string listing) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"{target}\n{listing}")));

    private IEnumerable<string> Exclusions(string path) =>
        FileScan
            .OwnDirectories.Concat(
                request
                    .Excluded.Concat(_leftOut.Patterns.Select(PathPattern.ForRestic))
                    .Select(pattern => ResticPattern.Literal(path) + pattern)
            )
            .Select(pattern => $"--exclude={pattern}");

    /// <summary>Whether a restore has started to move the old entries away. See <c>place-volume.sh</c> and <c>patch-volume.sh</c>.</summary>
    private async Task<bool> IsHalfRestoredAsync(FilesListed listing, CancellationToken cancellationToken)
    {
        var skipped = listing.Skipped.ToHashSet();
        var stages = skipped.Where(name => name.StartsWith(FileScan.StagePrefix, StringComparison.Ordinal));
        var signs = new List<string>();
        foreach (var stage in stages)
        {
            signs.Add($"{stage}/adopting");
            signs.Add($"{stage}/cleared");
            if (skipped.Contains(FileScan.OldDataPrefix + stage[FileScan.StagePrefix.Length..]))
            {
                signs.Add($"{stage}/staged");
            }
        }

        return signs.Count > 0 && (await Node.RequestAsync(new FindFiles(signs), cancellationToken)).Sizes.Count > 0;
    }

    // The node has the second hook first, so that it also runs if Dr is killed or loses the connection.
    private async Task<string?> RunFirstHookAsync(CancellationToken cancellationToken)
    {
        if (request.After is not null)
        {
            await Node.RequestAsync(new DeferHook(request.After), cancellationToken);
            _hasDeferredHook = true;
        }

        return request.Before is null ? null : await RunHookAsync(new RunHook(request.Before), cancellationToken);
    }

    /// <returns>How it failed; null if it did not.</returns>
    private async Task<string?> RunHookAsync(NodeRequest<ProgramEnded> hook, CancellationToken cancellationToken)
    {
        var result = await Node.RunAsync(hook, null, cancellationToken);
        if (result.Succeeded)
        {
            return null;
        }

        return string.IsNullOrWhiteSpace(result.Error)
            ? $"exit code {result.ExitCode}"
            : $"exit code {result.ExitCode} {result.LastLine}";
    }

    /// <returns>Null unless it was unmounted or replaced meanwhile.</returns>
    private async Task<NodeException?> CloseAsync(CancellationToken cancellationToken)
    {
        try
        {
            await Node.RequestAsync(new CloseVolume(), cancellationToken);
            return null;
        }
        catch (NodeException exception) when (exception.Kind == FailureKind.NotMounted)
        {
            return exception;
        }
    }
}

/// <param name="Options">For <c>restic backup</c>.</param>
/// <param name="Excluded">See <see cref="WantedVolume.Excluded"/>.</param>
internal sealed record PassRequest(OpenVolume Volume, IReadOnlyList<string> Options, IReadOnlyList<string> Excluded)
{
    public Hook? Before { get; init; }

    public Hook? After { get; init; }

    public LeftOutPaths LeftOut { get; init; } = LeftOutPaths.None;

    /// <summary>Those of the last snapshot. A new pattern may hide the files by which they are recognized.</summary>
    public IReadOnlyList<FoundDatabase> KnownDatabases { get; init; } = [];

    /// <inheritdoc cref="WantedVolume.Owned"/>
    public IReadOnlyList<string> Owned { get; init; } = [];

    /// <inheritdoc cref="WantedVolume.IgnoresDatabases"/>
    public bool IgnoresDatabases { get; init; }

    /// <inheritdoc cref="WantedVolume.SharesMoment"/>
    public bool SharesMoment { get; init; }

    public bool HasHook => (Before ?? After) is not null;

    /// <summary>No application waits for the pass, so it gives way to other processes.</summary>
    public bool IsBackground { get; init; }

    /// <summary>If the listing has this digest, restic does not run. Null to run it in any case.</summary>
    public string? KnownDigest { get; init; }
}

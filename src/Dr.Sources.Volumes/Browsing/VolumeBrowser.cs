using System.Formats.Tar;
using System.Text;
using System.Text.Json.Nodes;
using Dr.Errors;
using Dr.Infrastructure.KubernetesApi;
using Dr.Manifests;
using Dr.Modules.Browsing;
using Dr.Modules.Restores;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Restic;

namespace Dr.Sources.Volumes.Browsing;

/// <summary>The volumes of a point as <c>NAMESPACE/CLAIM</c>. Their files are listed only if the prefix names one volume.</summary>
internal sealed class VolumeBrowser(VolumeTools tools, RestoreSource.FromPoint source, string scratch) : IPartBrowser
{
    private IReadOnlyList<VolumeSnapshot> Snapshots => VolumesFacts.Of(source.Point.Manifest).AllSnapshots();

    public IReadOnlyList<string> Gaps =>
        [
            .. source
                .Findings.Where(finding =>
                    (PointGaps.IncompleteSource(finding) ?? PointGaps.PendingSource(finding)) == VolumesFacts.Source
                )
                .Select(finding => finding.Subject),
        ];

    public bool IsInGap(PointItem item) => Gaps.Any(gap => PointItem.IsBelow(item.Name, gap, '/'));

    public async Task<List<PointItem>> ListAsync(string prefix, bool withSizes, CancellationToken cancellationToken)
    {
        if (Split(prefix) is not var (snapshot, path))
        {
            // An unchanged volume keeps its snapshot.
            return
            [
                .. Snapshots
                    .Where(snapshot => PointItem.IsBelow(snapshot.Name, prefix, '/'))
                    .Select(volume => Item(volume.Name, volume.Bytes, volume.Snapshot)),
            ];
        }

        var restic = await new PointRepositories(tools, source, null, cancellationToken).OpenAsync(snapshot);
        var files = await SnapshotListing
            .ReadAsync(restic, snapshot, [path], scratch, cancellationToken)
            .ToListAsync(cancellationToken);
        return
        [
            .. files.Select(file => Item($"{snapshot.Name}/{file.Path}", file.Size, $"{file.Size} {file.Metadata}")),
        ];
    }

    public async Task<WrittenItem?> WriteAsync(string name, Stream output, CancellationToken cancellationToken)
    {
        if (Split(name) is not ({ } snapshot, { Length: > 0 } path))
        {
            return null;
        }

        var restic = await new PointRepositories(tools, source, null, cancellationToken).OpenAsync(snapshot);
        switch ((await FindAsync(restic, snapshot, path, cancellationToken))?.TextAt("type"))
        {
            case "symlink":
                throw new DrException(
                    ErrorCode.Usage,
                    $"{name} is a symbolic link, and has no content",
                    "name its target, or get its directory, whose tar stream has the link"
                );
            case not "file":
                return null;
        }

        var result = await restic.ReadAsync(
            ["dump", $"{snapshot.Snapshot}:{snapshot.SnapshotPath}", $"/{path}"],
            output,
            cancellationToken
        );
        return result.Succeeded
            ? new WrittenItem(IsSecret: false)
            {
                Doubts = [.. SnapshotDoubts.Of(snapshot with { IsIncomplete = false })],
            }
            : throw restic.Failure($"read {name}", result);
    }

    public async Task<IReadOnlyList<string>?> WriteDirectoryAsync(
        string name,
        Func<Stream> output,
        CancellationToken cancellationToken
    )
    {
        if (Split(name) is not var (snapshot, path))
        {
            return null;
        }

        var restic = await new PointRepositories(tools, source, null, cancellationToken).OpenAsync(snapshot);
        if (path.Length > 0)
        {
            if (
                await FindAsync(restic, snapshot, path, cancellationToken) is not { } node
                || node.TextAt("type") != "dir"
            )
            {
                return null;
            }

            await output().WriteAsync(HeaderOf(node), cancellationToken);
        }

        var result = await restic.ReadAsync(
            ["dump", "--archive=tar", $"{snapshot.Snapshot}:{snapshot.SnapshotPath}", $"/{path}"],
            output(),
            cancellationToken
        );
        return result.Succeeded
            ? [.. SnapshotDoubts.Of(snapshot)]
            : throw restic.Failure($"complete the archive of {name}", result);
    }

    public void Dispose() { }

    // restic's archive has only the contents of the directory, so tar would create it with another owner and mode.
    private static byte[] HeaderOf(JsonObject directory)
    {
        // Go's fs.FileMode has the special bits elsewhere.
        var mode = (long)directory["mode"]!;
        var special =
            ((mode & (1 << 22)) == 0 ? UnixFileMode.None : UnixFileMode.SetGroup)
            | ((mode & (1 << 20)) == 0 ? UnixFileMode.None : UnixFileMode.StickyBit);
        using var header = new MemoryStream();
        using var tar = new TarWriter(header);
        tar.WriteEntry(
            new PaxTarEntry(TarEntryType.Directory, $"{directory.TextAt("path")![1..]}/")
            {
                Mode = (UnixFileMode)(mode & 0x1FF) | special,
                Uid = (int)Math.Min((long)directory["uid"]!, int.MaxValue),
                Gid = (int)Math.Min((long)directory["gid"]!, int.MaxValue),
                ModificationTime = new[] { (DateTimeOffset)directory["mtime"]!, DateTimeOffset.UnixEpoch }.Max(),
            }
        );

        // Before the writer ends the archive.
        return header.ToArray();
    }

    private async Task<JsonObject?> FindAsync(
        LocalRestic restic,
        VolumeSnapshot snapshot,
        string path,
        CancellationToken cancellationToken
    ) =>
        await SnapshotListing
            .ReadNodesAsync(restic, snapshot, [$"/{path}"], scratch, cancellationToken)
            .FirstOrDefaultAsync(node => node.TextAt("path") == $"/{path}", cancellationToken);

    private static PointItem Item(string name, long size, string version) =>
        new(name, size, PointItem.FingerprintOf(Encoding.UTF8.GetBytes(version)));

    private (VolumeSnapshot Snapshot, string Path)? Split(string name) =>
        Snapshots.FirstOrDefault(snapshot => PointItem.IsBelow(name, snapshot.Name, '/')) is { } found
            ? (found, name[found.Name.Length..].Trim('/'))
            : null;
}

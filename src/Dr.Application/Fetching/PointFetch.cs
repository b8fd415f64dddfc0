using System.Security.Cryptography;
using Dr.Errors;
using Dr.Infrastructure.Hosts;
using Dr.Manifests;
using Dr.Opening;
using Dr.Pipelines;
using Dr.Runs;

namespace Dr.Application.Fetching;

/// <summary>
/// Writes a point's plain artifacts to files in a folder. A file gets its final name only after its bytes are verified, and existing
/// files are never overwritten. The files hold the cluster's secrets, so their mode is 0600.
/// </summary>
public sealed class PointFetch(PointReader reader, string folder, IProgress<RunEvent> progress)
{
    private const int Buffer = 1024 * 1024;
    private const string PartSuffix = ".part";
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    /// <summary>Files that are computed instead of read from the point. Each replaces the artifact of its name, if there is one.</summary>
    public IReadOnlyDictionary<ArtifactName, Func<Stream, CancellationToken, Task>> Computed { get; init; } =
        new Dictionary<ArtifactName, Func<Stream, CancellationToken, Task>>();

    /// <exception cref="DrException">A file exists (<see cref="ErrorCode.Usage"/>), or the folder cannot be written.</exception>
    /// <exception cref="IntegrityException">An artifact is damaged: it was not written, those before it were.</exception>
    public async Task<FetchReport> RunAsync(RecoveryPoint point, CancellationToken cancellationToken)
    {
        RefuseExisting(point.Manifest.Artifacts.Select(artifact => artifact.Name).Union(Computed.Keys));
        var contents = await reader.ReadContentsAsync(point, cancellationToken);
        var files = new List<FetchedFile>();
        // Few identities can open key material, and the rest is useful without it.
        var notOpened = point.Manifest.Artifacts.Where(IsForOthers).Select(entry => entry.Name).ToList();
        foreach (
            var artifact in contents.Artifacts.Where(artifact =>
                !notOpened.Contains(artifact.Name) && !Computed.ContainsKey(artifact.Name)
            )
        )
        {
            files.Add(
                await FetchAsync(
                    artifact.Name,
                    artifact.PlainSize,
                    (file, step) => CopyAsync(point, contents, artifact, file, step, cancellationToken)
                )
            );
        }

        foreach (var (name, write) in Computed)
        {
            files.Add(await FetchAsync(name, null, (file, _) => ComputeAsync(write, file, cancellationToken)));
        }

        return new FetchReport(point.Id, folder, files, notOpened);
    }

    private bool IsForOthers(ArtifactEntry entry) => entry.Name.IsKeyMaterial && !reader.CanOpen(entry);

    private async Task<FetchedFile> FetchAsync(ArtifactName name, long? size, Func<Stream, string, Task<Digest>> write)
    {
        var path = PathOf(name);
        var step = $"fetch/{name}";
        progress.Report(new RunEvent(step, RunEventKind.Started, $"fetch {name}", 0, size));
        try
        {
            Directory.CreateDirectory(Path.GetDirectoryName(path)!, OwnerOnly | UnixFileMode.UserExecute);
            var digest = await WriteAsync(path, file => write(file, step));
            var written = new FileInfo(path).Length;
            progress.Report(
                new RunEvent(
                    step,
                    RunEventKind.Ended,
                    $"{written} bytes, {(size is null ? "with the changes" : "digest as captured")}"
                )
            );
            return new FetchedFile(name, path, written, digest);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new DrException(
                ErrorCode.Failed,
                $"cannot write {path}: {exception.Message}",
                "check the folder's free space and permissions, or choose another with --to DIR",
                exception
            );
        }
    }

    private static async Task<Digest> WriteAsync(string path, Func<Stream, Task<Digest>> write)
    {
        // A partial file left by a killed run is overwritten.
        var part = path + PartSuffix;
        try
        {
            Digest digest;
            await using (var file = LocalFiles.CreateReadable(part))
            {
                digest = await write(file);
                file.Flush(flushToDisk: true);
            }

            File.Move(part, path, overwrite: false);
            return digest;
        }
        catch
        {
            File.Delete(part);
            throw;
        }
    }

    private async Task<Digest> CopyAsync(
        RecoveryPoint point,
        Contents contents,
        ContentsEntry artifact,
        Stream file,
        string step,
        CancellationToken cancellationToken
    )
    {
        await reader.OpenArtifactAsync(
            point,
            contents,
            artifact.Name,
            (source, stop) =>
                new ProgressStream(source, step, artifact.PlainSize, progress).CopyToAsync(file, Buffer, stop),
            cancellationToken
        );
        return artifact.PlainDigest;
    }

    private static async Task<Digest> ComputeAsync(
        Func<Stream, CancellationToken, Task> write,
        Stream file,
        CancellationToken cancellationToken
    )
    {
        await write(file, cancellationToken);
        file.Position = 0;
        return Digest.FromHash(await SHA256.HashDataAsync(file, cancellationToken));
    }

    private void RefuseExisting(IEnumerable<ArtifactName> names)
    {
        var existing = names.Select(PathOf).Where(Path.Exists).ToList();
        if (existing.Count > 0)
        {
            throw new DrException(
                ErrorCode.Usage,
                $"will not overwrite {string.Join(", ", existing)}",
                "choose another folder with --to DIR, or remove these files"
            );
        }
    }

    private string PathOf(ArtifactName name) => Path.Combine(folder, name.ToString());
}

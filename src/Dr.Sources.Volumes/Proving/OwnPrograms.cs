using Dr.Errors;
using Dr.Infrastructure.Confinement;
using Dr.Infrastructure.Hosts;
using Dr.Modules.Sandboxes;
using Dr.Sources.Volumes.Databases;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Images;
using Dr.Sources.Volumes.Restic;

namespace Dr.Sources.Volumes.Proving;

/// <summary>Restores the programs that a backup has stored with a database. The sandbox holds those of one image at a time.</summary>
internal sealed class OwnPrograms(PointRepositories repositories, Sandbox sandbox)
{
    private const string Name = $"database-programs{Sandbox.Untrusted}";

    private const string CleanScript = """chmod -R u+rwX,a-s "$1" && find "$1" ! -type f ! -type d ! -type l -delete""";

    // The confined user may differ from the owner, and must not change what the next database uses.
    private const string ShareScript = """chmod -R go=rX "$1" """;

    private (StoredPrograms Programs, Result Result)? _restored;

    /// <param name="database">It has programs.</param>
    /// <exception cref="DrException">The store failed, or its data is damaged.</exception>
    public async Task<Result> RestoreAsync(StoredDatabase database, CancellationToken cancellationToken)
    {
        var programs = database.Database.Programs!;
        if (_restored?.Programs != programs)
        {
            _restored = null;
            await RestoredFiles.RemoveAsync(sandbox.Host, sandbox.PathOf(Name));
            try
            {
                _restored = (
                    programs,
                    await ProbeAsync(await UnpackAsync(database, cancellationToken), cancellationToken)
                );
            }
            catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or HostException)
            {
                _restored = (programs, new(null, "its own programs could not be restored", exception.Message));
            }
        }

        return _restored.Value.Result;
    }

    private async Task<CheckPrograms> UnpackAsync(StoredDatabase database, CancellationToken cancellationToken)
    {
        var programs = database.Database.Programs!;
        var folder = sandbox.NewFolder(Name);
        var root = Path.Join(folder, "root");

        // The database itself may take half of the free space.
        if (programs.Bytes > new DriveInfo(folder).AvailableFreeSpace / 4)
        {
            throw new IOException("they are larger than a quarter of the free space of the sandbox");
        }

        var restic = await repositories.OpenAsync(database.Snapshot);
        var snapshot = database.Snapshot with { Snapshot = programs.Snapshot, SnapshotPath = "/" };
        var restored = await RestoredFiles.RestoreAsync(restic, snapshot, "", [], root, cancellationToken);
        if (!restored.Succeeded)
        {
            throw new IOException(ResticOutput.Reason(restored));
        }

        await RunAsync(CleanScript, folder, cancellationToken);
        var wrappers = new ImageWrappers(new ImageRoot(root), programs.Server, folder);
        var check = database.Engine.Check!;
        var name = check.ServerNameOf(Path.GetFileName(programs.Server));
        wrappers.Write(check.Tools, name);
        wrappers.AddClients(database.Engine.Client?.Tools ?? []);
        await wrappers.MakeExecutableAsync(sandbox.Host, cancellationToken);
        await RunAsync(ShareScript, folder, cancellationToken);
        var server = Path.Join(wrappers.Bin, name);
        return new(server, ConfinedPrograms.In(wrappers.Bin) with { AreUntrusted = true })
        {
            ImagePrefix = wrappers.Prefix,
            ImageRoot = root,
        };
    }

    // A program that fails without any data has not found damage.
    private async Task<Result> ProbeAsync(CheckPrograms programs, CancellationToken cancellationToken)
    {
        var empty = sandbox.NewFolder($"empty{Sandbox.Untrusted}");
        File.SetUnixFileMode(empty, File.GetUnixFileMode(empty) | UnixFileMode.OtherRead | UnixFileMode.OtherExecute);
        var folder = new ConfinedFolder(empty, programs.Confined, sandbox.Clock);
        var result = await folder.RunAsync("exec \"$1\" --version", [programs.Server], cancellationToken);
        await RestoredFiles.RemoveAsync(sandbox.Host, empty);
        return result.Succeeded
            ? new(programs, "", "")
            : new(null, "its own programs do not run on this machine", result.LastLine);
    }

    private async Task RunAsync(string script, string folder, CancellationToken cancellationToken)
    {
        var command = HostCommand.Shell(script, folder) with { Timeout = Timeout.InfiniteTimeSpan };
        if (await sandbox.Host.RunAsync(command, cancellationToken) is { Succeeded: false } result)
        {
            throw new IOException(result.LastLine);
        }
    }

    /// <param name="Programs">Null if they cannot be used. The reason and the detail are then as in an <see cref="EngineVerdict"/>.</param>
    internal sealed record Result(CheckPrograms? Programs, string Reason, string Detail);
}

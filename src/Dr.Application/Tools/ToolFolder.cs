using System.IO.Compression;
using System.Security.Cryptography;
using Dr.Errors;
using Dr.Infrastructure.Hosts;
using Dr.Json;
using Dr.Modules.Sandboxes;
using Dr.Modules.Topology;

namespace Dr.Application.Tools;

/// <summary>This machine's copy of a cluster's <see cref="ToolSet"/>.</summary>
public sealed class ToolFolder(ProofOptions options)
{
    private const string Record = "tools.json";
    private const UnixFileMode Private = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    private string Folder => options.Fetched!;

    /// <summary>Null if there is none, or if one of its programs is missing or was changed.</summary>
    public ToolSet? Read()
    {
        try
        {
            var set = ToolSet.Parse(File.ReadAllBytes(Path.Combine(Folder, Record)), Folder);
            return set.Programs.All(tool => DigestOf(PathOf(tool)) == tool.Sha256) ? set : null;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or IntegrityException)
        {
            return null;
        }
    }

    public string PathOf(Tool tool) => PathIn(Folder, tool);

    /// <summary>Replaces all programs together, and only after each has its digest.</summary>
    /// <param name="open">Gives a program, compressed with gzip.</param>
    /// <exception cref="DrException">A program differs from its digest, or cannot be written.</exception>
    public async Task InstallAsync(
        ToolSet set,
        Func<Tool, Task<Stream>> open,
        TimeProvider clock,
        CancellationToken cancellationToken
    )
    {
        var staging = $"{Folder}.new-{Environment.ProcessId}-{Environment.CurrentManagedThreadId}";
        try
        {
            foreach (var tool in set.Programs)
            {
                await UnpackAsync(tool, await open(tool), PathIn(staging, tool), cancellationToken);
            }

            await new HostFiles(new LocalHost("this machine", clock)).MakeExecutableAsync(
                [.. set.Programs.Select(tool => PathIn(staging, tool))],
                cancellationToken
            );
            await File.WriteAllBytesAsync(Path.Combine(staging, Record), DrJson.ToBytes(set), cancellationToken);
            Remove(Folder);
            Directory.Move(staging, Folder);
        }
        catch (Exception exception)
            when (exception is IOException or UnauthorizedAccessException or InvalidDataException)
        {
            throw new DrException(
                ErrorCode.Failed,
                $"cannot put the cluster's programs into {Folder}: {exception.Message}",
                "check the free space and the permissions there, then run `dr-service tools fetch`",
                exception
            );
        }
        finally
        {
            Remove(staging);
        }
    }

    private static string PathIn(string folder, Tool tool) =>
        Path.Combine(folder, Tool.FolderOf(tool.Name)!, tool.Name);

    private static string DigestOf(string path)
    {
        using var file = File.OpenRead(path);
        return Convert.ToHexStringLower(SHA256.HashData(file));
    }

    private static void Remove(string folder)
    {
        if (Directory.Exists(folder))
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    private static async Task UnpackAsync(Tool tool, Stream packed, string path, CancellationToken cancellationToken)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(path)!, Private);
        await using (var program = new GZipStream(packed, CompressionMode.Decompress))
        await using (var file = LocalFiles.Create(path))
        {
            var buffer = new byte[1 << 20];
            while (file.Length <= tool.Size && await program.ReadAsync(buffer, cancellationToken) is > 0 and var count)
            {
                await file.WriteAsync(buffer.AsMemory(0, count), cancellationToken);
            }
        }

        if (DigestOf(path) != tool.Sha256)
        {
            throw new IntegrityException(
                $"will not use the copy of {tool.Name}: it does not have the recorded digest",
                "run `dr-service tools fetch`"
            );
        }
    }
}

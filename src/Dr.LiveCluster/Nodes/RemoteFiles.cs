using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.KeyMaterial;

namespace Dr.LiveCluster.Nodes;

/// <summary>Reads small files and folders of a host into memory. Links are followed, and paths that do not exist are skipped.</summary>
public static class RemoteFiles
{
    private const int Limit = 16 << 20;
    private const string Failed = "tar failed";

    // why find: it skips sockets and dangling links. A pipe ends with the status of its last command, so tar reports its own failure
    private const string Script = $$"""
        { for path in "$@"; do [ ! -e "$path" ] || find -L "$path" -type f -print0 || echo '{{Failed}}' >&2; done; } |
          { tar -cf - -h --hard-dereference -P --null -T - || echo '{{Failed}}' >&2; } | base64 -w 0
        """;

    private const string SelectScript = """
        for path in "$@"; do [ ! -f "$path" ] || find -L "$path" -size -1024k; done
        """;

    /// <summary>Reads those of the paths that are files below 1 MiB. A path that was found in a text may also be a folder or a program.</summary>
    /// <inheritdoc cref="ReadAsync" path="/exception"/>
    public static async Task<IReadOnlyList<BundleFile>> ReadSmallAsync(
        IHost host,
        IReadOnlyList<string> paths,
        CancellationToken cancellationToken
    )
    {
        var found =
            paths.Count == 0
                ? ""
                : await host.RequireAsync("find files", HostCommand.Shell(SelectScript, paths), cancellationToken);
        return await ReadAsync(host, found.Split('\n', StringSplitOptions.RemoveEmptyEntries), cancellationToken);
    }

    /// <exception cref="HostException">The host does not answer, a file cannot be read, or there is too much.</exception>
    public static async Task<IReadOnlyList<BundleFile>> ReadAsync(
        IHost host,
        IReadOnlyList<string> paths,
        CancellationToken cancellationToken
    )
    {
        if (paths.Count == 0)
        {
            return [];
        }

        var result = await host.RunAsync(
            HostCommand.Shell(Script, paths) with
            {
                OutputLimit = Limit,
            },
            cancellationToken
        );
        if (!result.Succeeded || result.Error.Contains(Failed, StringComparison.Ordinal))
        {
            throw new HostException(
                $"cannot read the configuration files on {host.Name}: {result.Error.Split('\n')[0]}",
                "log in as root, or as a user who may use sudo without a password (`--sudo`, or `sudo: true` under ssh)"
            );
        }

        if (result.Output.Length >= Limit - 4)
        {
            throw new HostException(
                $"cannot read the configuration files on {host.Name}: they are larger than {Limit / 4 * 3 >> 20} MiB",
                $"move backups and logs out of {string.Join(", ", paths)}"
            );
        }

        using var tar = new MemoryStream(Convert.FromBase64String(result.Output));
        return [.. BundleArchive.Read(tar).Where(file => !KeyPaths.IsAside(file.Path)).DistinctBy(file => file.Path)];
    }
}

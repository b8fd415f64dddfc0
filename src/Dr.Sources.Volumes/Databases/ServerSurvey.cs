using Dr.Errors;
using Dr.Infrastructure.Hosts;
using Dr.Sources.Volumes.Cluster;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Databases;

/// <summary>Finds the servers that run on the volumes of one node, and the volumes that each of them uses.</summary>
internal sealed class ServerSurvey
{
    // A directory may be a link or a mount point, and lead to another claim. The first 8 bytes of pg_control are the system identifier.
    private const string PartsScript = """
        for part in base global pg_xact pg_multixact pg_wal base/* pg_tblspc/*; do
          [ ! -d "$part" ] || { printf '%s ' "$part"; (cd -P "$part" && pwd -P) || exit 1; }
        done
        """;

    private const string SystemScript = """head -c 8 "/proc/$1/cwd/global/pg_control" | base64""";

    private readonly ClusterStorage _cluster;
    private readonly NodeDirectories _node;
    private readonly List<(ClusterVolume Volume, string Directory)> _volumes;

    private ServerSurvey(ClusterStorage cluster, NodeDirectories node, List<(ClusterVolume, string)> volumes) =>
        (_cluster, _node, _volumes) = (cluster, node, volumes);

    /// <param name="volumes">Those that are backed up, and may be on this node.</param>
    /// <exception cref="HostException">The node cannot be reached.</exception>
    public static async Task<List<DatabaseServer>> RunAsync(
        IHost host,
        ClusterStorage cluster,
        IEnumerable<ClusterVolume> volumes,
        string? kubeletDirectory,
        CancellationToken cancellationToken
    )
    {
        var (processes, servers) = (await ServerProcess.ListAsync(host, cancellationToken), new List<DatabaseServer>());
        if (processes.Count == 0)
        {
            return servers;
        }

        var present = (await KubeletMounts.ReadAsync(host, kubeletDirectory, cancellationToken)).Locate(volumes);
        var node = await NodeDirectories.ReadAsync(host, present.Select(pair => pair.Directory), cancellationToken);
        var survey = new ServerSurvey(cluster, node, present);
        foreach (var process in processes)
        {
            if (survey.PlaceOf(process, process.Directory) is { } data)
            {
                servers.Add(await survey.DescribeAsync(process, data, cancellationToken));
            }
        }

        return servers;
    }

    private async Task<DatabaseServer> DescribeAsync(
        ServerProcess process,
        VolumePlace data,
        CancellationToken cancellationToken
    )
    {
        var server = new DatabaseServer(process, data)
        {
            EphemeralLimit = _cluster.PodsOf(data.Volume).Min(pod => pod.EphemeralLimit),
        };
        try
        {
            return process.Engine == SnapshotDatabase.PostgreSql
                ? await WithPartsAsync(server, cancellationToken)
                : await WithOpenFilesAsync(server, cancellationToken);
        }
        catch (DrException exception) when (exception is HostException or SourceUnavailableException)
        {
            return server with { Problem = exception };
        }
    }

    private async Task<DatabaseServer> WithPartsAsync(DatabaseServer server, CancellationToken cancellationToken)
    {
        var process = server.Process;
        var result = await process.RunAsync(PartsScript, "", cancellationToken);
        var system = await process.Host.RunAsync(HostCommand.Shell(SystemScript, $"{process.Id}"), cancellationToken);
        var parts = (
            from line in result.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries)
            let words = line.Split(' ', 2)
            select (Name: words[0], Path: words[^1], Place: PlaceOf(process, words[^1]))
        ).ToList();
        return server with
        {
            Parts = server
                .Parts.Concat(
                    from part in parts.DistinctBy(part => part.Name)
                    where part is { Place: not null, Name: not "." }
                    select KeyValuePair.Create(part.Name, part.Place)
                )
                .ToDictionary(),
            Family = $"{server.Data.Volume.Name.Split('/')[0]} {system.Output}",
            Problem =
                !result.Succeeded
                    ? new SourceUnavailableException(
                        $"Dr cannot run a shell in its container\n{result.LastLine}",
                        "check that Dr logs in as root or with sudo, and that the image has sh; or list the volume under volumes.pause in dr.yaml"
                    )
                : parts.Find(part => part.Place is null) is { Name: { } outside }
                    ? new SourceUnavailableException(
                        $"its directory {outside} is not on a volume that is backed up",
                        "put that directory on a claim, and do not exclude that claim in dr.yaml"
                    )
                : null,
        };
    }

    // A server with InnoDB files elsewhere can only be paused, and then all its volumes must be.
    private async Task<DatabaseServer> WithOpenFilesAsync(DatabaseServer server, CancellationToken cancellationToken)
    {
        var process = server.Process;
        var files = await MySqlFiles.ReadAsync(process, cancellationToken);
        var outside = files
            .Directories.Where(directory =>
                !NodeDirectories.IsWithin(directory, process.Directory)
                || PlaceOf(process, directory)?.Volume != server.Data.Volume
            )
            .ToList();
        return server with
        {
            Parts = server
                .Parts.Concat(
                    from directory in outside.Union(files.LogDirectories)
                    let place = PlaceOf(process, directory)
                    where place is not null
                    select KeyValuePair.Create(directory, place)
                )
                .ToDictionary(),
            Problem =
                outside.Count == 0
                    ? null
                    : new SourceUnavailableException(
                        "it has InnoDB files outside its data directory, or on another volume",
                        "list all its volumes under volumes.pause in dr.yaml"
                    ),
        };
    }

    // If one volume is inside another, the inner one has the files.
    private VolumePlace? PlaceOf(ServerProcess process, string path) =>
        (
            from volume in _volumes
            let inside = _node.PathWithin(volume.Directory, process.LocationOf(path))
            where inside is not null
            orderby inside.Length
            select new VolumePlace(volume.Volume, inside, path)
        ).FirstOrDefault();
}

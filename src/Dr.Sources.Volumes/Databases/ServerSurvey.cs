using Dr.Errors;
using Dr.Infrastructure.Hosts;
using Dr.Modules.Nodes;
using Dr.Node.Protocol;
using Dr.Sources.Volumes.Cluster;

namespace Dr.Sources.Volumes.Databases;

/// <summary>Finds the servers that run on the volumes of one node, and the volumes that each of them uses.</summary>
/// <param name="kubeletDirectory">See <see cref="KubeletMounts.ReadAsync"/>.</param>
internal sealed class ServerSurvey(
    NodeProgram node,
    EngineCatalog engines,
    ClusterStorage cluster,
    string? kubeletDirectory
)
{
    /// <summary>Which processes are examined.</summary>
    public Func<NodeProcess, bool> Wants { get; init; } = _ => true;

    /// <param name="volumes">Those that are backed up, and may be on this node.</param>
    /// <exception cref="HostException">The node cannot be reached.</exception>
    public async Task<List<DatabaseServer>> RunAsync(
        IEnumerable<ClusterVolume> volumes,
        CancellationToken cancellationToken
    )
    {
        var servers = new List<DatabaseServer>();
        var listed = await node.RequestAsync(new ListProcesses(engines.ServerPrograms), cancellationToken);
        var wanted = listed.Processes.Where(Wants).ToList();
        if (wanted.Count == 0)
        {
            return servers;
        }

        var present = (await KubeletMounts.ReadAsync(node.Host, kubeletDirectory, cancellationToken)).Locate(volumes);
        var paths = present.Select(pair => pair.Directory);
        var directories = await NodeDirectories.ResolveAsync(node, paths, cancellationToken);
        foreach (var found in wanted)
        {
            var engine = engines.OfProgram(Path.GetFileName(found.Program));
            var process = new ServerProcess(node, found, acceptsOtherUser: !engine.Server!.NeedsServerUser);
            VolumePlace? PlaceOf(string path) => FindPlace(present, directories, process, path);
            if (
                await FindDataAsync(engine.Server, process, cancellationToken) is { } directory
                && PlaceOf(directory) is { } data
            )
            {
                var server = new DatabaseServer(engine, process, data)
                {
                    EphemeralLimit = cluster.PodsOf(data.Volume).Min(pod => pod.EphemeralLimit),
                };
                servers.Add(await DescribeAsync(server, PlaceOf, cancellationToken));
            }
        }

        return servers;
    }

    // A process that has ended must not hide the other servers of its node.
    private static async Task<string?> FindDataAsync(
        IServerEngine engine,
        ServerProcess process,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return await engine.FindDataAsync(process, cancellationToken);
        }
        catch (DrException exception) when (exception is HostException or SourceUnavailableException)
        {
            return null;
        }
    }

    private static async Task<DatabaseServer> DescribeAsync(
        DatabaseServer server,
        Func<string, VolumePlace?> placeOf,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return await server.Engine.Server!.DescribeAsync(server, placeOf, cancellationToken);
        }
        catch (DrException exception) when (exception is HostException or SourceUnavailableException)
        {
            return server with { Problem = exception };
        }
    }

    // If one volume is inside another, the inner one has the files.
    private static VolumePlace? FindPlace(
        List<(ClusterVolume Volume, string Directory)> volumes,
        NodeDirectories directories,
        ServerProcess process,
        string path
    )
    {
        var location = process.LocationOf(path);
        var places =
            from volume in volumes
            let inside = directories.PathWithin(volume.Directory, location)
            where inside is not null
            select new VolumePlace(volume.Volume, inside, path);
        return places.MinBy(place => place.Path.Length);
    }
}

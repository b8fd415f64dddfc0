using Dr.Errors;
using Dr.Infrastructure.Hosts;
using Dr.Sources.Volumes.Databases;

namespace Dr.Sources.Volumes.Capture;

/// <summary>Finds the database servers on volumes, and which volumes must therefore be copied together.</summary>
internal sealed class ServerFinder(VolumeOptions options, VolumeSurvey survey)
{
    private const int NodesAtOnce = 8;

    /// <summary>A node that does not answer has none. The copy of its volumes reports that.</summary>
    public async Task<List<DatabaseServer>> FindAsync(
        IEnumerable<WantedVolume> volumes,
        CancellationToken cancellationToken
    )
    {
        var servers = new List<DatabaseServer>();
        foreach (var nodes in ByNode(volumes).Chunk(NodesAtOnce))
        {
            var found = await Task.WhenAll(nodes.Select(node => FindOnAsync(node.Key, [.. node], cancellationToken)));
            servers.AddRange(found.SelectMany(onNode => onNode));
        }

        return servers;
    }

    /// <summary>The nodes on which a server may use each volume.</summary>
    public IEnumerable<IGrouping<string, WantedVolume>> ByNode(IEnumerable<WantedVolume> volumes) =>
        from wanted in volumes
        where wanted.Node is not null
        from node in wanted.Volume.Path is null ? survey.Cluster.NodesUsing(wanted.Volume) : [wanted.Node!]
        group wanted by node;

    /// <summary>The volumes of one server, and those of a primary and its replicas, form a group. Pure.</summary>
    public static List<List<WantedVolume>> Group(
        IReadOnlyList<WantedVolume> volumes,
        IReadOnlyList<DatabaseServer> servers
    )
    {
        var links = servers
            .GroupBy(server => server.Family ?? server.Key)
            .Select(family => family.SelectMany(server => server.Volumes));
        var groups = volumes.Select(wanted => new List<WantedVolume> { wanted }).ToList();
        foreach (var names in links.Select(link => link.ToHashSet()))
        {
            var linked = groups.FindAll(group => group.Exists(wanted => names.Contains(wanted.Volume.Name)));
            linked[0].AddRange(linked.Skip(1).SelectMany(group => group));
            groups.RemoveAll(linked[1..].Contains);
        }

        return groups;
    }

    private async Task<IEnumerable<DatabaseServer>> FindOnAsync(
        string node,
        List<WantedVolume> volumes,
        CancellationToken cancellationToken
    )
    {
        try
        {
            var program = await survey.Site.InstallNodeProgramAsync(node, cancellationToken);
            var search = new ServerSurvey(program, options.Engines, survey.Cluster, options.KubeletDirectory);
            var servers = await search.RunAsync(volumes.Select(wanted => wanted.Volume), cancellationToken);
            return servers.Select(server => RefuseIfOptedOut(server, volumes));
        }
        catch (DrException exception) when (exception is HostException or SourceUnavailableException)
        {
            return [];
        }
    }

    // A server is copied by its own mechanism with all its volumes, or not at all.
    private static DatabaseServer RefuseIfOptedOut(DatabaseServer server, List<WantedVolume> volumes)
    {
        if (
            volumes.Find(wanted => server.Volumes.Contains(wanted.Volume.Name) && !wanted.CopiesDatabases)
            is not { } other
        )
        {
            return server;
        }

        return server with
        {
            Problem = new SourceUnavailableException(
                $"its volume {other.Volume.Name} is listed under {other.Hook?.Key ?? "volumes.ignoreDatabases"}",
                "list all volumes of the database there in dr.yaml, or none"
            ),
        };
    }
}

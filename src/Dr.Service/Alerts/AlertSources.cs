using Dr.Application.Configuration;
using Dr.Service.Work;

namespace Dr.Service.Alerts;

/// <summary>The alert sources and channels that dr.yaml currently defines.</summary>
/// <param name="Sources">Clusters and their jobs on this machine: see <see cref="AlertState.Seen"/>.</param>
internal sealed record AlertSources(IReadOnlySet<string> Sources, IReadOnlySet<string> Channels)
{
    public static AlertSources Of(DrConfiguration configuration, JobCapabilities abilities) =>
        new(
            configuration.Clusters.SelectMany(cluster => SourcesOf(cluster, abilities)).ToHashSet(),
            configuration.Alerts.Channels.Select(channel => channel.Name).ToHashSet()
        );

    /// <summary>The source of a namespace is below that of its kind of job.</summary>
    public bool Has(string source) => Sources.Contains(string.Join('/', source.Split('/').Take(2)));

    private static IEnumerable<string> SourcesOf(ClusterOptions cluster, JobCapabilities abilities) =>
        Enum.GetValues<JobKind>()
            .Where(kind => abilities.Has(cluster, kind))
            .Select(kind => AlertState.SourceOf(cluster.Name, kind))
            .Append($"{cluster.Name}");
}

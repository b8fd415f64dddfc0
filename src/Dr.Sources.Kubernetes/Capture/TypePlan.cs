using Dr.Infrastructure.KubernetesApi;
using Dr.Sources.Kubernetes.Model;
using Dr.Sources.Kubernetes.Selection;

namespace Dr.Sources.Kubernetes.Capture;

/// <summary>Which types are listed, and which are not and why.</summary>
/// <param name="Types">Sorted by name.</param>
/// <param name="LeftOut">Counts whole types.</param>
/// <param name="SameAs">Types whose objects are listed as those of another one.</param>
/// <param name="Reported">Names of all types that API discovery returned.</param>
public sealed record TypePlan(
    IReadOnlyList<ResourceType> Types,
    LeftOutTally LeftOut,
    IReadOnlyList<SameTypeFacts> SameAs,
    IReadOnlySet<string> Reported
)
{
    /// <summary>Aggregated APIs that are down, as <c>group/version</c>. Their types are unknown.</summary>
    public IReadOnlyList<string> Down { get; private init; } = [];

    /// <exception cref="ClusterException">The API server itself cannot be queried.</exception>
    public static async Task<TypePlan> DiscoverAsync(ApiClient client, CancellationToken cancellationToken)
    {
        await client.RequireEtcdAsync(cancellationToken);
        var discovery = new Discovery(client, mayLack: true);
        return Of(await discovery.ReadAsync(cancellationToken)) with { Down = discovery.Lacking };
    }

    public static TypePlan Of(DiscoveredTypes discovered)
    {
        var leftOut = new LeftOutTally();
        foreach (var type in discovered.Preferred)
        {
            if (TypeRules.Why(type) is { } rule)
            {
                leftOut.Add(type, rule);
            }
        }

        var twice = discovered.ServedTwice.Where(pair => TypeRules.Why(pair.Type) is null).ToList();
        twice.ForEach(pair => leftOut.Add(pair.Type, TypeRules.ServedTwice));
        return new TypePlan(
            [
                .. discovered
                    .Exported.Where(type => TypeRules.Why(type) is null)
                    .OrderBy(type => type.Name, StringComparer.Ordinal),
            ],
            leftOut,
            [.. twice.Select(pair => new SameTypeFacts(pair.Type.Name, pair.SameAs.Name))],
            discovered.Preferred.Select(type => type.Name).ToHashSet(StringComparer.Ordinal)
        );
    }
}

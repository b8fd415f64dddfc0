using Dr.Infrastructure.KubernetesApi;
using Dr.Sources.Kubernetes.Planning;

namespace Dr.Sources.Kubernetes.Model;

/// <summary>One type as it was listed, at its own point in time.</summary>
/// <param name="Type"><see cref="ResourceType.Name"/>.</param>
/// <param name="ApiVersion">The version in which it was exported: the server's preferred version.</param>
/// <param name="Listed">The number of objects listed: those exported plus those left out.</param>
/// <param name="LeftOut">Counts by rule code.</param>
/// <param name="ResourceVersion">The list's resource version. Comparable only within the type.</param>
public sealed record ObjectTypeFacts(
    string Type,
    string ApiVersion,
    string Kind,
    bool IsNamespaced,
    long Listed,
    long Exported,
    IReadOnlyDictionary<string, long> LeftOut,
    string ResourceVersion
)
{
    /// <summary>The abbreviations of a custom type; null if it has none, or if the release did not record them.</summary>
    public IReadOnlyList<string>? ShortNames { get; init; }

    /// <summary>The type as the captured cluster's API discovery reported it.</summary>
    public ResourceType ToResource() =>
        new SourceType(Type, ApiVersion, Kind, IsNamespaced, Exported).ToResource() with
        {
            ShortNames = ShortNames ?? [],
        };
}

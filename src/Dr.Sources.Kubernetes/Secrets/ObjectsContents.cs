using System.Text.Json.Nodes;
using Dr.Manifests;
using Dr.Sources.Kubernetes.Leaks;

namespace Dr.Sources.Kubernetes.Secrets;

/// <summary>Confidential details of captured objects, readable only with an identity: <c>sources.objects</c> in the contents.</summary>
/// <param name="Secrets">The Secrets that must be restored by other means, sorted by namespace and name.</param>
/// <param name="Leaks">Places that looked like secrets, by object; at most <see cref="MaxLeaks"/>, the manifest counts all.</param>
public sealed record ObjectsContents(IReadOnlyList<SecretNeed> Secrets, IReadOnlyList<LeakPlace> Leaks)
{
    public const int MaxLeaks = 10_000;

    public JsonObject ToJson() => SourceFacts.ToJson(this);
}

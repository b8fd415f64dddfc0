using System.Globalization;
using System.Text.Json.Nodes;
using Dr.Findings;
using Dr.Infrastructure.KubernetesApi;
using Dr.Modules.Restores;
using Dr.Sources.Kubernetes.Model;

namespace Dr.Sources.Kubernetes.Recovery;

/// <summary>Finds Helm releases that have a later revision in the target than the restored one. A restore deletes nothing, so that stays current.</summary>
/// <param name="namedState">The option that names the restored state; null if Dr has chosen it.</param>
internal sealed class NewerReleases(ApiClient client, string? namedState)
{
    /// <summary>The target is another cluster, where a release of the same name may be another installation.</summary>
    public bool IsElsewhere { get; init; }

    public async Task<List<Finding>> FindAsync(DecodedObjects decoded, CancellationToken cancellationToken)
    {
        var findings = new List<Finding>();
        var current = decoded
            .Secrets.Where(secret => secret.IsSelected && HelmRecord.Of(secret.Content) is { Status: "deployed" })
            .ToList();
        foreach (var records in current.GroupBy(secret => secret.Name.Namespace!, secret => secret.Content))
        {
            var live = await new ObjectList(client, ApiTypes.Secrets, records.Key, ApiRequest.MetadataList).SelectAsync(
                secret => secret,
                cancellationToken
            );
            foreach (var record in records)
            {
                var release = HelmRecord.Of(record)!.Release;
                var newest = live.Where(other => HelmRecord.Of(other)?.Release == release)
                    .Select(RevisionOf)
                    .DefaultIfEmpty()
                    .Max();
                if (
                    IsElsewhere
                    && newest > 0
                    && !await HasStoredAsync(
                        decoded,
                        live.Where(other => HelmRecord.Of(other)?.Release == release),
                        cancellationToken
                    )
                )
                {
                    findings.Add(
                        new(
                            Severity.Critical,
                            Codes.Objects.NewerRelease,
                            $"release {release}",
                            "is installed in this cluster, and Helm cannot use the records of two installations"
                        )
                    );
                }

                findings.AddRange(
                    newest > RevisionOf(record)
                        ? [Newer(records.Key, record.Label("name")!, RevisionOf(record), newest)]
                        : []
                );
            }
        }

        return findings;
    }

    // If so, an earlier restore has written them.
    private async Task<bool> HasStoredAsync(
        DecodedObjects decoded,
        IEnumerable<JsonObject> records,
        CancellationToken cancellationToken
    )
    {
        foreach (var name in records.Select(record => ObjectName.Of(ApiTypes.Secrets, record)))
        {
            if (
                decoded.Find(name) is { } stored
                && JsonNode.DeepEquals(stored["data"], (await client.FindAsync(name, cancellationToken)).At("data"))
            )
            {
                return true;
            }
        }

        return false;
    }

    private static int RevisionOf(JsonObject record) =>
        int.TryParse(record.Label("version"), CultureInfo.InvariantCulture, out var revision) ? revision : 0;

    private Finding Newer(string space, string name, int restored, int newest) =>
        new(
            Severity.Warning,
            Codes.Objects.NewerRelease,
            $"release {space}/{name}",
            $"Helm keeps using its revision {newest}, which is newer than the restored revision {restored}",
            namedState is null
                ? $"to make the restored one current, run `helm rollback {name} {restored} -n {space}`"
                : $"to set the release back with its data, run `{new Rollback(space, name).CommandFor(namedState)}`"
        );
}

using Dr.Catalogs;
using Dr.Infrastructure.WebMarkup;
using Dr.Infrastructure.Wording;
using Dr.Manifests;
using Dr.Modules.Topology;
using Dr.Proofs;
using Dr.Service.Pruning;
using Dr.Service.Status;

namespace Dr.Service.Pages;

/// <summary>The page of one recovery point: its contents, findings and proofs.</summary>
internal static class PointPage
{
    public static Html Of(ClusterStatus cluster, CatalogEntry entry, KeptPoint? held, Html actions)
    {
        var manifest = entry.Point.Manifest;
        return $"""
            <header class="head"><h1 class="id">{manifest.Id}</h1><p class="state {entry.State.Word()}">{PageLabels.Of(
                entry.State
            )}</p></header>
            <p>A recovery point of <a href="/clusters/{cluster.Name}">{cluster.Name}</a>, captured {PageLabels.When(
                manifest.StartedAt,
                cluster.At
            )}
            by {manifest.CreatedBy.Program} {manifest.CreatedBy.Version} on {manifest.CreatedBy.Host}.</p>
            {(
                held is null
                    ? Html.None
                    : $"<p>Held by {held.Who} since {PageLabels.Exactly(held.Since)}: {held.Because}</p>"
            )}
            <p>To restore all of it: <code>dr-restore run {manifest.Id} --cluster {cluster.Name} --inventory FILE</code></p>
            {PartCommands(entry.Point)}
            {FindingList.Of(manifest.Findings)}
            {actions}
            <section><h2>Contents</h2>{PointContents.InFull(entry.Point, cluster.Before(manifest.Id)?.Point)}</section>
            <section><h2>Proofs</h2>{Proofs(entry, cluster.At)}</section>
            <section><h2>Artifacts</h2>{Artifacts(manifest)}</section>
            """;
    }

    private static IEnumerable<Html> PartCommands(RecoveryPoint point) =>
        from part in new[]
        {
            (Source: RestoreParts.Objects, Noun: "namespace", Item: "namespace/NAME"),
            (Source: RestoreParts.MySql, Noun: "table", Item: "mysql:SCHEMA.TABLE"),
        }
        where point.Sources.Contains(part.Source)
        select (Html)
            $"<p>To restore one {part.Noun}: <code>dr-restore restore {part.Item} --cluster {point.Cluster} --from {point.Id}</code></p>";

    private static Html Proofs(CatalogEntry entry, DateTimeOffset now) =>
        entry.Proofs.Count == 0
            ? (Html)$"<p>The point has not been checked since it was stored.</p>"
            : $"""
                <ul class="plain">{entry.Proofs.OrderByDescending(proof => proof.At).Select(proof =>
                    Proof(proof, now)
                )}</ul>
                """;

    private static Html Proof(Proof proof, DateTimeOffset now) =>
        $"""
            <li><b class="{(proof.Passed ? "good" : "critical")}">{proof.Level.Word()}: {(
                proof.Passed ? "passed" : "failed"
            )}</b>
            {PageLabels.When(proof.At, now)} on {proof.By.Host}{(
                proof.Seconds is { } seconds ? $", in {HumanText.Rough(TimeSpan.FromSeconds(seconds))}" : ""
            )}
            {FindingList.Of(proof.Findings)}</li>
            """;

    private static Html Artifacts(Manifest manifest) =>
        $"""
            <div class="wide" tabindex="0" role="region" aria-label="Artifacts"><table>
            <thead><tr><th scope="col">Artifact</th><th scope="col" class="number">Size</th><th scope="col">Stored digest</th></tr></thead>
            <tbody>{manifest.Objects().Select(Artifact)}</tbody></table></div>
            """;

    private static Html Artifact(ArtifactEntry artifact) =>
        $"""
            <tr><th scope="row">{artifact.Name}</th><td class="number">{HumanText.Size(artifact.StoredSize)}</td>
            <td><code class="digest">{artifact.StoredDigest}</code></td></tr>
            """;
}

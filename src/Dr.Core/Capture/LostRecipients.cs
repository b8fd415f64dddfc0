using Dr.Findings;
using Dr.Manifests;
using Dr.Stores;

namespace Dr.Capture;

/// <summary>
/// Warns if the new point has fewer recipients than a recent one: once the older points are pruned, recovery may depend on a single
/// machine. Pure.
/// </summary>
/// <remarks>A recipient that was replaced by another is not reported.</remarks>
internal static class LostRecipients
{
    // The contents are sealed to the recipients of the point; key material has its own recipients.
    private static readonly (Func<ArtifactName, bool> Includes, string What, string Setting)[] s_parts =
    [
        (name => name.Source == StoreLayout.ContentsName, "this point", "clusters[].recipients"),
        (name => name.IsKeyMaterial, "its key material", "clusters[].keys.recipients"),
    ];

    /// <param name="stored">The objects of the new point, as the manifest will list them.</param>
    public static IEnumerable<Finding> Since(
        IReadOnlyList<RecoveryPoint> recent,
        IReadOnlyList<ArtifactEntry> stored
    ) =>
        from part in s_parts
        let most = recent.MaxBy(point => Of(part.Includes, point.Manifest.Objects()).Count)
        let had = Of(part.Includes, most?.Manifest.Objects() ?? [])
        let have = Of(part.Includes, stored)
        // If no key material was read in this run, other findings report that.
        where have.Count > 0 && have.Count < had.Count
        select new Finding(
            Severity.Warning,
            Codes.Keys.RecipientGone,
            part.Setting,
            $"{string.Join(" and ", had.Except(have))} could open {most!.Id}, and cannot open {part.What}",
            $"if the recipient was removed by mistake, add it to {part.Setting} in dr.yaml again"
        );

    private static List<string> Of(Func<ArtifactName, bool> includes, IEnumerable<ArtifactEntry> stored) =>
        [.. stored.Where(entry => includes(entry.Name)).SelectMany(entry => entry.Recipients).Distinct()];
}

using Dr.Catalogs;
using Dr.Errors;
using Dr.Findings;
using Dr.Proofs;
using Dr.Stores;

namespace Dr.Copies;

/// <summary>What one run copied, and what it refused to copy.</summary>
public sealed record CopyReport
{
    /// <summary>The points that were committed in the target, newest first.</summary>
    public IReadOnlyList<RecoveryPointId> Points { get; init; } = [];

    /// <summary>Points that were not copied because the target's retention would remove them.</summary>
    public int Expired { get; init; }

    public long Segments { get; init; }

    /// <summary>Bytes of artifacts, segments and shared objects that were written.</summary>
    public long Bytes { get; init; }

    public IReadOnlyList<Finding> Findings { get; init; } = [];

    public CopyReport Add(CopyReport other) =>
        new()
        {
            Points = [.. Points, .. other.Points],
            Expired = Expired + other.Expired,
            Segments = Segments + other.Segments,
            Bytes = Bytes + other.Bytes,
            Findings = [.. Findings, .. other.Findings],
        };

    public static CopyReport Of(string subject, IntegrityException damage) =>
        new()
        {
            Findings =
            [
                damage.IsStoreFault
                    ? Differs(subject, damage.Message, damage.Hint)
                    : new Finding(
                        Severity.Warning,
                        Codes.Copy.Damaged,
                        subject,
                        $"not copied: {damage.Message}",
                        "find out what changed the original, then take a new backup"
                    )
                    {
                        IsDamage = true,
                    },
            ],
        };

    /// <summary>A finding for the newest point of the target that lacks shared data, if there is one.</summary>
    internal static IEnumerable<Finding> OfIncomplete(
        CatalogListing target,
        CatalogListing source,
        StoreLayout layout,
        string targetName
    ) =>
        target
            .Points.SelectMany(entry =>
                entry.MissingShared.Select(missing =>
                    Differs(
                        $"{entry.Point.Id}",
                        $"{entry.Point.Id} is incomplete: {missing.Message}",
                        source.Ids.Contains(entry.Point.Id)
                            ? missing.Hint
                            : $"{missing.Hint}; no original is left, so you can also give it up: delete the folder {layout.PointsPrefix}{entry.Point.Id} in the store {targetName}"
                    )
                )
            )
            .Take(1);

    /// <summary>The finding for a point that failed a check in the target. It stays until the same check passes there.</summary>
    internal static Finding OfFailedCheck(CatalogEntry copy, string target, string targetName)
    {
        var id = copy.Point.Id;
        var cluster = copy.Point.Cluster;
        var checks = copy
            .Proofs.Where(proof => proof.HasFoundDamage())
            .Select(proof =>
                proof.Level switch
                {
                    ProofLevel.Proven => $"`dr-service prove {cluster} {id} --store {targetName}`",
                    ProofLevel.Opened =>
                        $"`dr-restore verify {id} --cluster {cluster} --depth opened --record --store {targetName}`",
                    _ => $"`dr-restore verify {id} --cluster {cluster} --depth stored --record --store {targetName}`",
                }
            );
        return Differs(
            $"{id}",
            $"{id} failed a check in {target}: {copy.WhySuspect()}",
            $"find out what changed it; if it was repaired, run {string.Join(" and ", checks.Distinct())}; otherwise replace it as docs/guides/copies.md explains"
        );
    }

    internal static Finding Differs(string subject, string message, string hint) =>
        new(Severity.Warning, Codes.Copy.Differs, subject, message, hint) { IsDamage = true };
}

using Dr.Proofs;
using Dr.Protection;
using Dr.Schedules;

namespace Dr.Service.Work;

/// <summary>Determines from the store whether a job is done.</summary>
internal static class JobEvidence
{
    /// <summary>The other kinds leave no record in the store.</summary>
    public static bool Knows(JobKind kind) =>
        kind is JobKind.Backup or JobKind.Verify or JobKind.Prove or JobKind.Drill;

    /// <summary>Whether the job has been done since its due time.</summary>
    public static bool IsDone(JobItem item, ClusterProtection seen, DateTimeOffset now) =>
        item.Kind switch
        {
            JobKind.Backup => seen.Listing.HasPointSince(item.DueAt, now),
            JobKind.Verify => seen.Listing.HasProofSince(ProofLevel.Opened, item.DueAt, now),
            JobKind.Prove => seen.Listing.HasProofSince(ProofLevel.Proven, item.DueAt, now),
            JobKind.Drill => seen.DrilledAt >= item.DueAt,
            _ => false,
        };
}

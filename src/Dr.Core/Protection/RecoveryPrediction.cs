using Dr.Catalogs;
using Dr.Drills;
using Dr.Manifests;
using Dr.Proofs;
using Dr.Recovery;

namespace Dr.Protection;

/// <summary>
/// How long a restore of the newest point takes. The control plane and the applications each get the time from the last proof or the last
/// rehearsal, whichever is longer, plus the time for their growth since then. Pure.
/// </summary>
/// <remarks>
/// Both times include reading the point from the store. A proof runs all members on one disk without a network, so a slower rehearsal
/// is more realistic. A sandbox drill also records a proof.
/// </remarks>
/// <param name="ApplicationsSeconds">After the control plane, until the last application has its files. Null without files, or if they were not measured.</param>
public sealed record RecoveryPrediction(double ControlPlaneSeconds, double? ApplicationsSeconds)
{
    /// <summary>The point has files, and nothing has measured them yet.</summary>
    public bool LacksVolumes { get; private init; }

    /// <summary>What databases have logged since their backups.</summary>
    public long LogBytes { get; init; }

    /// <summary>Until the last application has its data.</summary>
    public TimeSpan Total =>
        TimeSpan.FromSeconds(ControlPlaneSeconds + (ApplicationsSeconds ?? 0) + (LogBytes / LogBytesPerSecond));

    /// <summary>The restore of a proof, which has only a sample of the files.</summary>
    public TimeSpan ProofTime { get; private init; }

    private double LogBytesPerSecond { get; init; } = RestoreTimes.AssumedRate;

    private IReadOnlyList<ApplicationTime> Measured { get; init; } = [];

    /// <summary>Until one application has its data, at its measured share of the total; null if the last proof did not have it.</summary>
    public double? SecondsOf(string application)
    {
        if (Measured.FirstOrDefault(time => time.Name == application) is not { } own)
        {
            return null;
        }

        var longest = Measured.Max(time => time.Seconds);
        return ControlPlaneSeconds
            + ((Total.TotalSeconds - ControlPlaneSeconds) * (longest > 0 ? own.Seconds / longest : 1));
    }

    /// <param name="points">Newest first.</param>
    /// <param name="drills">Newest first.</param>
    /// <returns>Null if nothing was timed yet.</returns>
    public static RecoveryPrediction? Of(IReadOnlyList<CatalogEntry> points, IReadOnlyList<DrillReport> drills)
    {
        if (points is not [{ Point: var newest }, ..])
        {
            return null;
        }

        var proofs = points
            .SelectMany(entry => entry.Proofs.Select(proof => (entry.Point, Proof: proof)))
            .Where(pair => pair.Proof is { Level: ProofLevel.Proven, Passed: true, Seconds: > 0 })
            // The proof of a rehearsal has only the total, which its report has too.
            .OrderByDescending(pair => newest.HasSharedData && pair.Proof.Times is not null)
            .ThenByDescending(pair => pair.Proof.At)
            .ToList();
        var (proven, last) = proofs.FirstOrDefault();
        var rate = last?.Times?.BytesPerSecond ?? RestoreTimes.AssumedRate;
        var ofProof = last is null ? null : OfProof(last).Grown(proven, newest, rate);
        var drill = drills.FirstOrDefault(IsTimedRehearsal);
        var ofDrill = drill is null ? null : OfDrill(drill).Grown(Nearest(points, drill.CapturedAt), newest, rate);
        var applications =
            last?.Times?.IsLimited == true
                ? ofDrill?.ApplicationsSeconds ?? ofProof?.ApplicationsSeconds
                : new[] { ofDrill?.ApplicationsSeconds, ofProof?.ApplicationsSeconds }.Max();
        var isTotalOnly = last?.Times is null && drill?.ControlPlaneSeconds is not null;
        return
            new[] { ofDrill?.ControlPlaneSeconds, isTotalOnly ? null : ofProof?.ControlPlaneSeconds }.Max()
                is { } seconds
            ? new(seconds, applications)
            {
                ProofTime = TimeSpan.FromSeconds(Math.Max(seconds, last?.Seconds ?? 0)),
                Measured = last?.Times?.Applications ?? [],
                LacksVolumes = newest.HasSharedData && applications is null,
                LogBytesPerSecond =
                    proofs.Select(pair => pair.Proof.Times?.LogBytesPerSecond).FirstOrDefault(measured => measured > 0)
                    ?? Math.Min(rate, RestoreTimes.AssumedRate),
            }
            : null;
    }

    /// <summary>Whether any of them was timed on machines of its own. A proof is of the data only: it has no keys, services or load balancer.</summary>
    public static bool IsRehearsed(IReadOnlyList<DrillReport> drills) => drills.Any(IsTimedRehearsal);

    private static RecoveryPrediction OfProof(Proof proof) =>
        proof.Times is { } times
            ? new(times.ControlPlaneSeconds, times.TotalSeconds() - times.ControlPlaneSeconds)
            : new(proof.Seconds!.Value, null);

    private static RecoveryPrediction OfDrill(DrillReport drill) =>
        new(drill.ControlPlaneSeconds ?? drill.RestoreSeconds!.Value, drill.RestoreSeconds - drill.ControlPlaneSeconds);

    private static bool IsTimedRehearsal(DrillReport drill) =>
        drill is { Place: DrillPlace.Rehearsal, Outcome: DrillOutcome.Passed, RestoreSeconds: > 0 };

    // The size of a pruned point is estimated from the point closest to it in time.
    private static RecoveryPoint Nearest(IReadOnlyList<CatalogEntry> points, DateTimeOffset time) =>
        points.MinBy(entry => (entry.Point.StartedAt - time).Duration())!.Point;

    // A point that has shrunk may grow again, so the prediction is never below the measurement.
    private RecoveryPrediction Grown(RecoveryPoint then, RecoveryPoint newest, double bytesPerSecond) =>
        new(
            Extrapolation.Seconds(
                ControlPlaneSeconds,
                then.StoredSize,
                Math.Max(then.StoredSize, newest.StoredSize),
                Extrapolation.SlowestByteRate
            ),
            ApplicationsSeconds + (Math.Max(0, newest.FilesSize - then.FilesSize) / bytesPerSecond)
        );
}

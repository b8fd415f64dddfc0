using Dr.Findings;
using Dr.Protection;
using Dr.Service.Work;
using Dr.Sources.Volumes.Format;

namespace Dr.Service.Alerts;

/// <summary>The alerts from one poll or job. The next observation of the same source replaces it.</summary>
internal sealed record Observation(DateTimeOffset At, IReadOnlyList<Alert> Alerts)
{
    /// <summary>Caused by a store outage. The flag keeps it suppressed after a later outage replaces that one.</summary>
    public bool IsByOutage { get; init; }

    /// <summary>When the job was due; null for a poll and for state written by an older release.</summary>
    public DateTimeOffset? DueAt { get; init; }

    /// <summary>Since when polls have found the newest proven point too old, reported or not; otherwise null.</summary>
    public DateTimeOffset? LateSince { get; init; }

    public Observation After(Outage outage) =>
        IsByOutage || !outage.Explains(At) ? this : this with { IsByOutage = true };

    /// <summary>Removes failures of jobs that the store shows as done, and all alerts of drills before the latest one.</summary>
    /// <param name="seen">The polled cluster, which may differ from the source's.</param>
    public Observation After(string source, ClusterProtection seen) =>
        WithoutOlderFindings(source, seen).WithoutSettled(source, seen);

    /// <summary>Whether this is about the capture of a namespace, and a later point now reports its state. It may have been deleted.</summary>
    public bool IsTakenOver(string source, ClusterProtection seen) =>
        source.StartsWith($"{AlertState.SourceOf(seen.Cluster, JobKind.Volumes)}/", StringComparison.Ordinal)
        && seen.Past.FirstOrDefault()?.Point is { } newest
        && newest.StartedAt > At
        && (
            Alerts.Count == 0
            || (
                VolumesFacts.Of(newest.Manifest).Captures is { } captures
                && !captures.Pending.Concat(captures.Failed).Contains(source.Split('/')[^1])
            )
        );

    // A later backup, such as one that accepts a change, replaces the findings of this one.
    private Observation WithoutOlderFindings(string source, ClusterProtection seen) =>
        source == AlertState.SourceOf(seen.Cluster, JobKind.Backup)
        && seen.Past.FirstOrDefault()?.Point is { Missing: [] } newest
        && newest.StartedAt > At
            ? this with
            {
                Alerts = [.. Alerts.Where(alert => JobAlerts.IsFailure(alert) || alert.Code == Codes.Schedule.Late)],
            }
            : this;

    private Observation WithoutSettled(string source, ClusterProtection seen) =>
        source.Split('/') is [var cluster, var word]
        && cluster == seen.Cluster.ToString()
        && JobKindNames.Find(word) is { } kind
        // Verification also reads old points, which a proof of the newest one does not cover.
        && kind != JobKind.Verify
        && JobEvidence.IsDone(new JobItem(seen.Cluster, kind, DoneSince(kind)), seen, seen.At)
        && Alerts.Any(alert => IsSettled(kind, alert))
            ? this with
            {
                Alerts = [.. Alerts.Where(alert => !IsSettled(kind, alert))],
            }
            : this;

    // An attempt may fail after storing its result, and the retry then has nothing to do. A failed drill also stores evidence.
    private DateTimeOffset DoneSince(JobKind kind) =>
        kind == JobKind.Drill || DueAt is not { } due ? At.AddTicks(1) : due;

    private static bool IsSettled(JobKind kind, Alert alert) => kind == JobKind.Drill || JobAlerts.IsFailure(alert);
}

using Dr.Sources.Volumes.Format;

namespace Dr.Service.Backups;

/// <summary>What is due while the newest point lacks the captures of some namespaces. Pure.</summary>
/// <param name="Namespaces">Those that have no capture for this backup, or a failed one.</param>
/// <param name="NeedsPoint">Whether a follow-up is to commit the captures that have ended.</param>
internal sealed record DueCaptures(IReadOnlyList<string> Namespaces, bool NeedsPoint)
{
    // If no capture has ended for this long, the rest are slow, and the proof and the prune of the others no longer wait for them.
    private static readonly TimeSpan s_quiet = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan s_longestInterim = TimeSpan.FromHours(1);

    /// <param name="interimAt">When the point was committed, if it is an interim one; otherwise null.</param>
    /// <param name="stored">By namespace, newest first.</param>
    public static DueCaptures Of(
        PointCaptures point,
        DateTimeOffset? interimAt,
        ILookup<string, CaptureEntry> stored,
        DateTimeOffset now
    )
    {
        stored = stored.SelectMany(same => same).Where(entry => entry.IsForPoints).ToLookup(entry => entry.Namespace);
        var awaited = point.Pending.Concat(point.Failed).ToList();
        var ended = awaited
            .SelectMany(space => stored[space].Take(1))
            .Where(entry => entry.IsSince(point.Since, now))
            .ToList();
        var done = ended.Where(entry => entry.Kind != CaptureKind.Failed).Select(entry => entry.Namespace).ToList();
        var isRunning = point.Pending.Except(ended.Select(entry => entry.Namespace)).Any();
        var needsPoint = !isRunning && point.Pending.Count + done.Count > 0;
        if (interimAt is { } committedAt)
        {
            // With schedule.volumes, the fast namespaces end again and again. Only the first time counts.
            var firstEnds = point.Pending.SelectMany(space =>
                stored[space].Where(entry => entry.IsSince(point.Since, now)).TakeLast(1)
            );
            var lastEnd = firstEnds.Select(entry => entry.CompletedAt).Append(committedAt).Max();
            needsPoint |= now - lastEnd >= s_quiet || now - committedAt >= s_longestInterim;
        }

        return new DueCaptures([.. awaited.Except(done)], needsPoint);
    }
}

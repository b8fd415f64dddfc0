using Dr.Capture;
using Dr.Findings;
using Dr.Manifests;
using Dr.Runs;
using Dr.Sources.Etcd.Client;
using Dr.Sources.Etcd.Client.Wire;
using Google.Protobuf;

namespace Dr.Sources.Etcd.Capture;

/// <summary>The state of the cluster before streaming started.</summary>
internal sealed record CaptureView(
    Survey Survey,
    HashVerdict Verdict,
    DateTimeOffset Started,
    PreviousPosition? Previous,
    IReadOnlyList<Finding> Findings,
    LeftOut? V2LeftOut,
    CapturedServices Services
);

/// <summary>A capture of one etcd cluster in progress. Holds connections, but no resources on the members.</summary>
internal sealed class EtcdCapture : ICapture
{
    private readonly CaptureView _view;
    private readonly MemberConnections _connections;
    private readonly EtcdCaptureOptions _options;
    private readonly TimeProvider _clock;
    private readonly SnapshotArtifact _snapshot;

    public EtcdCapture(
        CaptureView view,
        IReadOnlyList<SurveyedMember> ranked,
        MemberConnections connections,
        EtcdCaptureOptions options,
        IProgress<RunEvent> progress,
        TimeProvider clock
    )
    {
        (_view, _connections, _options, _clock) = (view, connections, options, clock);
        _snapshot = new SnapshotArtifact(ranked, connections, options, progress, clock);
        var members = ranked.Select(m => connections.At(m.Status!.Endpoint)).ToList();
        Artifacts = view.V2LeftOut is not null
            ? [_snapshot]
            : [_snapshot, new V2KeysArtifact(members, options.MinimumDeadline, progress)];
    }

    public IReadOnlyList<IArtifactCapture> Artifacts { get; }

    // A member serves snapshots best one at a time, and the v2 keys are small.
    public int Parallelism => 1;

    public async Task<SourceReport> EndAsync(CancellationToken cancellationToken)
    {
        var taken =
            _snapshot.Taken ?? throw new InvalidOperationException("a capture ends after its artifacts were written");
        var after = await AfterwardsAsync(cancellationToken);
        var keys = await CountAsync(taken, cancellationToken);
        var rate = Rate(taken, after);
        var findings = _view
            .Findings.Concat(_snapshot.Findings)
            .Concat(LagFindings(taken, after))
            .Concat(WentBack(taken));
        return new SourceReport(
            EtcdFacts.Of(_view, taken, keys, rate),
            [.. findings],
            _view.V2LeftOut is null ? [] : [_view.V2LeftOut]
        );
    }

    public ValueTask DisposeAsync()
    {
        _connections.Dispose();
        return ValueTask.CompletedTask;
    }

    private async Task<Dictionary<ulong, MemberStatus>> AfterwardsAsync(CancellationToken cancellationToken)
    {
        var statuses = await Task.WhenAll(
            _view.Survey.AnsweringVoters.Select(m => AskAgainAsync(m, cancellationToken))
        );
        return statuses.Where(s => s.Status is not null).ToDictionary(s => s.Id, s => s.Status!);
    }

    private async Task<(ulong Id, MemberStatus? Status)> AskAgainAsync(
        SurveyedMember member,
        CancellationToken cancellationToken
    )
    {
        var endpoint = member.Status!.Endpoint;
        try
        {
            var status = await _connections.At(endpoint).GetStatusAsync(cancellationToken);
            return (member.Id, MemberStatus.Of(endpoint, status, member.Status.Metrics));
        }
        catch (EtcdException)
        {
            // The snapshot is already complete. The next survey reports a member that has gone down since.
            return (member.Id, null);
        }
    }

    /// <summary>Counts all keys except events, which expire after an hour and spike when a node fails. Null if the request fails.</summary>
    private async Task<long?> CountAsync(SnapshotTaken taken, CancellationToken cancellationToken)
    {
        var member = _connections.At(taken.Before.Endpoint);
        try
        {
            var all = await member.RangeAsync(Counting("\0", "\0"), cancellationToken);
            var events = await member.RangeAsync(Counting("/registry/events/", "/registry/events0"), cancellationToken);
            return all.Count - events.Count;
        }
        catch (EtcdException)
        {
            return null;
        }
    }

    private static RangeRequest Counting(string from, string to) =>
        new()
        {
            Key = ByteString.CopyFromUtf8(from),
            RangeEnd = ByteString.CopyFromUtf8(to),
            CountOnly = true,
            // A cluster without quorum must be captured too.
            Serializable = true,
        };

    private WriteRate Rate(SnapshotTaken taken, Dictionary<ulong, MemberStatus> after)
    {
        var begin = new CapturePosition(_view.Verdict.Agreed.Revision, _view.Started);
        var highest = after.Values.Select(s => s.Revision).Append(taken.Before.Revision).Max();
        var previous = PreviousOf(taken) is { } known ? new CapturePosition(known.Revision, known.Time) : null;
        return WriteRate.Of(begin, new CapturePosition(highest, _clock.GetUtcNow()), previous);
    }

    /// <summary>Null if there is none, or if it belongs to another cluster.</summary>
    private PreviousPosition? PreviousOf(SnapshotTaken taken) =>
        _view.Previous?.ClusterId == taken.Before.ClusterId.ToString("x16") ? _view.Previous : null;

    private IEnumerable<Finding> LagFindings(SnapshotTaken taken, Dictionary<ulong, MemberStatus> after)
    {
        var highest = after.Values.Select(s => s.AppliedIndex).DefaultIfEmpty().Max();
        var lagging =
            after.TryGetValue(taken.Member.Id, out var now) && now.AppliedIndex + _options.MaximumLag < highest
            || taken.Before.AppliedIndex + _options.MaximumLag < _view.Survey.HighestApplied;
        if (lagging)
        {
            yield return new Finding(
                Severity.Warning,
                Codes.Etcd.Lagging,
                taken.Member.Label,
                $"fell behind while its snapshot was streamed: it has applied raft index {now?.AppliedIndex ?? taken.Before.AppliedIndex}, the cluster is at {highest}",
                "the snapshot is consistent but older than the cluster; take another backup"
            );
        }
    }

    private IEnumerable<Finding> WentBack(SnapshotTaken taken)
    {
        if (PreviousOf(taken) is { } previous && taken.Before.Revision < previous.Revision)
        {
            yield return new Finding(
                Severity.Critical,
                Codes.Etcd.RevisionWentBack,
                taken.Member.Label,
                $"is at revision {taken.Before.Revision}, but the previous point of this cluster is at revision {previous.Revision}",
                "find out what was restored or replaced; keep the previous point"
            );
        }
    }
}

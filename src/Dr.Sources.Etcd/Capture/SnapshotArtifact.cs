using Dr.Capture;
using Dr.Errors;
using Dr.Findings;
using Dr.Pipelines;
using Dr.Runs;
using Dr.Sources.Etcd.Client;

namespace Dr.Sources.Etcd.Capture;

/// <summary>The snapshot of the best member; after a failure the next <see cref="WriteAsync"/> takes the next best.</summary>
internal sealed class SnapshotArtifact(
    IReadOnlyList<SurveyedMember> ranked,
    MemberConnections connections,
    EtcdCaptureOptions options,
    IProgress<RunEvent> progress,
    TimeProvider clock
) : IArtifactCapture
{
    private readonly List<Finding> _findings = [];
    private int _next;

    public static ArtifactName TheName { get; } = ArtifactName.Parse("etcd/snapshot.db");

    public ArtifactName Name => TheName;

    public bool CanRetry => _next < ranked.Count;

    /// <summary>One for each failed attempt.</summary>
    public IReadOnlyList<Finding> Findings => _findings;

    /// <summary>Null until a snapshot has been streamed.</summary>
    public SnapshotTaken? Taken { get; private set; }

    public async Task WriteAsync(HashedSink sink, CancellationToken cancellationToken)
    {
        var member = CanRetry ? ranked[_next] : throw NoMemberLeft();
        progress.Report(
            new RunEvent(Name.ToString(), RunEventKind.Started, $"snapshot of {member.Label}", 0, member.Status!.DbSize)
        );
        try
        {
            Taken = await TakeAsync(member, sink, cancellationToken);
            var text = $"{Taken.Size} bytes of {member.Label} at revision {Taken.Before.Revision}";
            progress.Report(new RunEvent(Name.ToString(), RunEventKind.Ended, text, Taken.Size, Taken.Size));
        }
        catch (Exception e) when (e is SourceUnavailableException or IntegrityException)
        {
            _next++;
            _findings.Add(Failed(member, (DrException)e));
            progress.Report(new RunEvent(Name.ToString(), RunEventKind.Failed, e.Message));
            throw;
        }
    }

    private async Task<SnapshotTaken> TakeAsync(
        SurveyedMember member,
        HashedSink sink,
        CancellationToken cancellationToken
    )
    {
        var connection = connections.At(member.Status!.Endpoint);
        var before = await StatusAsync(member, cancellationToken);
        var size = await new SnapshotStream(options, clock).CopyAsync(
            member.Label,
            async token => await connection.OpenSnapshotAsync(token),
            sink,
            (done, total) =>
                progress.Report(new RunEvent(Name.ToString(), RunEventKind.Progressed, "streaming", done, total)),
            cancellationToken
        );
        return new SnapshotTaken(member, before, size);
    }

    private async Task<MemberStatus> StatusAsync(SurveyedMember member, CancellationToken cancellationToken)
    {
        var endpoint = member.Status!.Endpoint;
        try
        {
            var status = await connections.At(endpoint).GetStatusAsync(cancellationToken);
            return MemberStatus.Of(endpoint, status, member.Status.Metrics);
        }
        catch (EtcdException e)
        {
            throw new SourceUnavailableException(e.Message, e.Hint, e);
        }
    }

    private static Finding Failed(SurveyedMember member, DrException e) =>
        new(
            e is IntegrityException ? Severity.Critical : Severity.Warning,
            e is IntegrityException ? Codes.Etcd.SnapshotDamaged : Codes.Etcd.SnapshotFailed,
            member.Label,
            e.Message,
            e.Hint
        );

    private SourceUnavailableException NoMemberLeft() =>
        new(
            $"cannot stream an etcd snapshot: all {ranked.Count} eligible members were tried",
            "see the findings of this run for each member's error"
        );
}

/// <summary>A snapshot that was verified to be complete.</summary>
/// <param name="Before">The member's status when the stream started.</param>
/// <param name="Size">Bytes, trailer included.</param>
internal sealed record SnapshotTaken(SurveyedMember Member, MemberStatus Before, long Size);

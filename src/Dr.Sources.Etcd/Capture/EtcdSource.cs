using Dr.Capture;
using Dr.Findings;
using Dr.Runs;
using Dr.Sources.Etcd.Client;

namespace Dr.Sources.Etcd.Capture;

/// <summary>
/// The keyspace of one etcd cluster. Queries every member, compares their data, and streams a snapshot from the best one. The capture
/// succeeds while one good member is left, and reports members that are down, alarmed, lagging or corrupt. Writes made during streaming
/// may not be included.
/// </summary>
public sealed class EtcdSource(
    EtcdConnectionOptions connection,
    EtcdCaptureOptions options,
    PreviousPosition? previous,
    IProgress<RunEvent> progress,
    TimeProvider clock
) : ISource
{
    public string Name => "etcd";

    public MemberLogins Logins { get; init; } = MemberLogins.None;

    public async Task<ICapture> BeginAsync(CancellationToken cancellationToken)
    {
        var connections = new MemberConnections(connection, clock);
        try
        {
            return await BeginAsync(connections, cancellationToken);
        }
        catch
        {
            connections.Dispose();
            throw;
        }
    }

    private async Task<EtcdCapture> BeginAsync(MemberConnections connections, CancellationToken cancellationToken)
    {
        var survey = await SurveyAsync(connections, cancellationToken);
        var services = await new ServiceCapture(connections, Logins, clock).ReadAsync(survey, cancellationToken);
        var started = clock.GetUtcNow();
        var (verdict, unhashed) = await CompareAsync(survey, connections, cancellationToken);
        var ranked = MemberChoice.Of(survey, verdict, options);
        var inspection = await V2KeysArtifact.InspectAsync(
            connections.At(ranked[0].Status!.Endpoint),
            cancellationToken
        );
        IReadOnlyList<Finding> findings =
        [
            .. SurveyFindings.Of(survey, verdict, options),
            .. unhashed,
            .. services.Findings,
            .. inspection.Finding is null ? [] : new[] { inspection.Finding },
        ];
        return new EtcdCapture(
            new CaptureView(survey, verdict, started, previous, findings, inspection.LeftOut, services),
            ranked,
            connections,
            options,
            progress,
            clock
        );
    }

    private Task<Survey> SurveyAsync(MemberConnections connections, CancellationToken cancellationToken) =>
        progress.StepAsync(
            "etcd/survey",
            "ask every member",
            () => new ClusterSurvey(connections, clock).RunAsync(cancellationToken),
            survey => $"{survey.AnsweringVoters.Count()} of {survey.Voters.Count()} voting members answer"
        );

    private Task<(HashVerdict Verdict, IReadOnlyList<Finding> Findings)> CompareAsync(
        Survey survey,
        MemberConnections connections,
        CancellationToken cancellationToken
    ) =>
        progress.StepAsync(
            "etcd/hash",
            "compare the members' data",
            () => new HashComparison(connections, options, clock).RunAsync(survey, cancellationToken),
            seen =>
                $"{seen.Verdict.Majority.Count} of {seen.Verdict.Voters} agree at revision {seen.Verdict.Agreed.Revision}"
        );
}

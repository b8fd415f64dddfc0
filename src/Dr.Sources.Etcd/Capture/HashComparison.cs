using Dr.Errors;
using Dr.Findings;
using Dr.Sources.Etcd.Client;
using Dr.Sources.Etcd.Client.Wire;

namespace Dr.Sources.Etcd.Capture;

/// <summary>Gets the keyspace hash of all voters at one revision, and retries if a compaction interferes.</summary>
internal sealed class HashComparison(MemberConnections connections, EtcdCaptureOptions options, TimeProvider clock)
{
    /// <exception cref="DrException">No majority agrees on a hash, access is denied, or the hashes never became comparable.</exception>
    public async Task<(HashVerdict Verdict, IReadOnlyList<Finding> Findings)> RunAsync(
        Survey survey,
        CancellationToken cancellationToken
    )
    {
        var asked = survey.AnsweringVoters.Where(m => !survey.IsLagging(m, options.MaximumLag)).ToList();
        var revision = asked.Min(m => m.Status!.Revision);
        for (var attempt = 1; ; attempt++)
        {
            var answers = await Task.WhenAll(asked.Select(m => AskAsync(m, revision, cancellationToken)));
            var hashes = answers.Select(a => a.Hash).OfType<MemberHash>().ToList();
            var compacted = answers.Any(a =>
                a.Failure?.Kind is EtcdErrorKind.Compacted or EtcdErrorKind.FutureRevision
            );
            var verdict =
                compacted || hashes.Count == 0 ? null : HashVerdict.Of(hashes, survey.Voters.Count(), survey.HasQuorum);
            if (verdict is not null)
            {
                return (
                    verdict,
                    [.. answers.Where(a => a.Failure is not null).Select(Unhashed), .. TooFew(survey, verdict)]
                );
            }
            if (hashes.Count == 0 && !compacted)
            {
                throw answers.Select(a => a.Failure!).OrderBy(f => f.IsUnreachable).First();
            }
            if (attempt >= options.HashAttempts && !survey.HasQuorum)
            {
                return await AloneAsync(asked, survey.Voters.Count(), cancellationToken);
            }
            await WaitOrGiveUpAsync(attempt, revision, cancellationToken);
            revision = await LowestRevisionAsync(asked, cancellationToken);
        }
    }

    // Without quorum no further compaction runs, so members with different compact revisions can never be compared.
    private async Task<(HashVerdict Verdict, IReadOnlyList<Finding> Findings)> AloneAsync(
        List<SurveyedMember> asked,
        int voters,
        CancellationToken cancellationToken
    )
    {
        var best = asked
            .OrderBy(m => m.Alarms.Contains(AlarmType.Corrupt))
            .ThenByDescending(m => m.Status!.AppliedIndex)
            .First();
        var revision = await LowestRevisionAsync([best], cancellationToken);
        var answer = await AskAsync(best, revision, cancellationToken);
        var hash = answer.Hash ?? throw answer.Failure!;
        return (new HashVerdict([hash], [hash], voters), [.. asked.Where(m => m != best).Select(m => Apart(m, best))]);
    }

    private async Task<Answer> AskAsync(SurveyedMember member, long revision, CancellationToken cancellationToken)
    {
        try
        {
            var timeout = options.HashDeadline(member.Status!.DbSize);
            var answer = await connections.At(member.Status.Endpoint).HashKvAsync(revision, timeout, cancellationToken);
            return new Answer(member, new MemberHash(member.Id, revision, answer.CompactRevision, answer.Hash), null);
        }
        catch (EtcdException e)
        {
            return new Answer(member, null, e);
        }
    }

    private async Task WaitOrGiveUpAsync(int attempt, long revision, CancellationToken cancellationToken)
    {
        if (attempt >= options.HashAttempts)
        {
            throw new SourceUnavailableException(
                $"cannot compare the etcd members at revision {revision}: a compaction interrupted the comparison {attempt} times",
                "try again; if it persists, lengthen the compaction interval"
            );
        }
        await Task.Delay(TimeSpan.FromMilliseconds(250 * attempt), clock, cancellationToken);
    }

    private async Task<long> LowestRevisionAsync(List<SurveyedMember> asked, CancellationToken cancellationToken)
    {
        var statuses = await Task.WhenAll(
            asked.Select(m => connections.At(m.Status!.Endpoint).GetStatusAsync(cancellationToken))
        );
        return statuses.Min(s => s.Header.Revision);
    }

    private static Finding Unhashed(Answer answer) =>
        new(
            Severity.Warning,
            Codes.Etcd.HashMissing,
            answer.Member.Label,
            $"did not return a hash to compare: {answer.Failure!.Message}",
            answer.Failure.Hint
        );

    // A lost quorum has its own finding.
    private static IEnumerable<Finding> TooFew(Survey survey, HashVerdict verdict)
    {
        if (survey.HasQuorum && verdict.Majority.Count < survey.Majority)
        {
            yield return new Finding(
                Severity.Warning,
                Codes.Etcd.HashMissing,
                "etcd",
                $"only {verdict.Majority.Count} of {verdict.Voters} voting members could be compared, so it is unknown whether a majority holds this data",
                "recover the other members, then take another backup"
            );
        }
    }

    private static Finding Apart(SurveyedMember member, SurveyedMember best) =>
        new(
            Severity.Warning,
            Codes.Etcd.HashMissing,
            member.Label,
            $"cannot be compared with {best.Label}, which has applied more entries: their compact revisions differ",
            "keep its data directory until you have verified the restored cluster"
        );

    private sealed record Answer(SurveyedMember Member, MemberHash? Hash, EtcdException? Failure);
}

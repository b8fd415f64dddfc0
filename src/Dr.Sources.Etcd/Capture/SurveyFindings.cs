using Dr.Findings;
using Dr.Sources.Etcd.Client.Wire;

namespace Dr.Sources.Etcd.Capture;

/// <summary>Turns the problems in a survey into findings. Pure.</summary>
internal static class SurveyFindings
{
    public static IReadOnlyList<Finding> Of(Survey survey, HashVerdict verdict, EtcdCaptureOptions options) =>
        [
            .. Quorum(survey),
            .. survey.Alarms.Select(alarm => Alarm("etcd", alarm)),
            .. survey.Members.SelectMany(m => OfMember(survey, m, options)),
            .. MixedVersions(survey),
            .. verdict.Differing.Select(d => Mismatch(survey, verdict, d)),
        ];

    private static IEnumerable<Finding> Quorum(Survey survey)
    {
        if (!survey.HasQuorum)
        {
            yield return new Finding(
                Severity.Critical,
                Codes.Etcd.NoQuorum,
                "etcd",
                $"{survey.AnsweringVoters.Count()} of {survey.Voters.Count()} voting members answer and {survey.Majority} are needed: "
                    + "the point may lack the last writes that the cluster confirmed",
                "recover a majority of the members, or restore the cluster; then take another backup"
            );
        }
    }

    private static IEnumerable<Finding> OfMember(Survey survey, SurveyedMember member, EtcdCaptureOptions options)
    {
        if (member.Status is not { } status)
        {
            yield return Down(member);
            yield break;
        }
        foreach (var alarm in member.Alarms)
        {
            yield return Alarm(member.Label, alarm);
        }
        if (survey.IsLagging(member, options.MaximumLag))
        {
            yield return Lagging(survey, member, status);
        }
        if (status.Version is "3.5.0" or "3.5.1" or "3.5.2")
        {
            yield return new Finding(
                Severity.Critical,
                Codes.Etcd.KnownBadVersion,
                member.Label,
                $"runs etcd {status.Version}, which can silently become inconsistent",
                "upgrade to the newest 3.5"
            );
        }
    }

    private static Finding Alarm(string who, AlarmType alarm) =>
        new(
            Severity.Critical,
            Codes.Etcd.Alarm,
            who,
            $"has raised {alarm.ToString().ToUpperInvariant()}",
            "see the runbook of the alarm; clear it with: etcdctl alarm disarm"
        );

    private static Finding Down(SurveyedMember member) =>
        member.IsLearner
            ? new Finding(
                Severity.Notice,
                Codes.Etcd.MemberDown,
                member.Label,
                $"is a learner and does not answer: {member.Silence}"
            )
            : new Finding(
                Severity.Warning,
                Codes.Etcd.MemberDown,
                member.Label,
                $"does not answer: {member.Silence}",
                "recover or replace the member; until then the cluster tolerates fewer failures"
            );

    private static Finding Lagging(Survey survey, SurveyedMember member, MemberStatus status) =>
        new(
            Severity.Warning,
            Codes.Etcd.Lagging,
            member.Label,
            status.LeaderId == 0 && survey.HasQuorum
                ? $"follows no leader and is at raft index {status.AppliedIndex}; the cluster is at {survey.HighestApplied}"
                : $"has applied raft index {status.AppliedIndex}; the cluster is at {survey.HighestApplied}",
            "check the member's disk and its network to its peers"
        );

    private static IEnumerable<Finding> MixedVersions(Survey survey)
    {
        var versions = survey.Members.Select(m => m.Status?.Version).OfType<string>().Distinct().Order().ToList();
        if (versions.Count > 1)
        {
            var message = $"members run several versions: {string.Join(", ", versions)}";
            yield return new Finding(Severity.Notice, Codes.Etcd.MixedVersions, "etcd", message, "finish the upgrade");
        }
    }

    private static Finding Mismatch(Survey survey, HashVerdict verdict, MemberHash different)
    {
        var member = survey.Members.First(m => m.Id == different.MemberId);
        return new Finding(
            Severity.Critical,
            Codes.Etcd.HashMismatch,
            member.Label,
            $"has data that differs from {verdict.Majority.Count} of {verdict.Voters} voting members at revision {different.Revision}: "
                + $"hash {different.Hash:x8}, theirs is {verdict.Agreed.Hash:x8}",
            "replace the member: etcdctl member remove, move its data directory aside, etcdctl member add"
        );
    }
}

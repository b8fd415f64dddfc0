using System.Globalization;
using Dr.Errors;
using Dr.Sources.Etcd.Client;
using Dr.Sources.Etcd.Client.Wire;

namespace Dr.Sources.Etcd.Capture;

/// <summary>
/// Queries every member directly, in parallel. It uses the cluster's member list, so it finds a member that is down even if no endpoint
/// names it. A member that advertises an unreachable address is queried through the configured endpoints.
/// </summary>
internal sealed class ClusterSurvey(MemberConnections connections, TimeProvider clock)
{
    // An election takes a second or two, and a backup that coincides with one should not raise an alert.
    private const int ElectionWait = 5;

    /// <exception cref="SourceUnavailableException">No member responds.</exception>
    /// <exception cref="DrException">No member grants access, or the endpoints belong to several clusters.</exception>
    public async Task<Survey> RunAsync(CancellationToken cancellationToken)
    {
        var survey = await AskOnceAsync(cancellationToken);
        for (var i = 0; i < ElectionWait && IsElecting(survey); i++)
        {
            await Task.Delay(TimeSpan.FromSeconds(1), clock, cancellationToken);
            survey = await AskOnceAsync(cancellationToken);
        }
        return survey;
    }

    private static bool IsElecting(Survey survey) =>
        !survey.HasQuorum && survey.AnsweringVoters.Count() >= survey.Majority;

    private async Task<Survey> AskOnceAsync(CancellationToken cancellationToken)
    {
        var answers = await AskAllAsync(connections.Configured, cancellationToken);
        var list = MemberList(answers);
        var elsewhere = Advertised(list, answers);
        answers = [.. answers, .. await AskAllAsync(elsewhere, cancellationToken)];
        RefuseSeveralClusters(answers);
        var alarms = await AlarmsAsync(answers, cancellationToken);
        var members = list.Select(m => Surveyed(m, answers, alarms)).OrderBy(m => m.Label, StringComparer.Ordinal);
        var voice = answers.Where(a => a.Status is not null).MaxBy(a => a.Status!.AppliedIndex)!;
        var auth = await connections.At(voice.Endpoint).IsAuthEnabledAsync(cancellationToken);
        return new Survey([.. members], auth)
        {
            Alarms = [.. alarms.Where(a => list.All(m => m.ID != a.MemberID)).Select(a => a.Alarm)],
        };
    }

    private Task<EndpointAnswer[]> AskAllAsync(IEnumerable<Uri> endpoints, CancellationToken cancellationToken) =>
        Task.WhenAll(endpoints.Distinct().Select(e => AskAsync(e, cancellationToken)));

    private async Task<EndpointAnswer> AskAsync(Uri endpoint, CancellationToken cancellationToken)
    {
        var member = connections.At(endpoint);
        try
        {
            var status = await member.GetStatusAsync(cancellationToken);
            var list = await member.ListMembersAsync(cancellationToken);
            var metrics = MemberMetrics.Of(await MetricsAsync(member, cancellationToken));
            return new EndpointAnswer(endpoint)
            {
                MemberId = status.Header.MemberId,
                Status = MemberStatus.Of(endpoint, status, metrics),
                Errors = status.Errors,
                Members = list.Members,
            };
        }
        catch (EtcdException e)
        {
            return new EndpointAnswer(endpoint) { Failure = e };
        }
    }

    private static async Task<PrometheusText?> MetricsAsync(EtcdMember member, CancellationToken cancellationToken)
    {
        try
        {
            return await member.Http.ReadMetricsAsync(cancellationToken);
        }
        catch (EtcdException)
        {
            // Metrics may be served on another port or not at all. The quota is then recorded as unknown.
            return null;
        }
    }

    private static IReadOnlyList<Member> MemberList(IReadOnlyList<EndpointAnswer> answers)
    {
        var voice = answers.Where(a => a.Status is not null).MaxBy(a => a.Status!.AppliedIndex);
        return voice?.Members ?? throw NoMemberError(answers);
    }

    private static DrException NoMemberError(IReadOnlyList<EndpointAnswer> answers)
    {
        var informative = answers.Select(a => a.Failure!).FirstOrDefault(f => !f.IsUnreachable);
        var reasons = string.Join("; ", answers.Select(a => a.Failure!.Message));
        return informative
            ?? (DrException)
                new SourceUnavailableException(
                    $"cannot reach any of the {answers.Count} configured etcd endpoints: {reasons}",
                    "check that the members are running and that the endpoints in the configuration are correct"
                );
    }

    private static IEnumerable<Uri> Advertised(IReadOnlyList<Member> list, IReadOnlyList<EndpointAnswer> answers)
    {
        var asked = answers.Select(a => a.Endpoint).ToHashSet();
        return list.Where(m => answers.All(a => a.MemberId != m.ID))
            .SelectMany(m => m.ClientURLs)
            .Select(url => Uri.TryCreate(url, UriKind.Absolute, out var uri) ? uri : null)
            .OfType<Uri>()
            .Where(uri => !asked.Contains(uri));
    }

    private static void RefuseSeveralClusters(IEnumerable<EndpointAnswer> answers)
    {
        var clusters = answers.Where(a => a.Status is not null).GroupBy(a => a.Status!.ClusterId).ToList();
        if (clusters.Count > 1)
        {
            var each = clusters.Select(c => $"{c.Key:x16} at {string.Join(", ", c.Select(a => a.Endpoint))}");
            throw new DrException(
                ErrorCode.Usage,
                $"cannot capture etcd: the endpoints belong to {clusters.Count} clusters: {string.Join("; ", each)}",
                "configure the endpoints of one cluster only"
            );
        }
    }

    /// <summary>The cluster's alarm list or, if that is unavailable, the alarms in the members' statuses.</summary>
    private async Task<IReadOnlyList<AlarmMember>> AlarmsAsync(
        IReadOnlyList<EndpointAnswer> answers,
        CancellationToken cancellationToken
    )
    {
        var known = answers.SelectMany(a => a.Errors).Select(ParseAlarm).OfType<AlarmMember>();
        var voice = answers.FirstOrDefault(a => a.Status is { LeaderId: not 0 });
        try
        {
            var reported = voice is null
                ? null
                : await connections.At(voice.Endpoint).ListAlarmsAsync(cancellationToken);
            return [.. known.Concat(reported?.Alarms ?? []).Distinct()];
        }
        catch (EtcdException)
        {
            // This request fails without quorum, but each member has reported its own list in its status.
            return [.. known.Distinct()];
        }
    }

    // a member's status lists alarms in protobuf's text form, which leaves out a 0: "memberID:1234 alarm:NOSPACE ", "alarm:CORRUPT "
    private static AlarmMember? ParseAlarm(string error)
    {
        var parts = error.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        var id = parts.FirstOrDefault(p => p.StartsWith("memberID:", StringComparison.Ordinal))?["memberID:".Length..];
        var alarm = parts.FirstOrDefault(p => p.StartsWith("alarm:", StringComparison.Ordinal))?["alarm:".Length..];
        return
            ulong.TryParse(id ?? "0", CultureInfo.InvariantCulture, out var memberId)
            && Enum.TryParse<AlarmType>(alarm, ignoreCase: true, out var type)
            ? new AlarmMember { MemberID = memberId, Alarm = type }
            : null;
    }

    private static SurveyedMember Surveyed(
        Member listed,
        IReadOnlyList<EndpointAnswer> answers,
        IReadOnlyList<AlarmMember> alarms
    )
    {
        var answer = answers.FirstOrDefault(a => a.MemberId == listed.ID && a.Status is not null);
        var failure = answers.FirstOrDefault(a => a.Failure is not null && Names(listed, a.Endpoint))?.Failure;
        return new SurveyedMember
        {
            Id = listed.ID,
            Name = listed.Name,
            IsLearner = listed.IsLearner,
            PeerUrls = listed.PeerURLs,
            ClientUrls = listed.ClientURLs,
            Alarms = [.. alarms.Where(a => a.MemberID == listed.ID).Select(a => a.Alarm)],
            Status = answer?.Status,
            Silence = answer is not null ? "" : failure?.Message ?? "no response at any known address",
        };
    }

    private static bool Names(Member listed, Uri endpoint) =>
        listed.ClientURLs.Any(url => Uri.TryCreate(url, UriKind.Absolute, out var uri) && uri == endpoint);

    private sealed record EndpointAnswer(Uri Endpoint)
    {
        public ulong? MemberId { get; init; }
        public MemberStatus? Status { get; init; }
        public IReadOnlyList<string> Errors { get; init; } = [];
        public IReadOnlyList<Member> Members { get; init; } = [];
        public EtcdException? Failure { get; init; }
    }
}

using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.Retrying;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Sources.Etcd.Capture;
using Dr.Sources.Etcd.Client;
using Dr.Sources.Etcd.Client.Wire;
using Dr.Sources.Etcd.Planning;
using Dr.Sources.Etcd.Recovery;

namespace Dr.Sources.Etcd.Replacement;

/// <summary>Queries the remaining members and changes the membership during a replacement.</summary>
internal sealed class RunningMembers : IDisposable
{
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(5);

    // A member on an overloaded machine can miss several requests, and the advice for a dead one is to replace or rebuild it.
    private static readonly TimeSpan s_silence = TimeSpan.FromSeconds(30);

    // A leader refuses membership changes until it has been connected to the others for five seconds.
    private static readonly TimeSpan s_settling = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(250);

    private readonly IReadOnlyList<EtcdMemberEntry> _known;
    private readonly IReadOnlyList<EtcdMemberEntry> _replaced;
    private readonly MemberConnections _connections;
    private readonly TimeProvider _clock;
    private readonly TimeSpan _electionDelay;

    public RunningMembers(Inventory inventory, IEnumerable<string> replaced, TimeProvider clock)
    {
        var etcd = inventory.RequiredEtcd;
        _known = etcd.Members;
        _replaced = [.. replaced.Select(etcd.Required)];
        (_clock, _electionDelay) = (clock, etcd.ElectionDelay);
        var others = etcd.Members.Except(_replaced).Select(member => member.ClientUrl);
        var options = EtcdConnections.Options(etcd, s_timeout) with { Endpoints = [.. others] };
        _connections = new MemberConnections(options, clock);
    }

    public static RunningMembers Of(RestorePlan plan, TimeProvider clock) =>
        new(plan.Inventory, plan.RequiredMember.Members.Select(member => member.Name), clock);

    /// <summary>Waits for a quorum with a leader.</summary>
    /// <exception cref="DrException">No member responds, or they belong to different clusters.</exception>
    public Task<Survey> SurveyAsync(CancellationToken cancellationToken) =>
        SurveyUntilAsync(HasLeader, cancellationToken);

    /// <summary>What a plan needs to know. Waits for every member that is not to be replaced.</summary>
    public async Task<LivingCluster> InspectAsync(CancellationToken cancellationToken)
    {
        var survey = await SurveyUntilAsync(
            seen => HasLeader(seen) && seen.Voters.All(member => IsServing(member) || IsReplaced(member)),
            cancellationToken
        );
        var listed = _replaced
            .Select(entry => (entry.Name, Line: survey.Members.FirstOrDefault(member => IsAbout(entry, member))))
            .Where(pair => pair.Line is not null)
            .ToDictionary(pair => pair.Name, pair => pair.Line!);
        var others = survey.Voters.Except(listed.Values).ToList();
        var answers = others.Select(member => member.Status).OfType<MemberStatus>().ToList();
        var size = answers.Max(status => status.DbSize);
        var source = new EtcdSourceFacts
        {
            Revision = answers.Max(status => status.Revision),
            DbSize = size,
            SnapshotSize = size,
            QuotaBytes = answers.Select(status => status.Metrics.QuotaBytes).FirstOrDefault(bytes => bytes > 0),
            ServerVersion = answers[0].Version,
            HasV2Keys = await HasV2KeysAsync(answers[0].Endpoint, cancellationToken),
        };
        var silent = others.Where(member => !IsServing(member)).ToList();
        return new LivingCluster(
            source,
            others.Count - silent.Count,
            [.. silent.Select(NameOf)],
            [.. listed.Where(pair => pair.Value.Status is not null).Select(pair => pair.Key)],
            listed.ToDictionary(pair => pair.Key, pair => pair.Value.Id.ToString("x16"))
        )
        {
            Learners =
            [
                .. survey
                    .Members.Where(member => member.IsLearner)
                    .Except(listed.Values)
                    .Select(member => member.Id.ToString("x16")),
            ],
            Peers = [.. others.SelectMany(member => member.PeerUrls).Select(url => new Uri(url))],
        };
    }

    /// <summary>Checks that all voters hold the same keys at one revision. A member that cannot be compared is a finding.</summary>
    /// <exception cref="DrException">The data is corrupt, or the hashes never became comparable.</exception>
    public Task<(HashVerdict Verdict, IReadOnlyList<Finding> Findings)> CompareAsync(
        Survey survey,
        CancellationToken cancellationToken
    ) => new HashComparison(_connections, new EtcdCaptureOptions(), _clock).RunAsync(survey, cancellationToken);

    /// <summary>Sends a membership change to the leader, and retries while it times out or reports too few connected members.</summary>
    /// <param name="isDone">Checked before each attempt, because a change that timed out may have been applied.</param>
    /// <returns>The members after the change.</returns>
    public async Task<IReadOnlyList<Member>> ChangeAsync(
        Func<IReadOnlyList<Member>, bool> isDone,
        Func<EtcdMember, Task> change,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return await Retry.RunAsync(
                async () =>
                {
                    var leader = await LeaderAsync(cancellationToken);
                    if (!isDone((await leader.ListMembersAsync(cancellationToken)).Members))
                    {
                        await change(leader);
                    }

                    return (await leader.ListMembersAsync(cancellationToken)).Members;
                },
                failed =>
                    failed.Error is EtcdException { Kind: EtcdErrorKind.NoQuorum or EtcdErrorKind.TimedOut }
                    && failed.Elapsed < s_settling + _electionDelay
                        ? s_pause
                        : null,
                _clock,
                cancellationToken
            );
        }
        catch (EtcdException exception) when (exception.Kind is EtcdErrorKind.NoQuorum)
        {
            RefuseSilent(await SurveyAsync(cancellationToken), exception);
            throw;
        }
    }

    /// <summary>The members as the cluster lists them now, learners and those that never started among them.</summary>
    public async Task<IReadOnlyList<Member>> ListAsync(CancellationToken cancellationToken) =>
        (await (await LeaderAsync(cancellationToken)).ListMembersAsync(cancellationToken)).Members;

    public void Dispose() => _connections.Dispose();

    private static bool IsServing(SurveyedMember member) => member.Status is { LeaderId: not 0 };

    // If the leader has just failed, a majority responds, and will elect another when its election timeout ends.
    private static bool HasLeader(Survey survey) =>
        survey.HasQuorum && survey.AnsweringVoters.Any(member => member.Id == survey.LeaderId);

    private bool IsReplaced(SurveyedMember member) => _replaced.Any(entry => IsAbout(entry, member));

    /// <returns>The last survey, also if the condition never held.</returns>
    private async Task<Survey> SurveyUntilAsync(Func<Survey, bool> condition, CancellationToken cancellationToken)
    {
        var poll = new Poll(_clock, s_silence + _electionDelay, s_pause);
        while (true)
        {
            try
            {
                var survey = await new ClusterSurvey(_connections, _clock).RunAsync(cancellationToken);
                if (condition(survey) || poll.IsOver)
                {
                    return survey;
                }
            }
            catch (SourceUnavailableException) when (!poll.IsOver)
            {
                // No member has answered yet.
            }

            await poll.PauseAsync(cancellationToken);
        }
    }

    // etcd reports "unhealthy cluster" even if only one member is down. A user who mistook that for a lost quorum would restore a working cluster.
    private void RefuseSilent(Survey survey, EtcdException refusal)
    {
        var silent = string.Join(" and ", survey.Voters.Except(survey.AnsweringVoters).Select(NameOf));
        if (survey.HasQuorum && silent.Length > 0)
        {
            throw new DrException(
                ErrorCode.Failed,
                $"the cluster has its quorum, but accepts no membership change without an answer from {silent}",
                $"get {silent} running again",
                refusal
            );
        }
    }

    private async Task<EtcdMember> LeaderAsync(CancellationToken cancellationToken)
    {
        var survey = await SurveyAsync(cancellationToken);
        var leader = survey.Members.FirstOrDefault(member => member.Id == survey.LeaderId && member.Status is not null);
        var any = leader ?? survey.AnsweringVoters.First();
        return _connections.At(any.Status!.Endpoint);
    }

    private async Task<bool> HasV2KeysAsync(Uri endpoint, CancellationToken cancellationToken) =>
        (await V2KeysArtifact.InspectAsync(_connections.At(endpoint), cancellationToken)).LeftOut is null;

    // etcd's name may differ from the inventory's, and Dr's commands take the inventory's.
    private string NameOf(SurveyedMember member) =>
        _known.FirstOrDefault(entry => IsAbout(entry, member))?.Name ?? member.Label;

    private static bool IsAbout(EtcdMemberEntry entry, SurveyedMember member) =>
        member.Name == entry.Name
        || member.Name == entry.Replaces
        || member.PeerUrls.Contains(EtcdPlanner.Text(entry.PeerUrl));
}

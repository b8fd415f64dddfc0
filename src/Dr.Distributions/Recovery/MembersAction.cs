using Dr.Distributions.Model;
using Dr.Distributions.Planning;
using Dr.Errors;
using Dr.Findings;
using Dr.LiveCluster.Verification;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Recovery.Running;
using Dr.Sources.Etcd.Client;

namespace Dr.Distributions.Recovery;

/// <summary>Checks that the servers with the role etcd, and no others, are the voting members of one cluster.</summary>
internal sealed class MembersAction(RebuildSession session) : IStepAction
{
    private const int ClientPort = 2379;

    public string Name => DistributionSteps.Members;

    public bool RerunOnResume => true;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var servers = session.Nodes.Where(host => host.Roles.Contains(RoleNames.Etcd)).ToList();
        var problems = await new Poll(session.Clock, session.ReadyTimeout, TimeSpan.FromSeconds(3)).UntilAsync(
            async () =>
                Compare(await Task.WhenAll(servers.Select(server => AskAsync(server, cancellationToken)))).ToList(),
            found => found.Count == 0,
            cancellationToken
        );
        var strangers = problems.Count(problem => !servers.Exists(server => server.Name == problem.Subject));
        var count = new ReadyCount(servers.Count + strangers - problems.Count, servers.Count + strangers);
        return StepOutcome.With(servers.Count == 0 ? "SQLite has none" : $"{count} vote", count, problems);
    }

    /// <param name="answers">The first server's is first.</param>
    private IEnumerable<Finding> Compare(
        IReadOnlyList<(string Host, IReadOnlyList<ListedMember> Members, string? Error)> answers
    )
    {
        var members = answers.Count == 0 ? [] : answers[0].Members;
        var own = answers.ToDictionary(
            answer => answer.Host,
            answer => answer.Members.FirstOrDefault(member => member.IsAsked)
        );
        foreach (var (host, _, error) in answers)
        {
            var why =
                error
                ?? (
                    members.Any(member => member.Id == own[host]?.Id && !member.IsLearner)
                        ? null
                        : $"{answers[0].Host} does not list it as one"
                );
            if (why is not null)
            {
                yield return Missing(host, $"{host} is not a voting member of etcd: {why}");
            }
        }

        foreach (
            var member in answers.Any(answer => answer.Error is not null)
                ? []
                : members.ExceptBy(own.Values.Select(member => member?.Id), member => member.Id)
        )
        {
            yield return Missing(
                $"{member.Id:x16}",
                $"etcd has the member {member.Name}, which is on no server of the inventory"
            );
        }
    }

    private async Task<(string, IReadOnlyList<ListedMember>, string?)> AskAsync(
        HostEntry server,
        CancellationToken cancellationToken
    )
    {
        try
        {
            var login = await ServerKeys.ReadEtcdClientAsync(
                session.Hosts[server.Name],
                session.SetupOf(server).Settings,
                cancellationToken
            );
            var url = new UriBuilder(Uri.UriSchemeHttps, server.Address, ClientPort).Uri;
            return (server.Name, await EtcdMembership.ListAsync(url, login, session.Clock, cancellationToken), null);
        }
        catch (DrException exception) when (exception.Code != ErrorCode.Cancelled)
        {
            return (server.Name, [], exception.Message);
        }
    }

    private Finding Missing(string subject, string message) =>
        new(
            Severity.Critical,
            Codes.Distribution.MemberMissing,
            subject,
            message,
            $"{session.Advice.ReadLog} on the servers, fix the cause, and resume the run"
        );
}

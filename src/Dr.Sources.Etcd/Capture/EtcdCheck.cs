using Dr.Findings;
using Dr.Infrastructure.KeyMaterial;
using Dr.Infrastructure.Wording;
using Dr.Modules.Checks;
using Dr.Modules.Sources;
using Dr.Modules.Topology;
using Dr.Sources.Etcd.Client;
using Dr.Sources.Etcd.Client.Wire;
using Google.Protobuf;

namespace Dr.Sources.Etcd.Capture;

/// <summary>Checks the status of every etcd member, as a capture does before streaming.</summary>
internal sealed class EtcdCheck(SourceContext context, CheckList list)
{
    public async Task<string> SurveyAsync(EtcdOptions etcd, CancellationToken cancellationToken)
    {
        etcd.RefuseOpenSecrets();
        using var connections = new MemberConnections(etcd.Connection, context.Clock);
        var survey = await new ClusterSurvey(connections, context.Clock).RunAsync(cancellationToken);
        foreach (var member in survey.Members)
        {
            list.Add(Describe(member));
        }

        list.Versions[etcd.Name] = survey.AnsweringVoters.Max(member => member.Status!.Version) ?? "";
        var (verdict, unhashed) = await new HashComparison(connections, etcd.Capture, context.Clock).RunAsync(
            survey,
            cancellationToken
        );
        var here = survey.AnsweringVoters.Select(member => $"{member.Status!.ClusterId:x16}").FirstOrDefault();
        list.Find([
            .. SurveyFindings.Of(survey, verdict, etcd.Capture),
            .. unhashed,
            .. (
                await new ServiceCapture(connections, etcd.Logins(context), context.Clock).ReadAsync(
                    survey,
                    cancellationToken
                )
            ).Findings,
            .. EtcdOptions.Identity.Compare(context.Cluster, here, context.Newest),
            .. !context.Sources.Any(source =>
                source is RestoreParts.Keys or RestoreParts.Kubeadm or RestoreParts.Distribution
            ) && (await KeysAsync(UnprotectedKeys.Trace)).Contains(UnprotectedKeys.Trace)
                ? [UnprotectedKeys.Finding]
                : Array.Empty<Finding>(),
        ]);
        list.Tokens.AddBootstrapKeys(await KeysAsync(ServerTokenCheck.Prefix));
        return $"{survey.AnsweringVoters.Count()} of {survey.Voters.Count()} voting members answer, "
            + $"{verdict.Majority.Count} hold the same data at revision {verdict.Agreed.Revision}";

        Task<IReadOnlyList<string>> KeysAsync(string prefix) =>
            ListKeysAsync(prefix, survey, connections, cancellationToken);
    }

    private static async Task<IReadOnlyList<string>> ListKeysAsync(
        string prefix,
        Survey survey,
        MemberConnections connections,
        CancellationToken cancellationToken
    )
    {
        var range = new RangeRequest
        {
            Key = ByteString.CopyFromUtf8(prefix),
            RangeEnd = ByteString.CopyFromUtf8(prefix[..^1] + (char)(prefix[^1] + 1)),
            KeysOnly = true,
            Limit = 10,
            // A cluster without quorum must be captured too.
            Serializable = true,
        };
        try
        {
            var member = connections.At(survey.AnsweringVoters.First().Status!.Endpoint);
            return
            [
                .. (await member.RangeAsync(range, cancellationToken)).Kvs.Select(found => found.Key.ToStringUtf8()),
            ];
        }
        catch (EtcdException)
        {
            // A user who may take a snapshot may not be allowed to read keys. The proof inspects the snapshot instead.
            return [];
        }
    }

    // A member that is down does not stop a backup. It is reported as a finding.
    private static CheckItem Describe(SurveyedMember member) =>
        new(
            "etcd member",
            member.Label,
            true,
            member.Status is { } status
                ? $"{status.Version}, revision {status.Revision}, {HumanText.Size(status.DbSize)} at {status.Endpoint}"
                : $"does not answer: {member.Silence}",
            "",
            null
        );
}

using Dr.Capture;
using Dr.Errors;
using Dr.Modules.Restores;
using Dr.Modules.Topology;
using Dr.Pipelines;
using Dr.Recovery;
using Dr.Runs;
using Dr.Sources.Etcd.Capture;
using Dr.Sources.Etcd.Planning;

namespace Dr.Sources.Etcd.Recovery;

/// <summary>
/// The remaining members of a cluster that has lost quorum. It accepts no more writes, so the most advanced member has the newest data
/// that is left on the hosts. That member lacks the writes that only the dead members had: many, if it was cut off before they failed.
/// </summary>
public sealed class SurvivingMembers(IProgress<RunEvent> progress, TimeProvider clock)
{
    private const string SnapshotName = "snapshot.db";
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan s_forgetting = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan s_recent = TimeSpan.FromHours(12);
    private static readonly EtcdCaptureOptions s_options = new();

    /// <summary>Streams the snapshot of the best member that answers into a file, checked against the digest that the member appends.</summary>
    /// <param name="inventory">Its members and its old endpoints are queried.</param>
    /// <param name="folder">Receives the file, which is kept because it may be the only copy of the newest data.</param>
    /// <exception cref="DrException">There is a quorum, no member responds, or the survivors' data differs.</exception>
    public async Task<RestoreSource.FromFile> SaveAsync(
        Inventory inventory,
        string folder,
        CancellationToken cancellationToken
    )
    {
        inventory = await new InstalledMembers(isRunningCluster: true, clock).ResolveAsync(
            inventory,
            [],
            cancellationToken
        );
        var etcd = inventory.RequiredEtcd;
        var endpoints = etcd.Members.Select(member => member.ClientUrl).Union(etcd.OldEndpoints ?? []);
        var connection = EtcdConnections.Options(etcd, s_timeout) with { Endpoints = [.. endpoints] };
        using var connections = new MemberConnections(connection, clock);
        var (survey, services) = await InspectAsync(connections, inventory, folder, cancellationToken);
        var (verdict, unhashed) = await new HashComparison(connections, s_options, clock).RunAsync(
            survey,
            cancellationToken
        );
        foreach (var finding in unhashed)
        {
            progress.Report(new RunEvent("etcd/hash", RunEventKind.Failed, $"{finding.Subject} {finding.Message}"));
        }

        var ranked = MemberChoice.Of(survey, verdict, s_options);
        var snapshot = new SnapshotArtifact(ranked, connections, s_options, progress, clock);
        var own = Path.Combine(folder, $"{inventory.Cluster}-{clock.GetUtcNow():yyyyMMdd'T'HHmmss'Z'}");
        var path = Path.Combine(own, SnapshotName);
        await SaveAsync(snapshot, path, cancellationToken);
        var best = connections.At(ranked[0].Status!.Endpoint);
        if ((await V2KeysArtifact.InspectAsync(best, cancellationToken)).LeftOut is null)
        {
            var keys = new V2KeysArtifact([best], s_options.MinimumDeadline, progress);
            await SaveAsync(keys, V2KeysSource.Beside(path), cancellationToken);
        }

        return new RestoreSource.FromFile(path) { Old = Recorded(survey, services, snapshot.Taken!) };
    }

    private async Task<(Survey, CapturedServices)> InspectAsync(
        MemberConnections connections,
        Inventory inventory,
        string folder,
        CancellationToken cancellationToken
    )
    {
        try
        {
            var cluster = new ClusterSurvey(connections, clock);
            var survey = await cluster.RunAsync(cancellationToken);
            var services = await new ServiceCapture(connections, MemberLogins.None, clock).ReadAsync(
                survey,
                cancellationToken
            );
            var etcd = inventory.RequiredEtcd with
            {
                ElectionTimeout = InstalledMembers.ElectionTimeout(inventory.RequiredEtcd, services.ByMember.Values),
            };
            return (
                await WithoutLeaderAsync(cluster, survey, s_forgetting + etcd.ElectionDelay, cancellationToken),
                services
            );
        }
        catch (SourceUnavailableException silent)
        {
            var kept = Kept(inventory, folder) is { } path ? $"; a run saved their snapshot today as {path}" : "";
            throw new DrException(
                ErrorCode.Failed,
                $"no survivor answers, and a member that was restarted without a quorum never will: {silent.Message}",
                "log in to the members and check whether etcd answers locally; if so, the network is at fault and the cluster may be running; "
                    + $"if not, stop etcd everywhere, copy {inventory.RequiredEtcd.Members[0].DataDirectory}/member/snap/db from the member with "
                    + $"the highest revision, and restore it with --from-file and --in-place{kept}",
                silent
            );
        }
    }

    /// <summary>The newest recent snapshot of this cluster in the folder. An older one is from another incident and predates the members' data.</summary>
    private string? Kept(Inventory inventory, string folder) =>
        Directory.Exists(folder)
            ? Directory
                .GetDirectories(folder, $"{inventory.Cluster}-????????T??????Z")
                .Order(StringComparer.Ordinal)
                .Select(own => Path.Combine(own, SnapshotName))
                .LastOrDefault(path =>
                    File.Exists(path) && clock.GetUtcNow().UtcDateTime - File.GetLastWriteTimeUtc(path) < s_recent
                )
            : null;

    // A member that has lost quorum drops its leader within a few election timeouts. If it still has one after that, it forms a working
    // cluster with members that are unreachable from here.
    private async Task<Survey> WithoutLeaderAsync(
        ClusterSurvey cluster,
        Survey survey,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        var poll = new Poll(clock, timeout);
        while (true)
        {
            RefuseQuorum(survey);
            if (survey.AnsweringVoters.All(member => member.Status!.LeaderId == 0))
            {
                return survey;
            }

            if (!await poll.NextAsync(cancellationToken))
            {
                throw new DrException(
                    ErrorCode.Usage,
                    $"this cluster has a leader: {survey.AnsweringVoters.Count()} of {survey.Voters.Count()} members answer here and follow it, so other members are running too",
                    "find out why this machine cannot reach the other members; a restore would lose their writes"
                );
            }

            survey = await cluster.RunAsync(cancellationToken);
        }
    }

    private static void RefuseQuorum(Survey survey)
    {
        if (survey.HasQuorum)
        {
            throw new DrException(
                ErrorCode.Usage,
                $"this cluster has a quorum: {survey.AnsweringVoters.Count()} of {survey.Voters.Count()} members answer, and a restore would lose all writes from now on",
                "replace the dead members, all in one command: `dr-restore replace MEMBER … --inventory FILE`"
            );
        }
    }

    private static async Task SaveAsync(IArtifactCapture artifact, string path, CancellationToken cancellationToken)
    {
        Directory.CreateDirectory(
            Path.GetDirectoryName(path)!,
            UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute
        );
        while (true)
        {
            var partial = $"{path}.partial";
            try
            {
                await using var file = File.Create(partial);
                await using var sink = new HashedSink(file);
                await artifact.WriteAsync(sink, cancellationToken);
                file.Flush(flushToDisk: true);
            }
            catch (Exception exception)
                when (exception is SourceUnavailableException or IntegrityException && artifact.CanRetry)
            {
                continue;
            }

            File.Move(partial, path, overwrite: true);
            return;
        }
    }

    private static OldCluster Recorded(Survey survey, CapturedServices services, SnapshotTaken taken) =>
        new(
            taken.Before.ClusterId.ToString("x16"),
            taken.Before.Version,
            [
                .. survey.Members.Select(member => new RecordedMember(
                    member.Label,
                    [.. member.ClientUrls.Select(url => new Uri(url))]
                )
                {
                    PeerUrls = [.. member.PeerUrls.Select(url => new Uri(url))],
                    Service = services.ByMember.GetValueOrDefault(member.Id),
                }),
            ],
            taken.Before.Metrics.QuotaBytes
        )
        {
            ClientCertAuth = services.ClientCertAuth,
        };
}

using System.Text.Json;
using Dr.Distributions.Model;
using Dr.Distributions.Planning;
using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.FileSystem;
using Dr.Infrastructure.KeyMaterial;
using Dr.Infrastructure.KubernetesApi;
using Dr.Infrastructure.Wording;
using Dr.Json;
using Dr.LiveCluster.Verification;
using Dr.Modules.Restores;
using Dr.Recovery;
using Dr.Recovery.Running;

namespace Dr.Distributions.Recovery;

/// <summary>Stops the run unless the cluster that answers has started from the point, and reports the objects that it lacks.</summary>
internal sealed class CompareAction(RebuildSession session, RestoreSource.FromPoint source) : IStepAction
{
    private const int MaxNames = 5;

    public string Name => DistributionSteps.Compare;

    // The user may have reset the cluster again.
    public bool RerunOnResume => true;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        using var file = AnonymousFile.Create(context.Folder, "snapshot");
        var snapshot = await SnapshotKeys.ReadAsync(source, file, context.Folder, cancellationToken);
        using var api = await session.ConnectAsync(context, cancellationToken);
        var isMarked = RestoreMark.FitsInto(snapshot);
        // Every API server creates this namespace at its first start, so its uid identifies a cluster.
        var uid = (await api.FindAsync(new(ApiTypes.Namespaces, null, ApiCalls.KubeSystem), cancellationToken)).TextAt(
            "metadata",
            "uid"
        );
        if (snapshot.Keys.GetValueOrDefault(UnprotectedKeys.Trace) is { } own && own.Uid != uid)
        {
            throw WrongState(
                "the servers run another cluster than that of the point, so the reset was skipped or has failed",
                context.Plan
            );
        }

        if (isMarked && !await RestoreMark.IsServedAsync(api, context.Plan.Run, cancellationToken))
        {
            throw WrongState(
                $"the cluster has started from another datastore than this run has sent: no Lease kube-system/{RestoreMark.Name.Name} names the run",
                context.Plan
            );
        }

        var comparison = new LastingObjects(snapshot);
        var unread = await ListAsync(api, comparison, cancellationToken);
        // Later steps of an earlier process may have replaced volumes and their claims.
        var before = context.Before?.Facts?.Deserialize<ComparedObjects>(DrJson.Line);
        var compared = new ComparedObjects(
            comparison.All.Count(),
            [.. before is null ? comparison.Missing : comparison.Missing.Intersect(before.Missing)],
            isMarked
        );
        return StepOutcome.With(
            $"it has {compared.Count()} lasting objects of the point",
            compared,
            [.. compared.Missing.Count == 0 ? [] : new[] { Lacks(compared.Missing) }, .. unread]
        );
    }

    // An aggregated API has its own storage.
    private static async Task<List<Finding>> ListAsync(
        ApiClient api,
        LastingObjects comparison,
        CancellationToken cancellationToken
    )
    {
        var aggregated = await api.ListAsync(
            ApiTypes.ApiServices,
            service => service.At("spec", "service") is null ? null : service.TextAt("spec", "group"),
            cancellationToken
        );
        var types = (await new Discovery(api, mayLack: true).ReadAsync(cancellationToken)).Preferred;
        var unread = new List<Finding>();
        foreach (
            var type in types.Where(type =>
                type.Allows("list") && type.Kind != ApiTypes.Events.Kind && !aggregated.Contains(type.Group)
            )
        )
        {
            try
            {
                var objects = await new ObjectList(api, type, accept: ApiRequest.MetadataList).SelectAsync(
                    content => (ObjectName.Of(type, content), content.TextAt("metadata", "uid") ?? ""),
                    cancellationToken
                );
                comparison.Add(type, objects);
            }
            catch (ClusterException exception) when (exception.Status is not null && !type.IsKubernetes)
            {
                // Its conversion webhook may run only after the lost nodes are removed.
                unread.Add(
                    new(
                        Severity.Notice,
                        Codes.Distribution.ObjectsMissing,
                        type.Name,
                        $"these objects were not compared: {exception.Message}"
                    )
                );
            }
        }

        return unread;
    }

    private DrException WrongState(string why, RestorePlan plan) =>
        new(
            ErrorCode.Failed,
            why,
            $"run `{session.Cluster.Name}-killall.sh` on every node, move server/db away on every server, and start them again from {DistributionSteps.StagedFile(plan)} on {session.FirstServer.Name} "
                + $"(or remove {HostSteps.ClaimFile(session.FirstServer)} on every host, and start a new run with --in-place)"
        );

    private static Finding Lacks(IReadOnlyList<string> keys) =>
        new(
            Severity.Warning,
            Codes.Distribution.ObjectsMissing,
            HumanText.Count(keys.Count, "object"),
            $"the cluster lacks objects of the point: {Shorten(keys)}",
            "they were deleted after the cluster had started; restore those that you need with `dr-restore restore`"
        );

    private static string Shorten(IReadOnlyList<string> all) =>
        string.Join("; ", all.Take(MaxNames)) + (all.Count > MaxNames ? $"; and {all.Count - MaxNames} more" : "");
}

/// <param name="Missing">Their keys.</param>
/// <param name="IsMarked">Whether the <see cref="RestoreMark"/> has identified the datastore.</param>
internal sealed record ComparedObjects(int Lasting, IReadOnlyList<string> Missing, bool IsMarked)
{
    public ReadyCount Count() => new(Lasting - Missing.Count, Lasting);
}

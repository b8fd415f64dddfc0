using Dr.Application.Configuration;
using Dr.Application.Continuous;
using Dr.Errors;
using Dr.History.Undo;
using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.Wording;
using Dr.Modules.Restores;
using Dr.Modules.Sources;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Segments;
using Dr.Sources.Kubernetes.Recovery;
using Dr.Sources.Kubernetes.Rollbacks;

namespace Dr.Restore.Commands;

/// <summary>Plans a request of <c>restore</c> or <c>rollback</c>.</summary>
internal sealed class ItemPlanner(Invocation invocation, ClusterOptions cluster)
{
    /// <summary>Chooses among the clusters that have had the name, see <see cref="ClusterChoice"/>.</summary>
    /// <param name="isWanted">Which of the applications that await their data the request is for; null if it is for all.</param>
    public async Task<string?> ChooseClusterAsync(
        StateRequest state,
        string? target,
        Func<AwaitedApplication, bool>? isWanted,
        CancellationToken cancellationToken
    )
    {
        var points = Points.ForReplay(invocation, $"{cluster.Name}");
        var listing = await invocation.WaitForAsync(points.Reader.Description, points.ListAsync(cancellationToken));
        var awaited = isWanted is null
            ? listing.Replaced.Where(life => life.IsAwaited)
            : (await new CaptureChoice(points, invocation.Modules()).ListAwaitedAsync(listing, cancellationToken))
                .Where(isWanted)
                .Select(application => application.Cluster);
        var uid = ClusterChoice.Of(listing, state, target, awaited);
        if (listing.Replaced.FirstOrDefault(life => life.Uid == uid) is { ReplacedAt: { } time })
        {
            invocation.Note($"using the backups of the cluster that was replaced at {HumanText.Time(time)}");
        }

        return uid;
    }

    /// <exception cref="DrException">The request cannot work.</exception>
    public async Task<(RestorePlan Plan, RestoreSource.FromPoint Source)> PlanAsync(
        RestoreComposition composition,
        TargetedRequest request,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return await ComputeAsync(composition, request, cancellationToken);
        }
        catch (DrException exception)
        {
            exception.HasChangedNothing = true;
            throw;
        }
    }

    private async Task<(RestorePlan Plan, RestoreSource.FromPoint Source)> ComputeAsync(
        RestoreComposition composition,
        TargetedRequest request,
        CancellationToken cancellationToken
    )
    {
        // A request that cannot work is refused before the store is searched.
        request.ToInventory(cluster.Name, invocation.Modules());
        var points = Points.ForReplay(invocation, $"{cluster.Name}", composition.ClusterUid);
        var history =
            request.Items.Any(item => item.Part != RestoreParts.MySql) || !request.State.IsNamed
                ? await Points.HistoryOfAsync(invocation, points, cancellationToken)
                : null;
        var resolution = new RequestResolution(invocation, composition, cluster, history);
        (request, var source) = request.Rollback?.Undoes is null
            ? await resolution.ResolveAsync(request, cancellationToken)
            : await resolution.ResolveUndoAsync(request, cancellationToken);
        if (request.Rollback is { Data: null } rollback)
        {
            RollbackRules.RequireWholeState(rollback, request.Resolved, source);
        }

        var inventory = request.ToInventory(cluster.Name, invocation.Modules());
        var plan = await composition.PlanAsync(inventory, source, request.PartsIn(source), cancellationToken);
        return (
            request.Rollback switch
            {
                null => HalfPlans.Check(
                    plan,
                    string.Join(' ', [request.NamedState ?? StateOf(source), .. request.Repeated])
                ),
                { Data: null } => RollbackRules.AddUnknownTags(RollbackRules.MatchFiles(plan)),
                _ => plan,
            },
            source
        );
    }

    private static string StateOf(RestoreSource.FromPoint source) =>
        $"--from {source.Point.Id} --at {(source.Request.Time is { } time ? RestoreMoment.Text(time) : RestoreMoment.Now)}";
}

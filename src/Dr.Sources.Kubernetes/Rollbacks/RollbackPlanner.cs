using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.KubernetesApi;
using Dr.Modules.Restores;
using Dr.Recovery;
using Dr.Sources.Kubernetes.Planning;
using Dr.Sources.Kubernetes.Recovery;

namespace Dr.Sources.Kubernetes.Rollbacks;

/// <summary>Plans the objects of a rollback: a restore that replaces, between a stop and a removal.</summary>
internal sealed class RollbackPlanner(ApiClient client, RestoreSource source, RestoreSetup setup)
{
    /// <exception cref="DrException">The rollback could not finish.</exception>
    public async Task<RestorePlan> PlanAsync(
        RestorePlan plan,
        ObjectsTargetFacts target,
        CancellationToken cancellationToken
    )
    {
        var request = plan.Inventory.Rollback!;
        var (types, isSameCluster) = await new TargetSurvey(client, source, setup.Clock)
        {
            ClusterUid = request.ClusterUid,
        }.ReadAsync(cancellationToken);
        if (!isSameCluster)
        {
            throw Obstacles.Refusal(
                request,
                $"{target.Server} is not the cluster {(request.Undoes is { } run ? $"of {run}" : "that was backed up")}",
                "choose the cluster with --context or --kubeconfig"
                    + (
                        request.Undoes is null
                            ? $"; to give the application in this one its data, run `{request.DataCommandFor(plan.Inventory.RequiredObjects.NamedState)}`"
                            : ""
                    )
            );
        }

        var states = await ApplicationStates.ReadAsync(client, types, plan.Inventory, source, cancellationToken);
        RequireStored(request, states);
        var trial = new RollbackSurvey(client, types, states, plan);
        var changes = await trial.RunAsync(source, cancellationToken);
        var neighbours = new NewerNeighbours(request, states);
        changes = changes with { Doubts = [.. changes.Doubts, .. neighbours.Rows] };
        var inventory = plan.Inventory.RequiredObjects with
        {
            Resolved = states.Resolved,
            NamedState = null,
            Rehearse = RehearsalMode.None,
        };
        var survey = new SelectionSurvey(source, client, setup, request.ClusterUid)
        {
            Leaving = [.. changes.Deleted.Select(item => item.ToName())],
        };
        plan = plan with { Inventory = plan.Inventory with { Objects = inventory } };
        plan = await survey.PlanAsync(plan, RecordedObjects.Facts(source, inventory), target, cancellationToken);

        var selection = plan.RequiredObjects.Selection! with { Untouched = [.. changes.Left.Select(row => row.Name)] };
        var claims = states.Later.Where(item =>
            item.Name.Type == ApiTypes.Claims && item.Content.TextAt("spec", "volumeName") is not null
        );
        return RollbackSteps.AddTo(changes.AddTo(plan)).With([.. RollbackDecisions.Of(states, changes)], []) with
        {
            Objects = plan.RequiredObjects with { Selection = selection },
            LaterClaims = [.. claims.Select(claim => new LaterClaim($"{claim.Name.Namespace}/{claim.Name.Name}"))],
            Notices =
            [
                .. plan.Notices.Where(notice => !IsOfRestore(notice) && !selection.Untouched.Contains(notice.Subject)),
                .. neighbours.Notices,
                .. RollbackDecisions.LostScratch(states),
                .. trial.Deployers,
            ],
        };
    }

    private static bool IsOfRestore(Finding notice) =>
        notice is { Code: Codes.Objects.NewerRelease } or { Code: Codes.Objects.HistoryUnread, IsDegrading: false };

    private void RequireStored(Rollback request, ApplicationStates states)
    {
        var scope = new ApplicationScope(request);
        if (
            request.Undoes is null
            && !states.Wanted.Values.Any(item =>
                request.IsOfNamespace ? item.Name.Type == ApiTypes.Namespaces : scope.IsNamed(item)
            )
        )
        {
            throw new DrException(
                ErrorCode.Usage,
                $"cannot roll back {request}: it did not exist in {source.Origin}",
                $"check its name and the moment with `dr-restore history namespace/{request.Namespace}`"
            );
        }
    }
}

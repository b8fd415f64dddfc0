using Dr.Findings;
using Dr.Infrastructure.KubernetesApi;
using Dr.Recovery.Running;
using Dr.Sources.Kubernetes.Clones;
using Dr.Sources.Kubernetes.Planning;

namespace Dr.Sources.Kubernetes.Recovery;

/// <summary>Collects the objects of a clone that must not run, with the controllers that would start them.</summary>
/// <param name="copies">All objects of the clone that are written.</param>
internal sealed class CloneStops(IReadOnlyList<SelectedObject> copies, Version server)
{
    /// <summary>By name: those that are written without pods.</summary>
    public Dictionary<string, Finding> Stopped { get; } = [];

    /// <summary>By name: those that cannot be stopped, and are therefore not written.</summary>
    public Dictionary<string, Finding> Omitted { get; } = [];

    /// <summary>Stops the users of the claims in whose files an earlier step has found an address outside the clone.</summary>
    public static CloneStops ForFiles(StepContext context, StagedObjects staged, Version server)
    {
        var warned = context
            .Ended.Values.SelectMany(outcome => outcome.Findings)
            .Where(finding => finding is { Code: Codes.Objects.Collision, IsDegrading: true })
            .Select(finding => finding.Subject)
            .ToHashSet();
        var copies = (warned.Count == 0 ? [] : staged.Objects)
            .Where(item => !item.IsKept(context.Plan.Inventory.RequiredObjects) || item.Name.Type == ApiTypes.Claims)
            .Where(item => !context.Plan.RequiredObjects.Selection!.Stopped.Contains($"{item.Name}"))
            .Select(item => new SelectedObject(item.Name, item.Name, staged.ReadStaged(item)) { Owners = item.Owners })
            .ToList();
        var stops = new CloneStops(copies, server);
        foreach (
            var claim in copies.Where(item =>
                item.Name.Type == ApiTypes.Claims && warned.Contains($"{item.Name.Namespace}/{item.Name.Name}")
            )
        )
        {
            var users = copies.Where(item =>
                item.Name.Namespace == claim.Name.Namespace && (Uses(item, claim.Name.Name) || Controls(item, claim))
            );
            foreach (var user in users)
            {
                stops.Stop(user, $"files of {claim.Name} lead outside the clone");
            }
        }

        return stops;
    }

    public void Stop(SelectedObject item, string danger)
    {
        if (Omitted.Keys.Concat(Stopped.Keys).Contains($"{item.Name}"))
        {
            return;
        }

        var canStop = item.Name.Type != ApiTypes.Pods || server >= StoppedWorkloads.ForPods;
        if (canStop && StoppedWorkloads.Stop(item.Name, item.Content!.DeepClone().AsObject()) is { } start)
        {
            Stopped.Add(
                $"{item.Name}",
                new(
                    Severity.Warning,
                    Codes.Objects.Collision,
                    $"{item.Name}",
                    $"stays stopped, because {danger}",
                    $"change that in the clone, or accept it; then start it with `{start}`"
                )
            );
        }
        else
        {
            Omitted.Add(
                $"{item.Name}",
                new(
                    Severity.Warning,
                    Codes.Objects.Collision,
                    $"{item.Name}",
                    $"is not written, because {danger}",
                    $"print it with `dr-restore get`, change its addresses and its namespace, and run `kubectl -n {item.Name.Namespace} create -f FILE`"
                )
            );
        }

        var controllers = copies.Where(other =>
            !other.Name.Type.IsKubernetes && other.Name.Namespace == item.Name.Namespace && Controls(other, item)
        );
        foreach (var controller in controllers)
        {
            Stop(controller, $"its controller would start {item.Name}");
        }
    }

    // An operator may scale its StatefulSet up.
    private static bool Uses(SelectedObject item, string claim) =>
        item.Owners.Count > 0 ? ClaimUse.Mounts(item.Content!, claim) : ClaimUse.NamesIn(item.Content!).Contains(claim);

    // By default, Zalando's operator marks its objects only with a label.
    private static bool Controls(SelectedObject controller, SelectedObject item) =>
        item.Owners.Any(owner => (owner.Kind, owner.Name) == (controller.Name.Type.Kind, controller.Name.Name))
        || (
            controller.Name.Type.Name == "postgresqls.acid.zalan.do"
            && item.Content.Label("cluster-name") == controller.Name.Name
        )
        || controller.Content.TextAt("spec", "scaleTargetRef", "name") == item.Name.Name;
}

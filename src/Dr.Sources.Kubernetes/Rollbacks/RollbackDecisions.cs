using System.Text.Json.Nodes;
using Dr.Findings;
using Dr.Infrastructure.KubernetesApi;
using Dr.Infrastructure.Wording;
using Dr.Modules.Restores;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Sources.Kubernetes.Model;
using Dr.Sources.Kubernetes.Recovery;
using Dr.Sources.Kubernetes.Trees;

namespace Dr.Sources.Kubernetes.Rollbacks;

/// <summary>What the plan of a rollback says about its objects. Pure.</summary>
internal static class RollbackDecisions
{
    public static IEnumerable<Decision> Of(ApplicationStates states, RollbackChanges changes) =>
        [
            .. Listing("to STOP", "workload", changes.Stopped),
            .. Listing("to delete and create again", "object", changes.Recreated),
            .. Releases(states),
            .. from record in ApplicationStates.NewestRecords(states.Live.Values).Select(HelmRecord.Of)
            where record.IsDeploying
            select new Decision(
                "to end first",
                $"Helm, if it still runs for {record.Release}",
                $"the release is {record.Status}, and Helm would change it during the rollback"
            ),
        ];

    /// <summary>A notice, so that the report has it too.</summary>
    public static IEnumerable<Finding> LostScratch(ApplicationStates states)
    {
        var workloads = states
            .Live.Values.Where(item =>
                PodSpecs.In(item.Content).SelectMany(pod => pod.Spec.ListAt("volumes")).Any(IsScratch)
            )
            .Select(item => item.Key)
            .ToList();
        if (workloads.Count > 0)
        {
            yield return new(
                Severity.Notice,
                Codes.Volumes.Limit,
                "emptyDir and ephemeral volumes",
                $"are LOST when their pods stop, and no undo returns them: {string.Join(", ", workloads)}",
                "put data that must last on a claim"
            );
        }
    }

    /// <summary>Those that depend on whether the files are stored.</summary>
    public static IEnumerable<Decision> Of(RestorePlan plan)
    {
        var removed = RollbackChanges
            .Of(plan)
            .Removed.ExceptBy(UnstoredClaims(plan).Select(row => row.Name), item => $"{item}");
        return
        [
            .. Listing("created later, to DELETE", "object", removed)
                .Select(decision => decision.Briefly("to DELETE", $"{decision.Row?.Text}; created later")),
            .. from tag in MovedTag.Find(plan, RollbackChanges.Of(plan).RunningAgain)
            select new Decision(
                $"image {tag.Image}",
                "is NOT set back, so other code may start on the data",
                $"it {tag.Message}; point the tag at the former first"
            ),
            Undo(plan),
        ];
    }

    public static Decision Undo(RestorePlan plan) =>
        new Decision(
            "to undo it",
            plan.Inventory.Rollback!.UndoOf(plan.Run),
            $"the run saves the present objects{(plan.Inventory.Rollback!.WithFiles ? " and files" : "")} before it changes them"
        ).Briefly("undo", "possible; the present state is stored first");

    /// <param name="ofRestore">The items that a restore of the same objects has.</param>
    public static IEnumerable<RestoreItem> Items(RestorePlan plan, IEnumerable<RestoreItem> ofRestore)
    {
        var changes = RollbackChanges.Of(plan);
        var keepsFiles = plan.Inventory.Rollback is { WithFiles: false } or { Undoes: not null };
        var own = new List<RestoreItem>();
        foreach (var claim in plan.Claims!.Where(claim => claim is { Binding: ClaimBinding.Exists, Volume: not null }))
        {
            var name = $"{ApiTypes.Claims.Kind}/{claim.Name}";
            if (claim is { HasFiles: true, Former: not null })
            {
                own.Add(
                    new(RestoreParts.Objects, name)
                    {
                        Reason = $"it keeps the PersistentVolume {claim.Volume}, which gets the files",
                    }
                );
            }
            else if (claim is { HasFiles: false, Former: null })
            {
                var kept = RestoreItem.Kept(RestoreParts.Objects, name, "it keeps its present files");
                own.Add(
                    keepsFiles
                        ? kept
                        : kept.AtBest(ItemState.NotChecked, "no backup has its files, so it keeps the present ones")
                );
            }
        }

        // An undo does not have the time of the point.
        if (plan.Inventory.Rollback!.Undoes is not null)
        {
            ofRestore = ofRestore.Select(item => item with { Moment = null });
        }

        return
        [
            .. ofRestore.ExceptBy(own.Select(row => row.Name), row => row.Name),
            .. own,
            .. changes.Left,
            .. changes.Doubts,
            .. UnstoredClaims(plan),
        ];
    }

    private static IEnumerable<RestoreItem> UnstoredClaims(RestorePlan plan) =>
        from item in RollbackChanges.Of(plan).Removed
        where
            item.ToName().Type == ApiTypes.Claims
            && plan.LaterClaims!.Contains(new LaterClaim($"{item.Namespace}/{item.Name}") { IsStored = false })
        let reason = $"it was created later, but stays because its files are not stored; {Terminations.DeleteAfterBackup(RemovalRules.DeleteCommand(item.ToName()))}"
        select RestoreItem
            .Kept(RestoreParts.Objects, $"{item}", reason)
            .Require(!plan.Inventory.Rollback!.WithFiles, reason);

    private static bool IsScratch(JsonNode? volume) => (volume.At("emptyDir") ?? volume.At("ephemeral")) is not null;

    // All are named, because the user confirms them.
    public static IEnumerable<Decision> Listing(string what, string noun, IEnumerable<LiveObject> objects) =>
        objects.ToList() is [_, ..] all
            ?
            [
                new Decision(what, HumanText.Count(all.Count, noun), string.Join(", ", all)).Briefly(
                    text: string.Join(", ", all.Select(item => item.ToName().ToPath()))
                ),
            ]
            : [];

    private static IEnumerable<Decision> Releases(ApplicationStates states)
    {
        var now = RevisionsIn(states.Live.Values);
        var then = RevisionsIn(states.Wanted.Values);
        return from release in now.Keys.Union(then.Keys)
            let present = now.GetValueOrDefault(release, "not installed")
            let restored = then.GetValueOrDefault(release, "not installed")
            where present != restored
            select new Decision(
                $"Helm release {release}",
                $"from {present} to {restored}",
                "Helm's records are set back, and no hook runs"
            ).Briefly();
    }

    private static Dictionary<string, string> RevisionsIn(IEnumerable<ServedObject> objects) =>
        ApplicationStates
            .NewestRecords(objects)
            .ToDictionary(record => HelmRecord.Of(record)!.Release, record => $"revision {record.Label("version")}");
}

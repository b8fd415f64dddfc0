using System.Globalization;
using Dr.Infrastructure.Wording;
using Dr.Modules.Restores;
using Dr.Recovery;

namespace Dr.Sources.Kubernetes.Planning;

/// <summary>Plans the restore of objects. Pure: no clock, disk or network.</summary>
public static class ObjectsPlanner
{
    private const int MaxNamed = 12;

    public static RestorePlan Add(
        RestorePlan plan,
        ObjectsSourceFacts source,
        ObjectsTargetFacts target,
        SelectionPlan? selection = null
    )
    {
        var inventory = plan.Inventory.RequiredObjects;
        var objects = new ObjectsRestorePlan(source, target) { Selection = selection };
        Decision[] decisions =
        [
            plan.Inventory.Rollback is { } rollback
                ? new Decision(
                    "to ROLL BACK",
                    $"{rollback}",
                    $"{HumanText.Count(selection!.Objects + selection.Secrets, "object")}; those that differ are replaced"
                ).AsDetail()
                : Selected(inventory, source, selection),
            .. (inventory.NamespaceMapping ?? new Dictionary<string, string>()).Select(pair => new Decision(
                $"namespace {pair.Key}",
                $"restored as {pair.Value}",
                "addresses of the original in objects, Secrets and configuration files lead to the clone; Dr does not read those in images or databases"
            )),
            .. inventory.Kind.ChangesOnlySelection ? Targeted(plan, selection!) : Decisions(inventory),
            .. plan.Claims?.Select(Bound) ?? [],
        ];
        return plan.With(decisions, ObjectsSteps.For(inventory, objects, plan.Claims)) with { Objects = objects };
    }

    private static IEnumerable<Decision> Targeted(RestorePlan plan, SelectionPlan selection)
    {
        var inventory = plan.Inventory.RequiredObjects;
        var missing = selection.Missing!;
        var existing = selection.Objects + selection.Secrets - missing.Count;
        yield return new Decision("to create", HumanText.Count(missing.Count, "object"), Named(missing))
            .Briefly(text: HumanText.Some(missing.Select(name => name.Replace(' ', '/'))))
            .AsDetail(missing.Count == 0);
        if (selection.Added.Count > 0)
        {
            yield return new(
                "outside the selection",
                $"{HumanText.Count(selection.Added.Count, "object")} that went with it, or that it needs",
                Named(selection.Added)
            );
        }

        if (plan.Inventory.Rollback is not null)
        {
            yield break;
        }

        yield return inventory.Resolved is null
            ? new(
                "read from",
                "the export",
                "etcd's data is not available here, so field managers, the status of custom resources and redacted values do not return"
            )
            : new Decision(
                "read from",
                "etcd's data",
                "with field managers, owners and the status of custom resources"
            ).AsDetail();
        foreach (var reconciler in selection.Reconcilers)
        {
            yield return new(
                "to suspend first",
                reconciler.Name,
                $"it manages {HumanText.Count(reconciler.Objects, "object")} of these, and may change or delete them during the restore: {reconciler.Suspend}"
            );
        }

        if (existing > 0)
        {
            yield return inventory.Existing == ExistingMode.Keep
                ? new(
                    "to leave as they are",
                    HumanText.Count(existing, "object"),
                    "they exist; --overwrite replaces those that differ"
                )
                : new(
                    "to REPLACE if they differ",
                    HumanText.Count(existing, "object"),
                    "the run keeps their present versions; objects that were created later are not deleted"
                );
        }
    }

    private static string Named(IReadOnlyList<string> names) =>
        string.Join(", ", names.Take(MaxNamed).DefaultIfEmpty("none is missing"))
        + (names.Count > MaxNamed ? $", and {names.Count - MaxNamed} more; --json lists all" : "");

    private static Decision Bound(PlannedClaim claim) =>
        new Decision(
            $"claim {claim.Name}",
            claim.Volume is null ? "gets a NEW volume" : $"uses the PersistentVolume {claim.Volume}",
            claim.Binding switch
            {
                ClaimBinding.Exists when claim.Terminating is not null =>
                    "the claim is being deleted; the run retains its volume, and creates the claim again. Do not stop its pods before that",
                ClaimBinding.Exists => "the claim exists",
                ClaimBinding.Reattach => "that volume has outlived its claim",
                ClaimBinding.Replace =>
                    "--refill says that its storage is lost; the claim is created again, and its old volume is retained",
                ClaimBinding.Create => "the restore creates it",
                _ => "its old volume is gone, belongs to another claim, or is not to be used",
            }
        ).AsDetail(
            claim
                is { Binding: ClaimBinding.Create, HasFiles: true }
                    or { Binding: ClaimBinding.Exists, Terminating: null }
        );

    private static IEnumerable<Decision> Decisions(ObjectsInventory inventory) =>
        [
            Existing(inventory.Existing).Briefly("existing objects"),
            inventory.Volumes == VolumeMode.Skip
                ? new(
                    "volumes",
                    "persistent volumes skipped, claims ask for NEW, EMPTY ones",
                    "their disks are assumed lost; objects.volumes: keep restores them with their bindings"
                )
            : inventory.Volumes == VolumeMode.Fill
                ? new("volumes", "new ones, with the files of the point", "objects.volumes is fill")
            : new("volumes", "bound as they were", "objects.volumes is keep: the disks must be there"),
            Held(inventory).Briefly(),
            new Decision(
                "addresses",
                $"node ports {inventory.NodePorts}, cluster IPs {inventory.ClusterIPs}, load balancers {inventory.LoadBalancers}",
                "clients depend on these values; objects.nodePorts, clusterIPs and loadBalancers clear or map them"
            ).AsDetail(),
            inventory.Webhooks == GateMode.Park
                ? new Decision(
                    "webhooks, aggregated APIs",
                    "last, and only those whose service is ready",
                    "without a ready service, one rejects every write that it handles; the report lists those that wait"
                ).AsDetail()
                : new("webhooks, aggregated APIs", "last, all of them", "objects.webhooks is write"),
            inventory.WithSecrets
                ? new(
                    "Secrets",
                    "restored from the etcd snapshot",
                    "those that are selected, and those that selected objects refer to"
                )
                : new(
                    "Secrets",
                    "NOT restored",
                    "the export has none; --with-secrets takes them from the etcd snapshot"
                ),
            .. StorageClasses(inventory),
        ];

    private static Decision Selected(ObjectsInventory inventory, ObjectsSourceFacts source, SelectionPlan? selection)
    {
        var all = string.Create(
            CultureInfo.InvariantCulture,
            $"{source.Objects} objects, captured from Kubernetes {source.Server ?? "of an unknown version"}"
        );
        return inventory.Namespaces.Count + inventory.Select.Count == 0
            ? new("objects", "all", all)
            : new(
                "objects",
                string.Join(" or ", inventory.Select.DefaultIfEmpty("every object"))
                    + (inventory.Namespaces.Count > 0 ? $", of {string.Join(", ", inventory.Namespaces)} only" : ""),
                $"{selection?.Objects}{(selection?.Secrets > 0 ? $" objects and {HumanText.Count(selection.Secrets, "Secret")}" : "")} selected of {all}; with their namespaces and custom resource definitions".TrimStart()
            );
    }

    private static Decision Existing(ExistingMode mode) =>
        mode switch
        {
            ExistingMode.Keep => new(
                "objects that exist already",
                "are left alone",
                "except those that every cluster creates itself, such as the default service accounts"
            ),
            ExistingMode.Update => new(
                "objects that exist already",
                "get the captured fields, others STAY",
                "objects.existing is update"
            ),
            _ => new("objects that exist already", "are REPLACED by the captured ones", "objects.existing is replace"),
        };

    private static Decision Held(ObjectsInventory inventory)
    {
        string[] held =
        [
            .. inventory.Replicas == ReplicaMode.Hold ? new[] { "workloads start with no replicas" } : [],
            .. inventory.CronJobs == CronJobMode.Suspend ? new[] { "cron jobs are suspended" } : [],
            .. inventory.Jobs == JobMode.SkipFinished ? new[] { "finished jobs are skipped" } : [],
        ];
        return new(
            "what runs",
            held.Length == 0 ? "everything at once" : string.Join(", ", held),
            inventory.Release
                ? "objects.release is true: replicas and cron jobs are released after verification"
                : "held objects stay held until you accept the cluster"
        );
    }

    private static IEnumerable<Decision> StorageClasses(ObjectsInventory inventory) =>
        inventory.StorageClasses.Count == 0
            ? []
            :
            [
                new(
                    "storage classes",
                    string.Join(", ", inventory.StorageClasses.Select(pair => $"{pair.Key} becomes {pair.Value}")),
                    "set by objects.storageClasses"
                ),
            ];
}

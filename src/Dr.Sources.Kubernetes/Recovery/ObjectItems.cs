using Dr.Findings;
using Dr.Infrastructure.KubernetesApi;
using Dr.Modules.Restores;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Sources.Kubernetes.Comparison;
using Dr.Sources.Kubernetes.Planning;

namespace Dr.Sources.Kubernetes.Recovery;

/// <summary>The items and rows of a restore of objects. Pure.</summary>
internal static class ObjectItems
{
    private const string Part = RestoreParts.Objects;
    private const string Secrets = "Secrets";

    // The subject of each of these findings was asked for, or is needed by something that was.
    private static readonly string[] s_notRestored =
    [
        Codes.Objects.NothingSelected,
        Codes.Objects.SelectorUnmatched,
        Codes.Objects.KeptDiffers,
        Codes.Objects.VolumeSnapshot,
        Codes.Objects.ClaimEmpty,
        Codes.Objects.ClaimUnbound,
    ];

    public static IEnumerable<RestoreItem> Plan(RestorePlan plan, RestoreSource source)
    {
        var inventory = plan.Inventory.RequiredObjects;
        return
        [
            new(Part, Part) { Moment = source.CapturedAt, IsDryRun = inventory.Rehearse == RehearsalMode.Only },
            .. Unlisted(plan, source),
            .. plan.RequiredObjects.Selection is { } selection ? Selected(plan, selection, source) : [],
            .. plan.Claims?.SelectMany(claim =>
                claim switch
                {
                    // Files of the point make up for storage that is gone.
                    { Former: { } former } when former.IsRetained || !claim.HasFiles =>
                    [
                        Moved(inventory, claim, former),
                    ],
                    { HasFiles: false, WasUnbound: false } => WithoutFiles(plan, claim),
                    _ => [],
                }
            )
                ?? [],
            .. Remaining(plan),
            .. inventory.Resolved is null ? [] : Aggregated(plan, source),
        ];
    }

    private static IEnumerable<RestoreItem> Unlisted(RestorePlan plan, RestoreSource source)
    {
        var inventory = plan.Inventory.RequiredObjects;
        var captured = plan.RequiredObjects.Source.Types.Select(type => type.ToResource()).ToList();
        var selectsOtherTypes =
            inventory.Select.Count == 0
            || !inventory.Select.All(entry => ObjectSelection.NamesTypeAmong(entry, captured));
        if (!selectsOtherTypes)
        {
            return [];
        }

        var reason = source is RestoreSource.FromPoint { Base: not null }
            ? "this type cannot be listed at a moment; restore it from a point"
            : "the backup could not list this type";
        return RecordedObjects.GapsOf(source, inventory.Resolved is not null).Select(gap => NotRestored(gap, reason));
    }

    /// <summary>The differences from the restored state that the run leaves.</summary>
    private static IEnumerable<RestoreItem> Remaining(RestorePlan plan)
    {
        var losses = (plan.Inventory.RequiredObjects.Resolved?.Losses ?? []).Select(loss =>
            loss.Kind is LossKind.Unwanted or LossKind.Concurrent
                ? RestoreItem.Kept(Part, loss.Name, loss.Reason)
                : NotRestored(loss.Name, loss.Reason)
        );
        var rows = (plan.RequiredObjects.Selection?.Later ?? [])
            .UnionBy(losses, row => row.Name)
            .ToLookup(row => row.IsKept);
        var shown = rows[false].Concat(rows[true].Take(FindingList.MaxPerCode));
        var rest = rows[true].Count() - FindingList.MaxPerCode;
        return rest > 0
            ? shown.Append(
                RestoreItem.Kept(Part, $"{rest} more", "they stay as they are too; `dr-restore history` lists them")
            )
            : shown;
    }

    private static IEnumerable<RestoreItem> Aggregated(RestorePlan plan, RestoreSource source)
    {
        if (plan.RequiredObjects.Selection!.HasExported && source.Origin.At is not null)
        {
            yield return new RestoreItem(Part, "aggregated APIs").AtBest(
                ItemState.Older,
                "etcd does not hold their objects, so they are those of the point"
            );
        }
    }

    private static string OptionFor(ObjectsInventory inventory, PlannedClaim claim) =>
        inventory
            .Resolved?.Objects.Select(item => item.Version)
            .FirstOrDefault(version =>
                version.Kind == ApiTypes.Claims.Kind && $"{version.Namespace}/{version.Name}" == claim.Captured
            )
            ?.ToOption()
        ?? "--from POINT";

    private static RestoreItem Moved(ObjectsInventory inventory, PlannedClaim claim, FormerVolume former) =>
        NotRestored(
            $"{ApiTypes.Claims.Kind}/{claim.Name}",
            $"it has {(claim.Volume is null ? "no volume" : $"the PersistentVolume {claim.Volume}")}, and not the storage that it had in {former.Name}; "
                + (
                    former.IsRetained
                        ? $"to get that back, {(claim.Volume is null ? "" : $"keep the present disk with {Terminations.RetainCommand(claim.Volume)}, ")}stop its pods, delete the claim, and run `dr-restore restore {ApiTypes.Claims.Kind}/{claim.Name} {OptionFor(inventory, claim)}`"
                        : "the point has none of its files, so recover them from the storage system"
                )
        );

    private static IEnumerable<RestoreItem> Selected(RestorePlan plan, SelectionPlan selection, RestoreSource source) =>
        [
            .. selection.Secrets > 0
                ?
                [
                    new RestoreItem(Part, Secrets)
                    {
                        Moment = source.CapturedAt,
                        IsDryRun = plan.Inventory.RequiredObjects.Rehearse == RehearsalMode.Only,
                    },
                ]
                : Array.Empty<RestoreItem>(),
            .. selection.SecretsObstacle is { } obstacle
                ? [NotRestored(Secrets, obstacle)]
                : Array.Empty<RestoreItem>(),
            .. plan
                .Notices.Where(notice =>
                    notice
                        is {
                            IsDegrading: true,
                            Code: Codes.Objects.Collision
                                or Codes.Objects.HistoryUnread
                                or Codes.Objects.Terminating
                                or Codes.Objects.NewerRelease
                                or Codes.Objects.SelectorUnmatched
                        }
                )
                .DistinctBy(notice => notice.Subject)
                .Select(notice =>
                    new RestoreItem(Part, notice.Subject).AtBest(
                        selection.Colliding.Concat(selection.Unmatched).Contains(notice.Subject)
                            ? ItemState.NotRestored
                            : ItemState.NotChecked,
                        notice.Message
                    )
                ),
        ];

    private static IEnumerable<RestoreItem> WithoutFiles(RestorePlan plan, PlannedClaim claim)
    {
        var item = new RestoreItem(Part, $"{ApiTypes.Claims.Kind}/{claim.Name}");
        return claim.Binding switch
        {
            ClaimBinding.Exists when claim.Volume is null =>
            [
                item.AtBest(ItemState.NotRestored, "it has no volume, and no files are restored for it"),
            ],
            ClaimBinding.Exists
                when plan.Inventory.RequiredObjects.Existing != ExistingMode.Keep && plan.Parts.Contains("volumes") =>
            [
                item.AtBest(ItemState.NotChecked, "the point has none of its files, so it keeps its own"),
            ],
            ClaimBinding.Exists when claim.Terminating is not null =>
            [
                RestoreItem.Kept(
                    Part,
                    item.Name,
                    "it was being deleted, and has its volume back, whose files were not read"
                ),
            ],
            ClaimBinding.Exists => [],
            ClaimBinding.Replace =>
            [
                item.AtBest(ItemState.NotRestored, "the point has none of its files, so it keeps its volume"),
            ],
            ClaimBinding.Reattach when claim.HasSurvived =>
            [
                RestoreItem.Kept(
                    Part,
                    item.Name,
                    "it is bound to its surviving PersistentVolume, whose files were not read"
                ),
            ],
            ClaimBinding.Reattach =>
            [
                item.AtBest(
                    ItemState.NotChecked,
                    "its volume was created after the point or in another cluster, so it may be empty"
                ),
            ],
            ClaimBinding.Create =>
            [
                item.AtBest(
                    ItemState.NotChecked,
                    "no files are restored into its volume, which is empty unless its disk has survived"
                ),
            ],
            _ => [item.AtBest(ItemState.NotRestored, "no files are restored into its new, empty volume")],
        };
    }

    private static RestoreItem NotRestored(string name, string reason) =>
        new RestoreItem(Part, name).AtBest(ItemState.NotRestored, reason);

    public static IEnumerable<RestoreItem> Rows(RestorePlan plan, RestoreReport report)
    {
        var all = new RestoreItem(Part, Part);
        return
        [
            report.Objects is { } objects
                ? all.Require(objects is { Missing: 0, Different: 0, Parked: 0 }, Shortfall(objects))
                    .Require(
                        objects.Objects > 0 || objects.Secrets > 0 || plan.RequiredObjects.Selection?.Secrets > 0,
                        "the selection matches nothing"
                    )
                : all.Require(plan.Inventory.RequiredObjects.Rehearse == RehearsalMode.Only, "they were not read back"),
            // What the plan has found about single objects is part of their rows already.
            .. plan
                .Items.Where(item => item.Part == Part && item.Name != Part)
                .Select(item =>
                    new RestoreItem(Part, item.Name).Require(
                        item.Name != Secrets
                            || !report.OutcomeFindings.Any(finding =>
                                finding
                                    is {
                                        IsDegrading: true,
                                        Code: Codes.Objects.SecretSkipped or Codes.Objects.SecretRefused
                                    }
                            ),
                        "some are left as they were, or were refused"
                    )
                ),
            .. Failed(report),
        ];
    }

    public static bool Explains(Finding finding, RestoreItem item) =>
        (item.Part, item.Name, finding.Code)
            is
                (Part, Secrets, Codes.Objects.SecretSkipped or Codes.Objects.SecretRefused)
                or
                (Part, Part, Codes.Objects.Refused or Codes.Objects.Differs);

    private static string Shortfall(ObjectsObservation objects)
    {
        (int Count, string State)[] counts =
        [
            (objects.Missing, "missing"),
            (objects.Different, "different"),
            (objects.Parked, "parked"),
        ];
        return string.Join(", ", counts.Where(kind => kind.Count > 0).Select(kind => $"{kind.Count} {kind.State}"));
    }

    /// <summary>The rows for what the run has found to be missing, or not ready.</summary>
    public static IEnumerable<RestoreItem> Failed(RestoreReport report) =>
        [
            .. report
                .OutcomeFindings.Where(finding => s_notRestored.Contains(finding.Code))
                .Select(finding => NotRestored(finding.Subject, finding.Message)),
            .. report.Objects?.Workloads?.NotReady.Select(workload =>
                NotRestored(workload.Name, $"it is not ready: {workload.Reason}")
            )
                ?? [],
        ];
}

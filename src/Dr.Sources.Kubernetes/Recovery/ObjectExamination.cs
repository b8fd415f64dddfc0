using System.Text.Json.Nodes;
using Dr.Findings;
using Dr.Sources.Kubernetes.Comparison;
using Dr.Sources.Kubernetes.Model;
using Dr.Sources.Kubernetes.Planning;
using Dr.Sources.Kubernetes.Selection;

namespace Dr.Sources.Kubernetes.Recovery;

/// <summary>Compares the objects in the target with the expected ones and summarizes the result.</summary>
internal sealed class ObjectExamination(
    StagedObjects staged,
    TypeMatch types,
    DefinitionSchemas schemas,
    ObjectsInventory inventory,
    WaveResult loaded
)
{
    private readonly ObjectChanges _changes = new(inventory);
    private readonly HashSet<string> _notWritten = [.. loaded.NotWritten];
    private readonly HashSet<string> _unlinked = [.. loaded.Unlinked];
    private readonly List<Finding> _findings = [];
    private int _equal;
    private int _different;
    private int _missing;
    private int _kept;
    private int _parked;
    private int _held;

    public IReadOnlyList<Finding> Findings => _findings;

    public ObjectVerdict Evaluate(StagedObject one, JsonObject? found)
    {
        var wanted = staged.Read(one);
        var type = types.For(one.Name.Type);
        if (type is not null)
        {
            VersionChanges.Apply(wanted, type);
        }

        var change = one.IsKept(inventory) ? ObjectChange.None : _changes.Apply(one.Name, wanted, one.WasThere);
        if (found is null || type is null)
        {
            return new ObjectVerdict(false, [], change);
        }

        if (found["metadata"]?["deletionTimestamp"] is not null)
        {
            return new ObjectVerdict(false, [], change) { IsTerminating = true };
        }

        var owners = OwnerReference.Of(found);
        Stripping.Strip(type, found);
        if (PatroniRecords.Include(one.Name, wanted) || PatroniRecords.Include(one.Name, found))
        {
            PatroniRecords.RemoveState(wanted);
            PatroniRecords.RemoveState(found);
        }

        var differences = ObjectComparison.Between(type, wanted, found, schemas.Of(type));
        if (one.Owners.Count > 0 && !_unlinked.Contains($"{one.Name}"))
        {
            differences = [.. differences, .. Owners(one, owners)];
        }

        return differences.Count == 0 && change == ObjectChange.None
            ? ObjectVerdict.AsCaptured
            : new ObjectVerdict(true, differences, change);
    }

    public void Add(StagedObject one, ObjectVerdict verdict)
    {
        var isHeld = (verdict.Change & (ObjectChange.Held | ObjectChange.Suspended)) != ObjectChange.None;
        _held += isHeld && verdict.IsThere ? 1 : 0;
        if (verdict.IsTerminating)
        {
            _missing++;
            _findings.Add(Terminating(one));
        }
        else if (one.IsKept(inventory))
        {
            _kept++;
            Keep(one, verdict);
        }
        else if (verdict is { IsThere: true, Differences.Count: 0 })
        {
            _equal++;
        }
        else if (verdict.IsThere)
        {
            _different++;
            Report(one, IsAllThere(one, verdict) ? HasMore(one, verdict) : Differs(one, verdict));
        }
        else if (Gates.Are(one.Name.Type) && _notWritten.Contains($"{one.Name}"))
        {
            _parked++;
        }
        else
        {
            _missing++;
            Report(one, Lost(one));
        }
    }

    public ObjectsObservation ToObservation(string server, IReadOnlyDictionary<string, int> leftOut) =>
        new(server, staged.Objects.Count, _equal, _different, _missing, _kept, _parked, _held, leftOut, 0);

    // If an object could not be written, that step has already reported why.
    private void Report(StagedObject one, Finding finding)
    {
        if (!_notWritten.Contains($"{one.Name}"))
        {
            _findings.Add(finding);
        }
    }

    // An update keeps the fields that it does not set, and a newer target adds fields of its own. A pod gets the default priority class.
    private static bool IsAllThere(StagedObject one, ObjectVerdict verdict) =>
        verdict.Differences.All(difference =>
            difference.Kind == DifferenceKind.Unknown
            || (
                one.Name.Type.Name == "pods"
                && difference is { Kind: DifferenceKind.Added, Pointer: "/spec/priorityClassName" }
            )
            || (difference.Kind == DifferenceKind.Added && (one.WasThere || RestoreRules.IsEveryClusters(one.Name)))
        );

    private static IEnumerable<FieldDifference> Owners(StagedObject one, IReadOnlyList<OwnerReference> found) =>
        one
            .Owners.Where(owner =>
                !CloudNativePg.Adopts(owner, one.Name)
                && !found.Any(other =>
                    (other.Kind, other.Name, other.Controller, other.BlockOwnerDeletion)
                    == (owner.Kind, owner.Name, owner.Controller, owner.BlockOwnerDeletion)
                )
            )
            .Select(owner => new FieldDifference("/metadata/ownerReferences", $"lacks {owner.Kind} {owner.Name}"));

    private void Keep(StagedObject one, ObjectVerdict verdict)
    {
        if (verdict.Differences.Count > 0)
        {
            _findings.Add(
                new Finding(
                    Severity.Warning,
                    Codes.Objects.KeptDiffers,
                    $"{one.Name}",
                    $"already existed and was left alone; it is not what was captured: {Words(verdict)}",
                    inventory.Hint(
                        "set objects.existing to update or replace to restore the captured state",
                        "add --overwrite to replace it"
                    )
                )
            );
        }
        else if (!verdict.IsThere)
        {
            _findings.Add(Lost(one));
        }
    }

    private static Finding Lost(StagedObject one) =>
        new(
            Severity.Critical,
            Codes.Objects.Lost,
            $"{one.Name}",
            "was written but no longer exists",
            "find the controller or user that deletes it: check the API server's audit log, its owners and its namespace"
        )
        {
            IsDamage = true,
        };

    private static Finding Terminating(StagedObject one) =>
        new(
            Severity.Critical,
            Codes.Objects.Terminating,
            $"{one.Name}",
            "is being deleted in the target and will disappear, so it is not restored",
            $"if claims go with it, first keep their disks with {Terminations.RetainCommand("NAME")}; wait until it is gone (its metadata.finalizers say what holds it), then run the restore again"
        );

    private Finding HasMore(StagedObject one, ObjectVerdict verdict) =>
        new(
            Severity.Warning,
            Codes.Objects.HasMore,
            $"{one.Name}",
            $"has the captured fields and additional ones: {Words(verdict)}",
            one.WasThere && !inventory.Kind.ChangesOnlySelection
                ? "objects.existing: replace removes the fields that were not captured"
                : "check what adds them (kubectl get -o yaml --show-managed-fields); they may be defaults of a newer server"
        );

    private Finding Differs(StagedObject one, ObjectVerdict verdict) =>
        new(
            inventory.Kind.DifferenceIsDamage ? Severity.Critical : Severity.Warning,
            Codes.Objects.Differs,
            $"{one.Name}",
            $"is not what was captured: {Words(verdict)}",
            "check which admission webhook or controller changes it (kubectl get -o yaml --show-managed-fields), or whether this server version drops the field"
        )
        {
            IsDamage = inventory.Kind.DifferenceIsDamage,
        };

    private static string Words(ObjectVerdict verdict) => FieldDifference.Describe(verdict.Differences);
}

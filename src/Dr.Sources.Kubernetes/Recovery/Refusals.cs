using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.KubernetesApi;
using Dr.Modules.Restores;
using Dr.Recovery;
using Dr.Sources.Kubernetes.Planning;

namespace Dr.Sources.Kubernetes.Recovery;

/// <summary>Distinguishes errors caused by an object, which become findings, from connection errors, which fail the step.</summary>
internal static class Refusals
{
    private const string ExceededQuota = "exceeded quota";

    /// <summary>The server rejected this object. It may still accept the others.</summary>
    public static bool IsOfObject(ClusterException e) =>
        e.Status is not null
        && e.Kind
            is ClusterErrorKind.Invalid
                or ClusterErrorKind.Forbidden
                or ClusterErrorKind.NotFound
                or ClusterErrorKind.AlreadyExists
                or ClusterErrorKind.Conflict
                or ClusterErrorKind.Unsupported
                or ClusterErrorKind.Expired
                or ClusterErrorKind.Unavailable
                or ClusterErrorKind.Other;

    /// <summary>Whether a retry may succeed soon: an account without its token, a new namespace, a webhook's service. Not a quota.</summary>
    public static bool MayPass(ClusterException e) =>
        e.Kind
            is ClusterErrorKind.Forbidden
                or ClusterErrorKind.NotFound
                or ClusterErrorKind.Conflict
                or ClusterErrorKind.Unavailable
                or ClusterErrorKind.Other
        && e.Status?.Mentions(ExceededQuota) != true;

    /// <summary>The cluster IPs of the target are from another range.</summary>
    public static bool IsOfRange(ClusterException e) =>
        e.Status is { } status
        && (status.Mentions("is not in the valid range") || status.Mentions("does not match the current range"));

    /// <summary>A rollback starts no workload unless all that it may read is set back.</summary>
    /// <exception cref="DrException">The run is a rollback, and one of the findings is a refusal.</exception>
    public static void StopRollback(RestorePlan plan, IEnumerable<Finding> findings)
    {
        if (
            plan.Inventory.Rollback is not null
            && findings.FirstOrDefault(finding => finding.Code is Codes.Objects.Refused or Codes.Objects.SecretRefused)
                is { } refusal
        )
        {
            throw new DrException(
                ErrorCode.Failed,
                $"cannot set {refusal.Subject} back: {refusal.Message}",
                "remove the cause"
            );
        }
    }

    public static Finding Of(ObjectName name, ClusterException e, ObjectsInventory inventory) =>
        new(Severity.Critical, Codes.Objects.Refused, $"{name}", e.Message, HintOf(e, inventory));

    public static Finding OfStatus(ObjectName name, ClusterException e, ObjectsInventory inventory) =>
        new(Severity.Warning, Codes.Objects.StatusRefused, $"{name}", e.Message, HintOf(e, inventory));

    public static Finding NoType(ObjectName name, ObjectsInventory inventory) =>
        new(
            Severity.Critical,
            Codes.Objects.TypeMissing,
            $"{name}",
            $"the target serves no {name.Type.Kind} of {name.Type.ApiVersion}, nor of another version",
            HeirOf(name.Type) ?? $"install what defines it, then {Again(inventory)}"
        );

    /// <summary>The replacement for a type that Kubernetes has removed; null for other types.</summary>
    public static string? HeirOf(ResourceType type) =>
        type.Name is "podsecuritypolicies.policy" or "podsecuritypolicies.extensions"
            ? "removed in Kubernetes 1.25: restrict pods with the namespace label pod-security.kubernetes.io/enforce"
            : null;

    public static Finding Unknown(ObjectName name, ResourceType target, IReadOnlyList<string> words) =>
        new(
            Severity.Warning,
            Codes.Objects.NotTranslated,
            $"{name}",
            $"{target.ApiVersion} cannot fully express this {name.Type.ApiVersion} object: {string.Join("; ", words)}",
            "check that it still behaves as before; if not, rewrite it"
        );

    public static Finding Redacted(StagedObject one) =>
        new(
            Severity.Warning,
            Codes.Objects.Redacted,
            $"{one.Name}",
            one.WasThere
                ? "is left unchanged: a value was redacted during capture, and the existing object has the real value"
                : "has REDACTED-BY-DR where a value was redacted during capture: whatever reads it will fail",
            one.WasThere ? "restore its other fields manually if needed" : "set the value: kubectl edit"
        );

    public static Finding Withheld(ObjectName name) =>
        new(
            Severity.Warning,
            Codes.Objects.Redacted,
            $"{name}",
            "was not written: the export has REDACTED-BY-DR in place of one of its values, and etcd's data is not available here",
            "run this command where `dr-service tools` finds etcd and kube-apiserver; or print it with `dr-restore get`, set the value, and apply it"
        );

    private static string Again(ObjectsInventory inventory) =>
        inventory.Hint("run again with --select for it", "run this command again");

    private static string HintOf(ClusterException e, ObjectsInventory inventory)
    {
        const string Manually = "print it with `dr-restore get`, remove that value, and apply it";
        return Has(ExceededQuota) || Has("for quota")
                ? $"raise the quota in the target or remove it, then {Again(inventory)}"
            : IsOfRange(e)
                ? $"the target has another range of cluster IPs: {inventory.Hint("set objects.clusterIPs: clear, or map it", Manually)}"
            : Has("provided IP is already allocated")
                ? inventory.Hint("map or clear it with objects.clusterIPs", Again(inventory))
            : Has("provided port is already allocated")
                ? inventory.Hint("map or clear it with objects.nodePorts", Again(inventory))
            : Has("failed calling webhook") || Has("conversion webhook")
                ? $"start the webhook's service, then {Again(inventory)}"
            : e.Hint;

        bool Has(string part) => e.Status?.Mentions(part) == true;
    }
}

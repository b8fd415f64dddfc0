using System.Text.Json.Nodes;
using Dr.Infrastructure.KubernetesApi;

namespace Dr.Sources.Kubernetes.Selection;

/// <summary>
/// Everything that an export removes from the output of <c>kubectl get -o yaml</c>.
/// <c>docs/reference/object-rules.md</c> has the same list.
/// </summary>
public static class Stripping
{
    public static IReadOnlyList<StrippingRule> Rules { get; } =
    [
        new(
            "server-metadata",
            "`metadata`: `uid`, `resourceVersion`, `generation`, `creationTimestamp`, `deletionTimestamp`, "
                + "`deletionGracePeriodSeconds`, `selfLink` and `managedFields` are the server's own; the index keeps what a restore needs."
        )
        {
            Apply = (_, content) =>
                content.RemoveWithin(
                    "metadata",
                    "uid",
                    "resourceVersion",
                    "generation",
                    "creationTimestamp",
                    "deletionTimestamp",
                    "deletionGracePeriodSeconds",
                    "selfLink",
                    "managedFields"
                ),
        },
        new(
            "owner-references",
            "`metadata.ownerReferences` identify owners by uid, which changes on restore. A server rejects a reference without a uid, "
                + "and deletes an object with the old uid as an orphan. The index keeps the references, and a restore relinks them."
        )
        {
            Apply = (_, content) => content.RemoveWithin("metadata", "ownerReferences"),
        },
        new("status", "`status` of every object is observed, not declared.")
        {
            Apply = (_, content) => content.Remove("status"),
        },
        new(
            "controller-annotations",
            "Annotations that a controller writes for itself: `deployment.kubernetes.io/revision`, "
                + "`deprecated.daemonset.template.generation`, `endpoints.kubernetes.io/last-change-trigger-time`, "
                + "`control-plane.alpha.kubernetes.io/leader`, `autoscaling.alpha.kubernetes.io/current-metrics` and `/conditions`, "
                + "`batch.kubernetes.io/job-tracking`."
        )
        {
            Apply = (_, content) =>
                content
                    .ObjectAt("metadata")
                    ?.RemoveWithin(
                        "annotations",
                        "deployment.kubernetes.io/revision",
                        "deprecated.daemonset.template.generation",
                        "endpoints.kubernetes.io/last-change-trigger-time",
                        "control-plane.alpha.kubernetes.io/leader",
                        "autoscaling.alpha.kubernetes.io/current-metrics",
                        "autoscaling.alpha.kubernetes.io/conditions",
                        "batch.kubernetes.io/job-tracking"
                    ),
        },
        new(
            "template-timestamps",
            "`creationTimestamp: null` and `status` inside of the templates of pods, jobs and volume claims, which servers up to 1.33 "
                + "add and which have no effect."
        )
        {
            Apply = WorkloadStripping.TemplateTimestamps,
        },
        .. VolumeStripping.Rules,
        .. WorkloadStripping.Rules,
    ];

    /// <summary>Modifies the object in place. The result depends only on the object.</summary>
    public static void Strip(ResourceType type, JsonObject served)
    {
        foreach (var rule in Rules)
        {
            rule.Apply(type, served);
        }
    }
}

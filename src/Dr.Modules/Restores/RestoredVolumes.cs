using System.Text.Json;
using Dr.Json;
using Dr.Recovery.Running;

namespace Dr.Modules.Restores;

/// <summary>The PersistentVolumes that one part has restored or accounts for, for the part that verifies the cluster.</summary>
public static class RestoredVolumes
{
    // A step reports the names in these members of its facts.
    private static readonly string[] s_members = ["restoredVolumes", "reattachedVolumes"];

    public static IReadOnlyList<string> In(StepContext context) => Read(context, s_members);

    /// <summary>The planned claims whose files were restored, each as <c>NAMESPACE/CLAIM</c> in the target.</summary>
    public static IReadOnlyList<string> ClaimsIn(StepContext context) => Read(context, "restoredClaims");

    private static IReadOnlyList<string> Read(StepContext context, params string[] members) =>
        [
            .. context.Ended.Values.SelectMany(outcome =>
                members.SelectMany(member => outcome.Facts?[member]?.Deserialize<string[]>(DrJson.Line) ?? [])
            ),
        ];
}

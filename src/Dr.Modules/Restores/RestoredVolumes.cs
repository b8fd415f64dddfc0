using System.Text.Json;
using Dr.Json;
using Dr.Recovery.Running;

namespace Dr.Modules.Restores;

/// <summary>The PersistentVolumes that one part has restored or accounts for, for the part that verifies the cluster.</summary>
public static class RestoredVolumes
{
    // A step reports the names in these members of its facts.
    private static readonly string[] s_members = ["restoredVolumes", "reattachedVolumes"];

    public static IReadOnlyList<string> In(StepContext context) =>
        [
            .. context.Ended.Values.SelectMany(outcome =>
                s_members.SelectMany(member => outcome.Facts?[member]?.Deserialize<string[]>(DrJson.Line) ?? [])
            ),
        ];
}

using System.Text.Json;
using Dr.Json;
using Dr.Recovery.Running;

namespace Dr.Modules.Restores;

/// <summary>The PersistentVolumes that one part has restored, for the part that verifies the cluster.</summary>
public static class RestoredVolumes
{
    // A step reports the names in this member of its facts.
    private const string Member = "restoredVolumes";

    public static IReadOnlyList<string> In(StepContext context) =>
        [
            .. context.Ended.Values.SelectMany(outcome =>
                outcome.Facts?[Member]?.Deserialize<string[]>(DrJson.Line) ?? []
            ),
        ];
}

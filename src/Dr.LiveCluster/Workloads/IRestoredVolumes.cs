using System.Text.Json;
using Dr.Json;
using Dr.Recovery.Running;

namespace Dr.LiveCluster.Workloads;

/// <summary>The facts about storage that any step may report to other parts. They need not know which step that is.</summary>
public interface IRestoredVolumes
{
    /// <summary>Names of PersistentVolumes.</summary>
    IReadOnlyList<string> RestoredVolumes { get; }

    /// <summary>Names of PersistentVolumes whose storage has survived; null if there are none.</summary>
    IReadOnlyList<string>? ReattachedVolumes { get; }

    /// <summary>Names of PersistentVolumes that have got the files of others; null if there are none.</summary>
    IReadOnlyList<string>? NewVolumes { get; }

    /// <summary>The claims of the restored volumes in the target, each as <c>NAMESPACE/CLAIM</c>, if the run restores claims too.</summary>
    IReadOnlyList<string>? RestoredClaims { get; }

    static IEnumerable<string> In(StepContext context) =>
        Read(context, nameof(RestoredVolumes))
            .Concat(Read(context, nameof(ReattachedVolumes)))
            .Concat(Read(context, nameof(NewVolumes)));

    static IEnumerable<string> ClaimsIn(StepContext context) => Read(context, nameof(RestoredClaims));

    private static IEnumerable<string> Read(StepContext context, string member) =>
        context.Ended.Values.SelectMany(outcome =>
            outcome.Facts?[JsonNamingPolicy.CamelCase.ConvertName(member)]?.Deserialize<string[]>(DrJson.Line) ?? []
        );
}

using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.FileSystem;
using Dr.Manifests;
using Dr.Opening;
using Dr.Runs;
using Dr.Sources.Etcd;
using Dr.Sources.Etcd.Snapshots;
using Dr.Sources.Kubernetes.Model;

namespace Dr.EtcdObjects.Comparison;

/// <summary>
/// Compares a point's cluster objects with its etcd snapshot, without a server: for each type, the number of listed objects must equal
/// the number of keys at that revision. Skips a point that holds only one of the two.
/// </summary>
/// <param name="scratch">A folder with enough free space for the plain snapshot; nothing is left in it.</param>
public sealed class CompletenessCheck(PointReader reader, string scratch, IProgress<RunEvent> progress)
{
    private const string Step = $"verify/{ObjectsFacts.SourceName}";

    /// <exception cref="DrException">The snapshot cannot be opened or read.</exception>
    public async Task<IReadOnlyList<Finding>> RunAsync(RecoveryPoint point, CancellationToken cancellationToken)
    {
        if (ObjectsFacts.Of(point.Manifest) is not { } facts || !HoldsSnapshot(point))
        {
            return [];
        }

        progress.Report(new RunEvent(Step, RunEventKind.Started, "compare the objects with the etcd snapshot"));
        var counts = await CountAsync(point, facts, cancellationToken);
        var findings = RegistryComparison.Compare(facts, counts);
        var differing = findings.Count(finding => finding.IsDegrading);
        var equal = findings.Count == 0 ? "as many objects as keys" : "as many objects as keys where comparable";
        progress.Report(
            differing == 0
                ? new RunEvent(Step, RunEventKind.Ended, $"{facts.Types.Count} types, {equal}")
                : new RunEvent(Step, RunEventKind.Failed, "the objects do not match the snapshot")
        );
        return findings;
    }

    private static bool HoldsSnapshot(RecoveryPoint point) =>
        point.Manifest.Artifacts.Any(artifact => artifact.Name == EtcdModule.Snapshot);

    private async Task<IReadOnlyDictionary<long, IReadOnlyDictionary<string, long>>> CountAsync(
        RecoveryPoint point,
        ObjectsFacts facts,
        CancellationToken cancellationToken
    )
    {
        using var file = AnonymousFile.Create(scratch, $"snapshot-{Environment.ProcessId}");
        await reader.CopyAsync(point, EtcdModule.Snapshot, file.Content, cancellationToken);
        return TypeCounts.Read(file.Path, RegistryComparison.Revisions(facts), cancellationToken);
    }
}

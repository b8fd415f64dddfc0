using Dr.Application.Proving;
using Dr.Application.Recovery;
using Dr.Drills;
using Dr.Errors;
using Dr.EtcdObjects.Comparison;
using Dr.Manifests;
using Dr.Modules.Restores;
using Dr.Modules.Topology;
using Dr.Proofs;
using Dr.Recovery;
using Dr.Runs;

namespace Dr.Application.Drills;

/// <summary>A drill on separate machines, with a plan that the user has confirmed. The restored cluster is left there for inspection.</summary>
/// <param name="scratch">A local folder with enough free space for the plain snapshot; nothing is left in it.</param>
/// <param name="restoring">Creates the restore that executes the plan.</param>
public sealed class RehearsalDrill(
    RestorePlan plan,
    string scratch,
    Func<IProgress<RunEvent>, ClusterRestore> restoring
) : IDrillTrial
{
    public DrillPlace Place => DrillPlace.Rehearsal;

    public IReadOnlyList<string> Machines => [.. plan.Inventory.Hosts.Select(host => host.Name)];

    public async Task<TrialReport> RunAsync(
        RestoreSource.FromPoint source,
        IProgress<RunEvent> progress,
        CancellationToken cancellationToken
    )
    {
        try
        {
            // The proof signed here may supersede one that failed this same comparison.
            var recorded = !plan.Parts.Contains(RestoreParts.Etcd)
                ? []
                : await new RecordedKeyspace(source.Reader, scratch, progress).CompareAsync(
                    source.Point,
                    cancellationToken
                );
            var restore = restoring(progress);
            var report = await restore.RunAsync(plan, source, cancellationToken);
            return TrialVerdict.Evaluate(source.Point.Manifest, plan, report, null, recorded, restore.Modules) with
            {
                NotCovered = [.. restore.Catalog.HeldBy(source).Except(plan.Parts).Select(Skipped)],
            };
        }
        catch (DrException exception) when (exception.Code == ErrorCode.Damaged)
        {
            return TrialVerdict.Damaged(source.Point.Id, exception);
        }
    }

    private LeftOut Skipped(string part) =>
        new(
            part,
            plan.Decisions.FirstOrDefault(decision => decision.What == $"{part} is left out")?.Why
                ?? "the plan leaves it out"
        );
}

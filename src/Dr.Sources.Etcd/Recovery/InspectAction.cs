using Dr.Errors;
using Dr.Modules.Topology;
using Dr.Recovery.Running;
using Dr.Sources.Etcd.Planning;

namespace Dr.Sources.Etcd.Recovery;

/// <summary>Computes the expected state of the restored cluster from the file, while the stock tools restore the members.</summary>
internal sealed class InspectAction : IStepAction
{
    public string Name => EtcdSteps.Inspect;

    public bool IsPreparation => true;

    public Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var plan = context.Plan.RequiredEtcd;
        var file = context.Facts<StagedSnapshot>(EtcdSteps.Stage).LocalFile;
        var expected = SnapshotFile.Expect(file, plan.BumpRevision, cancellationToken);
        // A server that was never written to reports revision 1, and its file has no records.
        return Math.Max(expected.Revision, 1) >= plan.Source.Revision
            ? Task.FromResult(StepOutcome.With($"{expected.LiveKeys} keys, hash {expected.Hash}", expected, []))
            : throw new IntegrityException(
                $"the snapshot ends at revision {expected.Revision}, and {plan.Source.Revision} was recorded when it was taken",
                "restore from another point, and report this"
            );
    }
}

using Dr.Distributions.Model;
using Dr.Distributions.Planning;
using Dr.Errors;
using Dr.Infrastructure.FileSystem;
using Dr.Infrastructure.Wording;
using Dr.Modules.Restores;
using Dr.Modules.Topology;
using Dr.Recovery.Running;

namespace Dr.Distributions.Recovery;

/// <summary>Opens and checks the datastore on this machine, and sends it to the first server.</summary>
internal sealed class StageAction(RebuildSession session, RestoreSource.FromPoint source) : IStepAction
{
    public string Name => DistributionSteps.Stage;

    public bool IsPreparation => true;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        using var file = AnonymousFile.Create(context.Folder, "datastore");
        var keys = await SnapshotKeys.ReadAsync(source, file, context.Folder, cancellationToken);
        if (keys.FindWrongToken(session.Cluster) is { } why)
        {
            throw new KeyException(why, "restore a point from after the last `token rotate`, or a moment before it");
        }

        if (session.Cluster.Datastore == Datastore.Sqlite)
        {
            file.Content.SetLength(0);
            await source.CopyAsync(EtcdSourceFacts.Sqlite, file.Content, cancellationToken);
        }

        var size = file.Content.Length;
        file.Content.Position = 0;
        await session
            .Hosts[context.Step.Host!]
            .PutAsync(DistributionSteps.StagedFile(context.Plan), file.Content, cancellationToken);
        return StepOutcome.Of($"{HumanText.Capacity(size)} at revision {keys.Revision}");
    }
}

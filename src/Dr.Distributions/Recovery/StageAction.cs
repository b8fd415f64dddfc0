using Dr.Distributions.Model;
using Dr.Distributions.Planning;
using Dr.Errors;
using Dr.Infrastructure.FileSystem;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.Wording;
using Dr.Modules.Restores;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Recovery.Running;
using Dr.Runs;
using Dr.Sources.Etcd.Capture;
using Dr.Sources.Etcd.Changes;
using Dr.Sources.Etcd.Planning;

namespace Dr.Distributions.Recovery;

/// <summary>Opens and checks the datastore on this machine, and sends it to the first server.</summary>
internal sealed class StageAction(RebuildSession session, RestoreSource.FromPoint source) : IStepAction
{
    public string Name => DistributionSteps.Stage;

    public string Phase => Phases.Prepare;

    public bool IsPreparation => true;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        using var file = AnonymousFile.Create(context.Folder, "datastore");
        var keys = await SnapshotKeys.ReadAsync(source, file, context.Folder, cancellationToken);
        if (keys.FindWrongToken(session.Cluster) is { } why)
        {
            throw new KeyException(why, "restore a point from after the last `token rotate`, or a moment before it");
        }

        using var marked = AnonymousFile.Create(context.Folder, "marked");
        var sent = marked.Content;
        var mark = RestoreMark.FitsInto(keys) ? RestoreMark.Of(context.Plan) : null;
        var revision = keys.Revision + BumpFor(context.Plan);
        if (session.Cluster.Datastore == Datastore.Sqlite)
        {
            await WriteDatabaseAsync(Path.Combine(context.Folder, "state.db"), revision, mark, sent, cancellationToken);
        }
        else if (mark is not null)
        {
            SnapshotBump.Write(file.Path, sent, revision, RestoreMark.Key, mark, cancellationToken);
        }
        else
        {
            sent = file.Content;
        }

        var size = sent.Length;
        sent.Position = 0;
        await session
            .Hosts[context.Step.Host!]
            .PutAsync(DistributionSteps.StagedFile(context.Plan), sent, cancellationToken);
        return StepOutcome.Of($"{HumanText.Capacity(size)} at revision {keys.Revision}");
    }

    // The pods of a surviving agent would otherwise wait for revisions that they have seen already. The second term keeps a later rebuild
    // from the same point above an earlier one, at up to 1,000 writes a second.
    private long BumpFor(RestorePlan plan) =>
        BumpRule.Decide(EtcdSourceFacts.Of(source.Point.Manifest), plan.PlannedAt).Revisions
        + Math.Max(0, (long)(plan.PlannedAt - source.Point.StartedAt).TotalMilliseconds);

    // SQLite needs a named file.
    private async Task WriteDatabaseAsync(
        string path,
        long revision,
        byte[]? mark,
        Stream output,
        CancellationToken cancellationToken
    )
    {
        try
        {
            File.Delete($"{path}-wal");
            await using (var database = LocalFiles.Create(path))
            {
                await source.CopyAsync(EtcdSourceFacts.Sqlite, database, cancellationToken);
            }

            if (mark is not null)
            {
                KineDatabase.Bump(path, revision, RestoreMark.Key, mark);
            }

            await using var written = File.OpenRead(path);
            await written.CopyToAsync(output, cancellationToken);
        }
        finally
        {
            File.Delete(path);
        }
    }
}

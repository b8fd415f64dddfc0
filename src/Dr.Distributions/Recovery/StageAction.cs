using Dr.Distributions.Model;
using Dr.Distributions.Planning;
using Dr.Errors;
using Dr.Infrastructure.FileSystem;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.Wording;
using Dr.Modules.Restores;
using Dr.Modules.Topology;
using Dr.Recovery.Running;
using Dr.Sources.Etcd.Capture;
using Dr.Sources.Etcd.Changes;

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

        using var marked = AnonymousFile.Create(context.Folder, "marked");
        var (sent, mark) = (marked.Content, RestoreMark.FitsInto(keys) ? RestoreMark.Of(context.Plan) : null);
        if (session.Cluster.Datastore == Datastore.Sqlite)
        {
            await WriteDatabaseAsync(Path.Combine(context.Folder, "state.db"), mark, sent, cancellationToken);
        }
        else if (mark is not null)
        {
            SnapshotPut.Write(file.Path, sent, RestoreMark.Key, mark, cancellationToken);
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

    // SQLite needs a named file.
    private async Task WriteDatabaseAsync(string path, byte[]? mark, Stream output, CancellationToken cancellationToken)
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
                KineDatabase.Put(path, RestoreMark.Key, mark);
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

using Dr.Errors;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.NodeAccess;
using Dr.Infrastructure.Wording;
using Dr.Modules.Restores;
using Dr.Modules.Topology;
using Dr.Pipelines;
using Dr.Recovery;
using Dr.Recovery.Running;
using Dr.Runs;
using Dr.Sources.Etcd.Capture;
using Dr.Sources.Etcd.Changes;
using Dr.Sources.Etcd.Planning;
using Dr.Sources.Etcd.Snapshots;

namespace Dr.Sources.Etcd.Recovery;

/// <summary>Opens the snapshot once on this machine, checks it, and gives each other machine one copy.</summary>
public sealed class StageAction(HostSet hosts, RestoreSource source) : IStepAction
{
    public string Name => EtcdSteps.Stage;

    public string Phase => Phases.Restore;

    public bool IsPreparation => true;

    /// <summary>
    /// Whether this process has verified the staged file against the recorded digest. A check made before a resume does not count,
    /// because a power failure may have lost unsynced data.
    /// </summary>
    public bool HasCheckedBytes { get; private set; }

    /// <summary>The path of a host's copy, kept until the run ends.</summary>
    public static string CopyOn(HostEntry entry, RunId run) => $"{entry.Directory}/.dr/{run}.db";

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var (file, ours) = source switch
        {
            RestoreSource.FromPoint point => (await OpenAsync(context, point, cancellationToken), true),
            RestoreSource.FromFile given => (CheckUnchanged(context, given), false),
            _ => throw new InvalidOperationException($"unknown source {source}"),
        };
        var size = new FileInfo(file).Length;
        var copies = await CopyAsync(context, file, cancellationToken);
        var staged = new StagedSnapshot(file, ours, size, copies);
        var words = SnapshotTrailer.IsMissing(size) ? "without a digest to compare it with" : "as captured";
        return StepOutcome.With($"{HumanText.Capacity(size)}, {words}", staged, []);
    }

    private async Task<string> OpenAsync(
        StepContext context,
        RestoreSource.FromPoint source,
        CancellationToken cancellationToken
    )
    {
        var path = Path.Combine(context.Folder, "snapshot.db");
        var partial = Path.Combine(context.Folder, "snapshot.part");
        if (source.Replays.ContainsKey(RestoreParts.Etcd))
        {
            context.Report("replaying the changes into the snapshot");
            await using (var replayed = LocalFiles.CreateReadable(partial))
            {
                await SnapshotReplay.WriteAsync(source, replayed, context.Folder, cancellationToken);
            }

            File.Move(partial, path, overwrite: true);
            return path;
        }

        var contents = await source.Reader.ReadContentsAsync(source.Point, cancellationToken);
        var snapshot = contents.Artifacts.First(artifact => artifact.Name == SnapshotArtifact.TheName);
        // An earlier process may have opened it and then failed while copying it to a host.
        HasCheckedBytes =
            File.Exists(path) && await SnapshotCopies.DigestAsync(path, cancellationToken) == snapshot.PlainDigest;
        if (HasCheckedBytes)
        {
            return path;
        }

        await using (var file = LocalFiles.Create(partial))
        {
            await source.Reader.OpenArtifactAsync(
                source.Point,
                contents,
                SnapshotArtifact.TheName,
                (plain, stop) =>
                    new ProgressStream(plain, context.Step.Id, snapshot.PlainSize, context.Progress).CopyToAsync(
                        file,
                        1 << 20,
                        stop
                    ),
                cancellationToken
            );
        }

        // Only now is the content verified. The file is not synced: a resumed run has the tools check it against its trailer, which
        // detects damage from a power failure.
        File.Move(partial, path, overwrite: true);
        HasCheckedBytes = true;
        return path;
    }

    private static string CheckUnchanged(StepContext context, RestoreSource.FromFile source)
    {
        var size = new FileInfo(source.Path).Length;
        return size == context.Plan.RequiredEtcd.Source.SnapshotSize
            ? Path.GetFullPath(source.Path)
            : throw new IntegrityException(
                $"{source.Path} has {size} bytes now; it had {context.Plan.RequiredEtcd.Source.SnapshotSize} when the plan was made",
                "start a new run with a file that is not being written to"
            );
    }

    private async Task<IReadOnlyDictionary<string, string>> CopyAsync(
        StepContext context,
        string file,
        CancellationToken cancellationToken
    )
    {
        var snapshot = new SnapshotCopies(file);
        var machines = context
            .Plan.Inventory.RequiredEtcd.Members.Select(member => context.Plan.Inventory.Host(member.Host))
            .DistinctBy(entry => hosts[entry.Name].Machine);
        var copies = await Task.WhenAll(
            machines.Select(async entry =>
                (
                    hosts[entry.Name].Machine,
                    await snapshot.PutAsync(hosts[entry.Name], CopyOn(entry, context.Plan.Run), cancellationToken)
                )
            )
        );
        return copies.ToDictionary();
    }
}

using Dr.Findings;
using Dr.Modules.Restores;
using Dr.Recovery.Running;
using Dr.Runs;
using Dr.Sources.Kubernetes.Order;
using Dr.Sources.Kubernetes.Planning;
using Dr.Sources.Kubernetes.Selection;

namespace Dr.Sources.Kubernetes.Recovery;

/// <summary>Writes all objects, wave by wave. Each completed wave is recorded, so that a resumed run starts with the next.</summary>
internal sealed class LoadAction(TargetCluster target, ReplacedObjects replaced, RestoreSource source) : IStepAction
{
    private const int EachSoMany = 500;

    public string Name => ObjectsSteps.Load;

    public string Phase => Phases.Restore;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        using var client = await target.ConnectAsync(cancellationToken);
        var types = await target.TypesAsync(client, cancellationToken);
        using var staged = StagedObjects.Open(context.Folder);
        using var progress = new LoadProgress(context.Folder);
        var decoded = await DecodedObjects.ReadAsync(source, target.Inventory, cancellationToken);
        var stops = CloneStops.ForFiles(context, staged, client.Capabilities.Version);
        staged.Stop(context.Folder, stops.Stopped.Keys);
        var load = new ObjectLoad(client, types, staged, target.Inventory, replaced)
        {
            Omitted = stops.Omitted,
            Status = decoded is null ? null : new(client, types, decoded, target.Inventory),
        };
        await SurvivingVolumes.ReattachAsync(client, context.Plan.Claims ?? [], cancellationToken);
        var primaries = new ClusterPrimaries(client, types, staged, context.Plan);
        await progress.OnceAsync("primaries", name => primaries.WriteAsync(name, cancellationToken));
        foreach (var wave in staged.Waves)
        {
            await progress.OnceAsync(
                $"{wave.Stage}/{wave.Level}",
                name => WriteAsync(name, wave, load, context, cancellationToken)
            );
        }

        await progress.OnceAsync("owners", name => load.RelinkAsync(name, cancellationToken));
        var statuses = new StatusLoad(client, types, staged, target.Inventory);
        await progress.OnceAsync("status", name => statuses.WriteAsync(name, context.Folder, cancellationToken));
        if (decoded is not null)
        {
            var ownership = new StoredOwnership(client, types, staged, decoded, target.Inventory);
            await progress.OnceAsync("ownership", name => ownership.WriteAsync(name, cancellationToken));
        }

        if (staged.Waves.Any(wave => wave.Stage == RestoreStage.Gates))
        {
            target.ForgetTypes();
        }

        var all = WaveResult.Sum("all", progress.Done);
        var text = $"{all.Written} written, {all.Kept} kept, {all.NotWritten.Count} not written";
        return StepOutcome.With(
            text,
            all with
            {
                Findings = [],
            },
            [.. FindingList.Shorten(all.Findings), .. Notes(load), .. replaced.Findings, .. stops.Stopped.Values]
        );
    }

    private static async Task<WaveResult> WriteAsync(
        string name,
        StagedWave wave,
        ObjectLoad load,
        StepContext context,
        CancellationToken cancellationToken
    )
    {
        // why: definitions were written, and awaited, in a step of their own
        var objects = wave.Objects.Where(item => item.Name.Type.Name != CustomTypes.Definitions).ToList();
        var result = await load.WriteAsync(name, objects, Report, cancellationToken);
        if (wave.Stage <= RestoreStage.Workloads)
        {
            Refusals.StopRollback(context.Plan, result.Findings);
        }

        return result;

        void Report(int done)
        {
            if (done % EachSoMany == 0 || done == objects.Count)
            {
                context.Report($"{wave.Stage}: {done} of {objects.Count}");
            }
        }
    }

    private static IEnumerable<Finding> Notes(ObjectLoad load) =>
        load.Merged == 0
            ? []
            :
            [
                new Finding(
                    Severity.Notice,
                    Codes.Objects.Merged,
                    "objects",
                    $"{load.Merged} were merged into the existing objects, because server-side apply rejected them"
                ),
            ];
}

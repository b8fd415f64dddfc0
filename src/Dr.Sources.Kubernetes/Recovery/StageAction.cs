using Dr.Findings;
using Dr.Modules.Restores;
using Dr.Recovery.Running;
using Dr.Runs;
using Dr.Sources.Kubernetes.Planning;

namespace Dr.Sources.Kubernetes.Recovery;

/// <summary>Fetches the objects, verifies their digests, applies the selection and records which already exist in the target.</summary>
internal sealed class StageAction(TargetCluster target, RestoreSource source) : IStepAction
{
    public string Name => ObjectsSteps.Stage;

    public string Phase => Phases.Prepare;

    public bool IsPreparation => true;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var folder = context.Folder;
        var decoded = await DecodedObjects.ReadAsync(source, target.Inventory, cancellationToken);
        var outside = RecordedObjects.OutsideEtcd(source, target.Inventory.Resolved);
        var tar =
            decoded is null || outside.Count > 0
                ? await RecordedObjects.TarAsync(source, folder, cancellationToken)
                : null;
        File.Delete(StagedObjects.ExistingIn(folder));
        var writer = new StagedObjectsWriter(target.Inventory)
        {
            Changes = new(target.Inventory, context.Plan.RequiredObjects.Selection, context.Plan.Claims)
            {
                Nodes = context.Plan.NodeNames,
            },
            Decoded = decoded,
            OutsideEtcd = outside,
        };
        await writer.WriteAsync(tar, folder, cancellationToken);
        File.Delete(RecordedObjects.TarIn(folder));

        using var staged = StagedObjects.Open(folder);
        using var client = await target.ConnectAsync(cancellationToken);
        var types = await target.TypesAsync(client, cancellationToken);
        var existing = await new ExistingObjects(client, types).NoteAsync(staged, folder, cancellationToken);
        var quotas = await new QuotaCheck(client).RunAsync(staged, cancellationToken);
        var facts = new StageFacts(staged.Objects.Count, writer.LeftOut, writer.Secrets)
        {
            NotSelected = writer.NotSelected,
        };
        var text =
            $"{facts.Objects} objects in {staged.Waves.Count} waves, {facts.LeftOut.Values.Sum()} left out, {existing} exist already";
        return StepOutcome.With(
            text,
            facts,
            [
                .. facts.Objects == 0 && !target.Inventory.WithSecrets ? new[] { Nothing() } : [],
                .. FindingList.Shorten(writer.Cautions),
                .. Finalizers(writer),
                .. quotas,
                .. Cycles(writer),
            ]
        );
    }

    private Finding Nothing() =>
        new(
            Severity.Warning,
            Codes.Objects.NothingSelected,
            string.Join(" or ", target.Inventory.Select.Concat(target.Inventory.Namespaces)),
            "no object of the point is restored",
            "`dr-restore ls POINT objects` lists what the point holds"
        );

    private static IEnumerable<Finding> Finalizers(StagedObjectsWriter writer) =>
        from finalizer in writer.Finalizers
        select new Finding(
            Severity.Notice,
            Codes.Objects.Finalizer,
            finalizer.Key,
            $"{finalizer.Value.Count} objects carry this finalizer, the first is {finalizer.Value.First}: deleting them hangs until a controller handles it",
            "make sure that its controller is restored before you delete any of them"
        );

    private static IEnumerable<Finding> Cycles(StagedObjectsWriter writer) =>
        writer.Cycles.Count == 0
            ? []
            :
            [
                new Finding(
                    Severity.Notice,
                    Codes.Objects.Circle,
                    $"{writer.Cycles[0]}",
                    $"{writer.Cycles.Count} objects form a dependency or ownership cycle: they are written together and linked afterwards"
                ),
            ];
}

using System.Text.Json;
using Dr.Errors;
using Dr.Infrastructure.KeyMaterial;
using Dr.Infrastructure.NodeAccess;
using Dr.Json;
using Dr.Modules.Restores;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Recovery.Running;
using Dr.Sources.Keys.Planning;

namespace Dr.Sources.Keys.Recovery;

/// <summary>Restores certificates, keys, units and manifests to the hosts that need them.</summary>
internal sealed class KeysRestore(RestoreSetup setup) : IRestorePart
{
    public string Name => RestoreParts.Keys;

    /// <summary>Also opens the bundles if the point is known, so that mismatches with the new machines can be fixed before the restore.</summary>
    public async Task<PreflightReport> PreflightAsync(
        Inventory inventory,
        RestoreSource? source,
        CancellationToken cancellationToken
    )
    {
        if (source is null)
        {
            return new PreflightReport([]);
        }

        var run = RunId.New(setup.Clock, setup.Random);
        var plan = Plan(RestorePlan.Begin(run, source.Origin, inventory, setup.Clock.GetUtcNow()), source);
        using var bundles = new OpenedBundles(Point(source), setup);
        return new PreflightReport(OpenedBundles.Findings(await bundles.FitAsync(plan, cancellationToken)));
    }

    public Task<RestorePlan> PlanAsync(RestorePlan plan, RestoreSource source, CancellationToken cancellationToken) =>
        Task.FromResult(Plan(plan, source));

    // The addresses of etcd in the key material depend on whether this run restores etcd.
    public IEnumerable<Decision> Decide(RestorePlan plan) => plan.Keys is null ? [] : [KeyAddresses.Decide(plan)];

    public IReadOnlyList<IStepAction> Actions(RestorePlan plan, RestoreSource source)
    {
        var bundles = new OpenedBundles(Point(source), setup);
        var place = new PlaceAction(HostSet.Of(plan.Inventory, setup.Clock), bundles);
        return [new OpenAction(bundles), new WithoutDeadWorkers(place)];
    }

    public IEnumerable<RestoreItem> Rows(RestorePlan plan, RestoreReport report) =>
        [
            new RestoreItem(Name, Name).Require(
                report.Keys?.Hosts == plan.Steps.Count(step => step.Action == KeysSteps.Place),
                "some hosts did not get their files"
            ),
        ];

    public RestoreReport Observe(RestoreReport report, RestorePlan plan, IReadOnlyList<JournalEntry> entries)
    {
        var placed = entries
            .Where(entry => entry.Step.StartsWith($"{KeysSteps.Place}@", StringComparison.Ordinal))
            .Select(entry => entry.Outcome?.Facts?.Deserialize<PlacedFiles>(DrJson.Line))
            .OfType<PlacedFiles>()
            .ToList();
        return report with
        {
            Keys = new KeysObservation(placed.Count, placed.Sum(host => host.Files), placed.Sum(host => host.Renewed)),
        };
    }

    private static RestorePlan Plan(RestorePlan plan, RestoreSource source)
    {
        var point = Point(source);
        var manifest = point.Point.Manifest;
        var facts = KeyFacts.Of(manifest) ?? throw new InvalidOperationException($"{plan.Origin} holds no keys");
        var members = manifest.Sources.ContainsKey(RestoreParts.Etcd) ? EtcdSourceFacts.Of(manifest).Members : [];
        var planned = KeysPlanner.Add(plan, facts, members);
        RefuseUnopenable(plan.Inventory.RequiredKeys, point);
        return planned;
    }

    // Check early: finding that the keys cannot be decrypted after the old cluster was stopped leaves no working cluster.
    private static void RefuseUnopenable(KeysInventory inventory, RestoreSource.FromPoint point)
    {
        var names = inventory.Bundles.Keys.Select(KeyFacts.Artifact).ToHashSet();
        if (
            point.Point.Manifest.Artifacts.FirstOrDefault(entry =>
                names.Contains(entry.Name) && !point.Reader.CanOpen(entry)
            ) is
            { } shut
        )
        {
            throw new KeyException(
                $"{shut.Name} of {point.Point.Id} is sealed to {string.Join(", ", shut.Recipients)}, and none of the identities matches",
                "add the identity for the keys under identities in dr.yaml, in addition to the point's identity"
            );
        }
    }

    private static RestoreSource.FromPoint Point(RestoreSource source) =>
        source as RestoreSource.FromPoint ?? throw new InvalidOperationException($"{source.Origin} holds no keys");
}

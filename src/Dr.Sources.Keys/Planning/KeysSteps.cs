using Dr.Modules.Topology;
using Dr.Recovery;

namespace Dr.Sources.Keys.Planning;

/// <summary>The steps that restore key material. Action names match the providers' names.</summary>
public static class KeysSteps
{
    public const string Open = "keys/open";
    public const string Place = "keys/place";

    internal static IReadOnlyList<RestoreStep> For(Inventory inventory, RunId run) =>
        [
            new RestoreStep(
                Open,
                "open the key material, adapt it to new addresses",
                [],
                "nothing to undo: it is kept in memory only"
            ).BeforeBarriers(PlanBarrier.Checked),
            .. inventory.RequiredKeys.Hosts.Select(host =>
                RestoreStep
                    .On(
                        host,
                        Place,
                        $"put {string.Join(", ", inventory.RequiredKeys.BundlesOn(host))} in place",
                        [Open],
                        $"on {host}, rename every *.before-{run} back"
                    )
                    .AfterBarriers(PlanBarrier.Claimed, PlanBarrier.ServicesStopped, PlanBarrier.Fenced)
                    .BeforeBarriers(PlanBarrier.FilesPlaced, PlanBarrier.Finished)
            ),
        ];
}

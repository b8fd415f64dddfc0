using Dr.Recovery;
using Dr.Sources.Kubernetes.Planning;
using Dr.Sources.Volumes.Planning;

namespace Dr.Application.Tests.Planning;

public sealed class LastBackupTests
{
    /// <summary>A volume cannot be read through a pod that is still starting.</summary>
    [Fact]
    public void A_restore_backs_up_its_files_after_the_wait_for_the_workloads()
    {
        var other = Plans.Of();
        var objects = ObjectsSteps.For(
            new ObjectsInventory { Wait = TimeSpan.FromMinutes(5) },
            new ObjectsRestorePlan(new ObjectsSourceFacts(1, []), new ObjectsTargetFacts("api", "v1.34.3"))
        );
        var volumes = new VolumesRestorePlan(false, [], [])
        {
            Writes = new Dictionary<string, VolumeWrite> { ["shop/data"] = new("shop/data", IsInPlace: false) },
        };
        var inventory = other.Inventory with { Volumes = new VolumesInventory() };
        var plan = RestorePlan.Begin(other.Run, other.Origin, inventory, Plans.Now).With([], objects);

        plan = PlanBarrier.Apply(StoringSteps.AddToRestore(plan with { Volumes = volumes }, volumes));

        Assert.Contains(ObjectsSteps.Wait, plan.Steps.Single(step => step.Id == StoringSteps.Backup).After);
    }
}

using Dr.Application.Configuration;
using Dr.Service.Scheduling;
using Dr.Service.Work;
using Dr.Testing.CommandLine;
using Quartz;

namespace Dr.Service.Tests.Scheduling;

public sealed class ClusterTimesTests
{
    [Fact]
    public void A_check_is_due_even_for_a_cluster_that_only_another_instance_knows()
    {
        using var fixture = new ProgramFixture("cluster-times");
        var configuration = DrConfiguration.Read(fixture.PathOf("dr.yaml"), _ => null);
        var now = fixture.Points.Clock.GetUtcNow();

        var check = ClusterTimes.WorkOf(new TriggerKey($"{JobKind.Check}", "new-one"), now, configuration);

        Assert.Equal(new JobItem(ClusterName.Parse("new-one"), JobKind.Check, now), check);
        // the other instance finds in the store that it has no point
        Assert.Null(ClusterTimes.WorkOf(new TriggerKey($"{JobKind.Backup}", "new-one"), now, configuration));
    }
}

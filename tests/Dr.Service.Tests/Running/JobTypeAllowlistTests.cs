using Dr.Application.Configuration;
using Dr.Service.Queues;
using Hangfire;
using Hangfire.Common;
using Hangfire.Storage;
using Microsoft.Extensions.DependencyInjection;

namespace Dr.Service.Tests.Running;

/// <summary>Instances are not the only writers of the shared database: its administrators write there too.</summary>
public sealed class JobTypeAllowlistTests
{
    [Fact]
    public void A_job_written_into_the_queue_can_call_only_our_own_method()
    {
        using var services = new ServiceCollection()
            .AddLogging()
            .AddQueues(new ServiceOptions(), null)
            .BuildServiceProvider();
        // why: Hangfire applies its settings when they are resolved
        _ = services.GetRequiredService<IGlobalConfiguration>();
        var foreign = InvocationData.SerializeJob(Job.FromExpression(() => File.Delete("signing.key")));
        var ours = InvocationData.SerializeJob(
            Job.FromExpression<WorkJob>(job =>
                job.DoAsync("Backup", "production", DateTimeOffset.UnixEpoch, CancellationToken.None)
            )
        );

        Assert.Throws<JobLoadException>(() => foreign.DeserializeJob());
        Assert.Equal(typeof(WorkJob), ours.DeserializeJob().Type);
    }
}

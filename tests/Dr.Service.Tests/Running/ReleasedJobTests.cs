using System.Text.Json;
using Dr.Application.Configuration;
using Dr.Service.Queues;
using Dr.Service.Scheduling;
using Dr.Service.Work;
using Dr.Testing.Compatibility;
using Hangfire;
using Hangfire.Storage;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.DependencyInjection;

namespace Dr.Service.Tests.Running;

/// <summary>Quartz and Hangfire store these names in their tables. If one changes, the jobs of an earlier release no longer load.</summary>
public sealed class ReleasedJobTests
{
    [Fact]
    public void The_job_type_in_the_released_Quartz_database_loads()
    {
        var file = new Uri(Path.Combine(Release.Site(Release.First), "state", "schedule.db"));
        using var database = new SqliteConnection($"Data Source={file.AbsoluteUri}?immutable=1;Pooling=false");
        database.Open();
        using var query = database.CreateCommand();
        query.CommandText = "SELECT JOB_CLASS_NAME FROM QRTZ_JOB_DETAILS";

        var stored = (string)query.ExecuteScalar()!;

        Assert.Equal("Dr.Service.Scheduling.FallsDueJob, dr-service", stored);
        Assert.Equal(typeof(FallsDueJob), Type.GetType(stored));
    }

    [Theory]
    [InlineData("DoAsync", "Backup")]
    [InlineData("DoPartAsync", "Volumes", "shop")]
    public void A_job_in_the_form_that_Hangfire_stores_loads(string method, string kind, params string[] part)
    {
        using var services = new ServiceCollection()
            .AddLogging()
            .AddQueues(new ServiceOptions(), null)
            .BuildServiceProvider();
        // why: resolving the configuration installs Dr's type resolver
        _ = services.GetRequiredService<IGlobalConfiguration>();
        string[] parameters =
        [
            "System.String",
            "System.String",
            "System.DateTimeOffset",
            .. part.Select(_ => "System.String"),
            "System.Threading.CancellationToken",
        ];
        string[] values = [kind, "production", "1970-01-01T00:00:00+00:00", .. part];
        const string CoreLibrary =
            "System.Private.CoreLib, Version=10.0.0.0, Culture=neutral, PublicKeyToken=7cec85d7bea7798e";
        var stored = new InvocationData(
            "Dr.Service.Queues.WorkJob, dr-service, Version=0.1.0.0, Culture=neutral, PublicKeyToken=null",
            method,
            $"[{string.Join(',', parameters.Select(name => $"\"{name}, {CoreLibrary}\""))}]",
            JsonSerializer.Serialize<string?[]>([.. values.Select(value => $"\"{value}\""), null]),
            "captures"
        );

        var job = stored.DeserializeJob();

        Assert.Equal((typeof(WorkJob), method), (job.Type, job.Method.Name));
        Assert.Equal<object>([kind, "production", DateTimeOffset.UnixEpoch, .. part], job.Args.SkipLast(1));
    }

    /// <summary>The kind is a trigger name in Quartz and a job argument in Hangfire.</summary>
    [Theory]
    [InlineData("Backup", "captures")]
    [InlineData("Check", "captures")]
    [InlineData("Volumes", "captures")]
    [InlineData("Verify", "points")]
    [InlineData("Prune", "points")]
    [InlineData("Prove", "proofs")]
    [InlineData("Drill", "rehearsals")]
    public void A_stored_job_kind_keeps_its_name_and_its_queue(string kind, string queue) =>
        Assert.Equal(queue, JobQueue.QueueOf(new JobItem(default, Enum.Parse<JobKind>(kind), default)));
}

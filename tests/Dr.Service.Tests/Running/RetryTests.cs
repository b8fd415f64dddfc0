using System.Globalization;
using Dr.Errors;
using Dr.Service.Queues;
using Dr.Service.Work;
using Hangfire;
using Hangfire.Common;
using Hangfire.InMemory;
using Hangfire.States;
using Hangfire.Storage;

namespace Dr.Service.Tests.Running;

/// <summary>The delay in minutes before a failed job is retried.</summary>
public sealed class RetryTests
{
    private const string Soon = "0.1 1 5 15 30 60";
    private const string Rarely = "10 30 60";

    [Theory]
    [InlineData(nameof(JobKind.Backup), Soon)]
    [InlineData(nameof(JobKind.Verify), Soon)]
    [InlineData(nameof(JobKind.Prove), Rarely)]
    [InlineData(nameof(JobKind.Drill), Rarely)]
    public void A_failed_job_is_retried_soon_and_a_proof_or_drill_rarely_until_attempts_run_out(
        string kind,
        string minutes
    ) => Assert.Equal($"{minutes} Deleted", After(kind, new IOException("no network")));

    [Theory]
    [InlineData(ErrorCode.KeyMissing)]
    [InlineData(ErrorCode.Usage)]
    [InlineData(ErrorCode.Cancelled)]
    public void A_failure_that_needs_user_action_is_not_retried(ErrorCode code) =>
        Assert.Equal("Deleted", After(nameof(JobKind.Backup), new DrException(code, "no key", "make one")));

    [Theory]
    [InlineData(ErrorCode.KeyMissing, "5 5 5 5 5 5 Deleted")]
    [InlineData(ErrorCode.Usage, "5 5 5 5 5 5 Deleted")]
    [InlineData(ErrorCode.Cancelled, "Deleted")]
    public void A_job_that_lacks_something_here_is_retried_for_another_instance(ErrorCode code, string expected) =>
        Assert.Equal(
            expected,
            After(nameof(JobKind.Backup), new DrException(code, "no key", "make one"), isShared: true)
        );

    [Fact]
    public void A_job_blocked_by_a_lease_is_retried_every_five_minutes_without_limit() =>
        Assert.Equal(
            "0.1 1 5 5 5 5 5 5 Scheduled",
            After(nameof(JobKind.Prove), new LeaseHeldException("held", "wait"))
        );

    [Fact]
    public void An_abandoned_job_is_kept_for_a_day_and_a_successful_one_for_minutes()
    {
        using var storage = QueueServices.InMemory();
        var client = new BackgroundJobClient(storage);

        Assert.InRange(KeptAfter(new DeletedState()), TimeSpan.FromHours(23), TimeSpan.FromHours(25));
        Assert.InRange(KeptAfter(new SucceededState(null, 0, 0)), TimeSpan.FromMinutes(14), TimeSpan.FromMinutes(16));

        TimeSpan KeptAfter(IState end)
        {
            var job = client.Create<WorkJob>(
                work => work.DoAsync(nameof(JobKind.Check), "production", default, CancellationToken.None),
                new EnqueuedState()
            );
            client.ChangeState(job, end);
            var seen = storage.GetMonitoringApi().JobDetails(job);
            return (seen.ExpireAt - seen.CreatedAt)!.Value;
        }
    }

    private static string After(string kind, Exception reason, bool isShared = false)
    {
        using var storage = new InMemoryStorage();
        using var connection = storage.GetConnection();
        JobStorage used = isShared ? new SharedStorage(storage) : storage;
        var client = new BackgroundJobClient(used);
        var job = client.Create<WorkJob>(
            work => work.DoAsync(kind, "production", default, CancellationToken.None),
            new EnqueuedState()
        );
        var seen = new List<string>();
        while (true)
        {
            client.ChangeState(job, new FailedState(reason));
            var state = connection.GetStateData(job);
            if (state.Name != ScheduledState.StateName || seen.Count == 8)
            {
                return string.Join(' ', [.. seen, state.Name]);
            }

            var wait = TimeOf(state.Data["EnqueueAt"]) - TimeOf(state.Data["ScheduledAt"]);
            seen.Add(Math.Round(wait.TotalMinutes, 1).ToString(CultureInfo.InvariantCulture));
        }

        static DateTime TimeOf(string text) => JobHelper.DeserializeDateTime(text);
    }

    /// <summary>Acts as a database shared by several instances, not as in-memory storage.</summary>
    private sealed class SharedStorage(JobStorage storage) : JobStorage
    {
        public override IMonitoringApi GetMonitoringApi() => storage.GetMonitoringApi();

        public override IStorageConnection GetConnection() => storage.GetConnection();
    }
}

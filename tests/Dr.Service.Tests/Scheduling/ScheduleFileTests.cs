using System.Data.Common;
using Dr.Service.Scheduling;
using Dr.Service.Tests.Alerts;
using Dr.Testing.Servers;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.Logging.Abstractions;
using Quartz;

namespace Dr.Service.Tests.Scheduling;

/// <summary>The check of the schedule file before it is used.</summary>
public sealed class ScheduleFileTests
{
    [Fact]
    public async Task A_file_whose_check_was_interrupted_is_not_set_aside()
    {
        using var folder = TestFolder.Create("schedule-file");
        using var alerts = new AlertFixture();
        var path = folder.File("schedule.db");
        var file = new ScheduleFile(path, Keep, alerts.Dispatcher, NullLogger<ScheduleFile>.Instance);

        await file.StartAsync(CancellationToken.None);

        Assert.False(File.Exists($"{path}.damaged"));

        void Keep(IPersistentStoreBuilder store)
        {
            store.ProvisionSchema();
            store.ConfigureStore(options => options.StoreJobDataAsStrings = true);
            store.UseSqlite(new EndingFactory(), $"Data Source={path}");
        }
    }

    [Fact]
    public async Task A_file_that_cannot_be_recreated_under_a_running_service_is_reported()
    {
        using var folder = TestFolder.Create("schedule-file");
        using var alerts = new AlertFixture();
        // why: root can write anywhere, but cannot create a database at the path of a folder
        var file = new ScheduleFile(folder.Path, _ => { }, alerts.Dispatcher, NullLogger<ScheduleFile>.Instance);

        await file.RepairAsync(new SchedulerException("it does not open"), CancellationToken.None);

        Assert.Equal("work.database-away", Assert.Single(alerts.Dispatcher.Troubles).Code);
    }

    [Fact]
    public async Task A_damaged_file_that_cannot_be_set_aside_counts_as_unwritable_and_does_not_block_the_start()
    {
        using var folder = TestFolder.Create("schedule-file");
        var path = folder.File("schedule.db");
        await File.WriteAllTextAsync(path, string.Concat(Enumerable.Repeat("no database at all\n", 500)));
        Assert.Null(ScheduleFile.WhyUnwritable(path));

        // as after a disk error
        await using var disk = await Mount.ReadOnlyAsync(folder.Path, CancellationToken.None);

        Assert.NotNull(ScheduleFile.WhyUnwritable(path));
    }

    private sealed class EndingFactory : DbProviderFactory
    {
        public override DbConnection CreateConnection() => new EndingConnection();
    }

    /// <summary>Simulates a service shutdown at that moment.</summary>
    private sealed class EndingConnection : SqliteConnection
    {
        public override void Open() => throw new OperationCanceledException();
    }
}

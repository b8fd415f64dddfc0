using Dr.Application.Configuration;
using Dr.Errors;
using Dr.Infrastructure.CommandLine;
using Dr.Service.Alerts;
using Dr.Service.Hosting;
using Dr.Service.Queues;
using Dr.Service.Scheduling;
using Dr.Service.Watching;
using Dr.Service.Work;
using Dr.Testing;
using Dr.Testing.CommandLine;
using Dr.Testing.Servers;
using Dr.Testing.Stores;

namespace Dr.Service.Tests.Running;

/// <summary>How failures of the shared database affect the nightly jobs.</summary>
[Slow]
public sealed class SharedDatabaseTests : IDisposable
{
    private const string DiskFull = "No space left on device";
    private const string Checked =
        "select count(*) from dr_queue.job where statename = 'Succeeded' and arguments::text like '%Check%'";
    private const string Left =
        "select count(*) from dr_queue.job where statename in ('Enqueued', 'Scheduled', 'Processing') and arguments::text like '%Backup%'";
    private const string Scheduling = "select count(*) from qrtz_scheduler_state";
    private const string Queues = "select count(*) from pg_namespace where nspname = 'dr_queue'";

    // scheduler versions often add a column, and this is such a column
    private const string Aged = "alter table qrtz_triggers drop column retry_policy";
    private const string Arranged = "select trigger_name from qrtz_triggers where coalesce(retry_policy, '') = ''";
    private readonly NightFixture _fixture = new();

    [Fact]
    public async Task A_database_outage_restart_or_restore_from_yesterday_neither_skips_nor_repeats_a_night()
    {
        await using var database = await PostgresServer.StartAsync();
        _fixture.Programs.WriteSecret("database", database.ConnectionString);
        _fixture.Programs.Reconfigure("127.0.0.1:0'", "127.0.0.1:0', database: database, takeOver: 5s");
        var (script, gate) = (new FaultScript(), new TaskCompletionSource());
        script.On(StoreVerb.Put, about: "snapshot.db").HoldUntil(gate.Task);
        var store = new FaultyObjectStore(_fixture.Points.Store, script);
        var backup = new ScriptedWork(
            JobKind.Backup,
            (_, token) => _fixture.BackupAsync(TimeProvider.System, token, store)
        );
        var check = new ScriptedWork(JobKind.Check, (_, _) => Task.CompletedTask);
        await using var service = await RunningService.StartAsync(_fixture.Programs, backup, check);
        var cluster = service.Get<DrConfiguration>().Clusters[0];
        await service.UntilAsync("the backup is at work", _ => service.Get<JobTracker>().Running.Count > 0);

        await database.SaveAsync();
        gate.SetResult();
        await service.UntilAsync("the backup is done", _ => CountOf(JobKind.Backup) == 1);
        await CheckAsync();

        await database.GoBackAsync();
        await CheckAsync();
        await AwaitBackupsAsync(database);
        Assert.Equal(1, CountOf(JobKind.Backup));
        var point = Assert.Single(await _fixture.ListAsync());

        await database.EndAsync();
        await _fixture.Points.Store.DeleteAsync(_fixture.Points.Layout.Manifest(point), CancellationToken.None);
        await service.Get<ProtectionTracker>().RefreshAsync(cluster, CancellationToken.None);
        await service.UntilAsync("a backup takes place without it", _ => CountOf(JobKind.Backup) == 2);
        await database.BeginAsync();
        await AwaitBackupsAsync(database);
        Assert.Equal(2, CountOf(JobKind.Backup));

        int CountOf(JobKind kind) => service.Ended.Count(outcome => outcome.Item.Kind == kind);

        // why: the first request may still get a stale connection, and then runs without the database
        Task CheckAsync() =>
            Waiting.UntilAsync(
                "what somebody wants is done through the database",
                Waiting.WaitTimeout,
                async token =>
                {
                    service.Get<JobQueue>().RunNow(cluster.Name, JobKind.Check);
                    return await database.AskAsync(Checked, token) != "0";
                },
                CancellationToken.None
            );
    }

    [Fact]
    public async Task A_full_database_is_reported_and_neither_skips_nor_repeats_a_night()
    {
        await using var database = await PostgresServer.StartAsync(disk: "150m");
        _fixture.Programs.WriteSecret("database", database.ConnectionString);
        _fixture.Programs.Reconfigure("127.0.0.1:0'", "127.0.0.1:0', database: database, takeOver: 5s");
        _fixture.Programs.Reconfigure("check: never", "check: '* * * * * ?'");
        var (started, gate) = (new TaskCompletionSource(), new TaskCompletionSource());
        var backup = new ScriptedWork(
            JobKind.Backup,
            async (_, token) =>
            {
                started.TrySetResult();
                await gate.Task.WaitAsync(token);
                await _fixture.BackupAsync(TimeProvider.System, token);
            }
        );
        var check = new ScriptedWork(JobKind.Check, (_, _) => Task.CompletedTask);
        await using var service = await RunningService.StartAsync(_fixture.Programs, backup, check);
        await started.Task.WaitAsync(Waiting.WaitTimeout);

        database.Fill();
        gate.SetResult();
        await service.UntilAsync("the backup is done", _ => CountOf(JobKind.Backup) == 1);
        await Waiting.UntilAsync(
            "the queue stands still",
            Waiting.WaitTimeout,
            async token => (await database.LogAsync(token)).Contains(DiskFull, StringComparison.Ordinal),
            CancellationToken.None
        );
        // why: one turn detects it, and the next one reports it
        await service.Get<AlertDispatcher>().TurnAsync(CancellationToken.None);
        await service.Get<AlertDispatcher>().TurnAsync(CancellationToken.None);
        Assert.Contains(DiskFull, await service.ReadPageAsync(), StringComparison.Ordinal);
        var configuration = service.Get<DrConfiguration>();
        // the check that SIGHUP runs before it stops anything
        await Assert.ThrowsAsync<DrException>(() =>
            SharedDatabase.RefuseAwayAsync(configuration, service.Get<ProgramEnvironment>(), CancellationToken.None)
        );

        var point = Assert.Single(await _fixture.ListAsync());
        await _fixture.Points.Store.DeleteAsync(_fixture.Points.Layout.Manifest(point), CancellationToken.None);
        await service.Get<ProtectionTracker>().RefreshAsync(configuration.Clusters[0], CancellationToken.None);
        await service.UntilAsync("a backup takes place without it", _ => CountOf(JobKind.Backup) == 2);

        database.ReleaseSpace();
        var before = CountOf(JobKind.Check);
        await service.UntilAsync("the schedule goes on", _ => CountOf(JobKind.Check) > before + 3);
        await AwaitBackupsAsync(database);
        Assert.Equal(2, CountOf(JobKind.Backup));
        Assert.Single(await _fixture.ListAsync());

        int CountOf(JobKind kind) => service.Ended.Count(outcome => outcome.Item.Kind == kind);
    }

    [Fact]
    public async Task One_of_two_instances_runs_each_due_job_and_the_survivor_continues_after_the_database_is_emptied()
    {
        await using var database = await PostgresServer.StartAsync();
        _fixture.Programs.WriteSecret("database", database.ConnectionString);
        _fixture.Programs.Reconfigure("127.0.0.1:0'", "127.0.0.1:0', database: database, takeOver: 30s");
        _fixture.Programs.Reconfigure("check: never", "check: '* * * * * ?'");
        var check = new ScriptedWork(JobKind.Check, (_, _) => Task.CompletedTask);
        await using var one = await RunningService.StartAsync(_fixture.Programs, check);
        await using (var other = await RunningService.StartAsync(_fixture.Programs, check))
        {
            await Waiting.UntilAsync(
                "both keep the schedule",
                Waiting.WaitTimeout,
                async token => await database.AskAsync(Scheduling, token) == "2",
                CancellationToken.None
            );
            var before = Times().Count;
            await other.UntilAsync("five more times have come", _ => Times().Count >= before + 5);

            Assert.Distinct(Times());

            List<DateTimeOffset> Times() => [.. one.Ended.Concat(other.Ended).Select(outcome => outcome.Item.DueAt)];
        }

        var alone = one.Ended.Count;
        await one.UntilAsync("the schedule goes on", _ => one.Ended.Count > alone + 1);

        // why paused: a scheduler that cannot record a due job retries after 15 seconds
        var cluster = one.Get<DrConfiguration>().Clusters[0].Name;
        await one.Get<IJobSchedule>().PauseAsync(cluster, "somebody", CancellationToken.None);
        await database.AskAsync(
            "alter schema public rename to aside; alter schema dr_queue rename to queue_aside; create schema public"
        );
        // the first check finds no tables and creates them, the second one fills them
        await one.Get<Timetable>().InspectAsync(CancellationToken.None);
        await one.Get<Timetable>().InspectAsync(CancellationToken.None);

        Assert.Equal("1", await database.AskAsync(Queues));
        Assert.Contains(one.Get<AlertDispatcher>().Troubles, trouble => trouble.Code == "work.pauses-lost");
        var emptied = one.Ended.Count;
        await one.UntilAsync("checks fall due again", _ => one.Ended.Count > emptied);
    }

    [Fact]
    public async Task Tables_of_an_older_release_are_recreated_by_two_instances_starting_together_and_pauses_are_kept()
    {
        await using var database = await PostgresServer.StartAsync();
        _fixture.Programs.WriteSecret("database", database.ConnectionString);
        _fixture.Programs.Reconfigure("127.0.0.1:0'", "127.0.0.1:0', database: database");
        var cluster = _fixture.Points.Layout.Cluster;
        await using (var before = await RunningService.StartAsync(_fixture.Programs))
        {
            await before.Get<IJobSchedule>().PauseAsync(cluster, "somebody", CancellationToken.None);
        }

        await database.AskAsync(Aged);
        await using var one = ServiceProcess.Start("dr-service.dll", _fixture.Programs.Folder, "run");
        await using var other = ServiceProcess.Start("dr-service.dll", _fixture.Programs.Folder, "run");
        ServiceProcess[] both = [one, other];
        await Waiting.UntilAsync(
            "both are up",
            Waiting.WaitTimeout,
            _ =>
            {
                Array.ForEach(both, service => service.MustRun());
                return Task.FromResult(Array.TrueForAll(both, service => service.HasLogged("listens on")));
            },
            CancellationToken.None
        );

        Assert.All(both, service => Assert.False(service.HasLogged("the schedule is kept in memory")));
        Assert.Equal("Backup", await database.AskAsync(Arranged));
        Assert.Equal(
            $"{cluster}: somebody",
            await database.AskAsync("select trigger_group || ': ' || paused_by from qrtz_paused_trigger_grps")
        );
    }

    [Fact]
    public async Task Old_tables_restored_under_a_running_service_are_recreated()
    {
        await using var database = await PostgresServer.StartAsync();
        _fixture.Programs.WriteSecret("database", database.ConnectionString);
        _fixture.Programs.Reconfigure("127.0.0.1:0'", "127.0.0.1:0', database: database");
        await using var service = await RunningService.StartAsync(_fixture.Programs, _fixture.Works[0]);
        await database.AskAsync(Aged);

        // the first check finds old tables and creates new ones, the second one fills them
        await service.Get<Timetable>().InspectAsync(CancellationToken.None);
        await service.Get<Timetable>().InspectAsync(CancellationToken.None);
        Assert.Equal("Backup", await database.AskAsync(Arranged));
    }

    [Fact]
    public async Task Old_tables_in_which_another_program_keeps_its_schedule_are_left_alone()
    {
        await using var database = await PostgresServer.StartAsync();
        _fixture.Programs.WriteSecret("database", database.ConnectionString);
        _fixture.Programs.Reconfigure("127.0.0.1:0'", "127.0.0.1:0', database: database");
        Assert.Null(await PrepareAsync());
        await database.AskAsync(Aged);
        await database.AskAsync(
            "insert into qrtz_job_details values ('theirs', 'one', 'all', null, 'Work', true, false, false, false, null)"
        );

        Assert.Contains("another program", await PrepareAsync(), StringComparison.Ordinal);

        Assert.Equal("theirs", await database.AskAsync("select sched_name from qrtz_job_details"));
    }

    [Fact]
    public async Task A_read_only_database_is_detected_before_SIGHUP_stops_anything_and_does_not_block_a_start()
    {
        await using var database = await PostgresServer.StartAsync();
        _fixture.Programs.Reconfigure("127.0.0.1:0'", "127.0.0.1:0', database: database");
        await MissesNoRightAsync(database);
        await database.AskAsync("create table dr_alerts (memory text not null)");
        await database.AskAsync("alter role postgres set default_transaction_read_only = on");
        _fixture.Programs.WriteSecret("database", database.ConnectionString);
        var configuration = DrConfiguration.Read(_fixture.Programs.PathOf("dr.yaml"), _ => null);

        var refusal = await Assert.ThrowsAsync<DrException>(() =>
            _fixture.Programs.RunAsync(
                async (_, environment) =>
                {
                    await SharedDatabase.RefuseAwayAsync(configuration, environment, CancellationToken.None);
                    return 0;
                }
            )
        );

        Assert.Contains("read-only", refusal.Message, StringComparison.Ordinal);
        var check = await _fixture.Programs.RunAsync(ServiceProgram.RunAsync, "check");
        Assert.Matches(@"work\.database-away .*read-only", check.Out);

        await database.AskAsync("begin read write; alter role postgres reset default_transaction_read_only; commit");
        await database.EndAsync();
        await using var service = ServiceProcess.Start("dr-service.dll", _fixture.Programs.Folder, "run");
        await Waiting.UntilAsync(
            "the night is begun without it",
            Waiting.WaitTimeout,
            _ => Task.FromResult(service.HasLogged("backup of production failed")),
            CancellationToken.None
        );
        await database.BeginAsync();
        await Waiting.UntilAsync(
            "the service shares its work again",
            Waiting.WaitTimeout,
            async token => await database.AskAsync(Queues, token) == "1",
            CancellationToken.None
        );
    }

    [Fact]
    public async Task An_unresolvable_database_host_is_treated_as_an_outage()
    {
        // the name is too long to be valid, so no DNS query is needed
        var anonymous = new string('n', 64);
        _fixture.Programs.Reconfigure("127.0.0.1:0'", "127.0.0.1:0', database: database");

        Assert.Contains(anonymous, await WhyAwayAsync($"Host={anonymous};Username=dr"), StringComparison.Ordinal);
    }

    public void Dispose() => _fixture.Dispose();

    /// <summary>An account with too few rights counts as unusable: the service would not even start with it.</summary>
    private async Task MissesNoRightAsync(PostgresServer database)
    {
        var guest = $"Host={database.Address};Username=guest;Database=postgres";
        await database.AskAsync("create role guest login; grant create on schema public to guest");
        Assert.Contains("create schemas", await WhyAwayAsync(guest), StringComparison.Ordinal);

        // as after a restore by another user
        await database.AskAsync("grant create on database postgres to guest; create table qrtz_locks (name text)");
        Assert.Contains("write qrtz_locks", await WhyAwayAsync(guest), StringComparison.Ordinal);

        await database.AskAsync("drop table qrtz_locks");
        Assert.Null(await WhyAwayAsync(guest));
    }

    /// <summary>Like a service at startup.</summary>
    private Task<string?> PrepareAsync() =>
        SharedDatabase.PrepareAsync(
            DrConfiguration.Read(_fixture.Programs.PathOf("dr.yaml"), _ => null),
            Unattended.At(_fixture.Programs.Folder, TimeProvider.System),
            CancellationToken.None
        );

    private Task<string?> WhyAwayAsync(string connection)
    {
        _fixture.Programs.WriteSecret("database", connection);
        return SharedDatabase.WhyAwayAsync(
            DrConfiguration.Read(_fixture.Programs.PathOf("dr.yaml"), _ => null),
            Unattended.At(_fixture.Programs.Folder, TimeProvider.System),
            CancellationToken.None
        );
    }

    private static Task AwaitBackupsAsync(PostgresServer database) =>
        Waiting.UntilAsync(
            "no backup is left to do",
            Waiting.WaitTimeout,
            async token => await database.AskAsync(Left, token) == "0",
            CancellationToken.None
        );
}

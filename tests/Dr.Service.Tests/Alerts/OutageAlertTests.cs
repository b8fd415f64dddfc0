using Dr.Catalogs;
using Dr.Errors;
using Dr.Protection;
using Dr.Service.Alerts;
using Dr.Service.Work;
using Dr.Testing.Servers;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Dr.Service.Tests.Alerts;

/// <summary>Alerts during and after an outage of the store or the shared database.</summary>
public sealed class OutageAlertTests : IDisposable
{
    private readonly AlertLab _lab = new();

    [Fact]
    public async Task A_store_outage_of_three_nights_alerts_once_until_all_jobs_have_caught_up()
    {
        await _lab.GoodNightAsync();
        await _lab.PassAsync(AlertLab.Hour);
        for (var night = 0; night < 3; night++)
        {
            await _lab.PassWithoutStoreAsync(AlertLab.Day);
            _lab.End(WorkKind.Backup, ErrorCode.Failed);
            _lab.End(WorkKind.Prove, ErrorCode.Failed);
        }

        Assert.Equal(["+store.unreadable"], _lab.Pager.Received);
        Assert.Contains("production", _lab.Pager.Notices[0].Alert.Message, StringComparison.Ordinal);

        await _lab.PassAsync(3 * AlertLab.Hour);
        await _lab.GoodNightAsync();
        await _lab.PassAsync(12 * AlertLab.Hour);

        Assert.Equal(["+store.unreadable", "-store.unreadable"], _lab.Pager.Received);
        Assert.Equal(_lab.Pager.Received, _lab.Chat.Received);
    }

    [Fact]
    public async Task A_job_that_does_not_catch_up_after_an_outage_alerts_the_same_day()
    {
        await _lab.GoodNightAsync();
        await _lab.PassWithoutStoreAsync(2 * AlertLab.Day);
        await _lab.PassAsync(8 * AlertLab.Hour);

        Assert.Equal(["+store.unreadable", "-store.unreadable", "+protection.rpo-missed"], _lab.Pager.Received);
    }

    [Fact]
    public async Task Repeated_short_outages_do_not_hide_that_a_cluster_is_late()
    {
        await _lab.GoodNightAsync();
        await _lab.PassAsync(30 * AlertLab.Hour);
        for (var outage = 0; outage < 4; outage++)
        {
            await _lab.PassWithoutStoreAsync(TimeSpan.FromMinutes(10));
            await _lab.PassAsync(3 * AlertLab.Hour);
        }

        Assert.Equal(["+protection.rpo-missed"], _lab.Pager.Received);
    }

    [Fact]
    public async Task A_failure_between_two_outages_is_not_resolved_by_the_second_outage()
    {
        await _lab.GoodNightAsync();
        await _lab.PassWithoutStoreAsync(AlertLab.Hour);
        await _lab.PassAsync(AlertLab.Hour);
        _lab.End(WorkKind.Backup, ErrorCode.Failed);
        await _lab.PassAsync(AlertLab.Hour);
        await _lab.PassWithoutStoreAsync(AlertLab.Hour);
        await _lab.PassAsync(AlertLab.Hour);

        Assert.Equal(
            ["+store.unreadable", "-store.unreadable", "+work.backup-failed", "+store.unreadable", "-store.unreadable"],
            _lab.Pager.Received
        );
    }

    [Fact]
    public async Task A_store_that_one_instance_cannot_read_alerts_even_if_another_instance_can_read_it()
    {
        var (clock, ledger) = (new FakeTimeProvider(), new SharedLedger());
        var deliveries = new AlertSender([], null, new AlertTracker(AlertLab.Hour), clock, NullLogger.Instance);
        var names = new AlertSources(new HashSet<string> { "production" }, new HashSet<string>());
        using var dispatcher = new AlertDispatcher(ledger, deliveries, names, clock);
        var cluster = ClusterName.Parse("production");
        var seen = ClusterProtection.Of(
            cluster,
            new CatalogListing([], [], []),
            [],
            Objective.Default,
            clock.GetUtcNow()
        );

        dispatcher.Unknown(cluster, new IOException("no route to the store"));
        await dispatcher.TurnAsync(CancellationToken.None);
        // the other instance's turn
        ledger.Memory = AlertTracker.Update(ledger.Memory.With(seen), clock.GetUtcNow());
        Assert.Contains("/store.unreadable", ledger.Memory.Open.Keys);

        dispatcher.Seen(seen);
        await dispatcher.TurnAsync(CancellationToken.None);
        Assert.DoesNotContain("/store.unreadable", ledger.Memory.Open.Keys);
    }

    [Fact]
    public async Task A_failure_during_a_shared_database_outage_stays_open_after_the_outage()
    {
        await using var database = await PostgresServer.StartAsync(disk: "150m");
        using var lab = new AlertLab(database.ConnectionString);
        await lab.GoodNightAsync();
        await lab.PassAsync(TimeSpan.FromMinutes(5));

        database.Fill();
        lab.End(WorkKind.Backup, ErrorCode.Failed);
        await lab.PassAsync(AlertLab.Hour);
        database.ReleaseSpace();
        await lab.PassAsync(2 * AlertLab.Hour);

        Assert.Equal(["+work.backup-failed", "+work.database-away", "-work.database-away"], lab.Chat.Received);
    }

    [Fact]
    public async Task A_shared_database_with_an_unresolvable_host_name_is_reported()
    {
        // the name is too long to be valid, so no DNS query is needed
        using var lab = new AlertLab($"Host={new string('n', 64)};Username=dr");
        await lab.GoodNightAsync();

        await lab.PassAsync(AlertLab.Hour);

        Assert.Equal(["+work.database-away"], lab.Chat.Received);
    }

    [Fact]
    public async Task Only_one_instance_sends_alerts_and_another_takes_over_when_it_dies()
    {
        await using var database = await PostgresServer.StartAsync();
        using var lab = new AlertLab(database.ConnectionString);
        lab.AddInstance();
        await lab.GoodNightAsync();
        lab.End(WorkKind.Backup, ErrorCode.Failed);
        await lab.PassAsync(TimeSpan.FromMinutes(10));
        Assert.Empty(lab.Chat.Received);

        lab.KillFirst();
        lab.AddInstance();
        await lab.PassAsync(AlertLab.Hour);
        Assert.Equal(["+work.backup-failed"], lab.Chat.Received);

        lab.KillFirst();
        lab.End(WorkKind.Backup);
        await lab.PassAsync(AlertLab.Hour);
        Assert.Equal(["+work.backup-failed", "-work.backup-failed"], lab.Chat.Received);

        await lab.PassWithoutStoreAsync(AlertLab.Hour);
        await lab.PassAsync(AlertLab.Hour);
        Assert.Equal(["+store.unreadable", "-store.unreadable"], lab.Chat.Received.Skip(2));

        await database.DisposeAsync();
        lab.End(WorkKind.Check, ErrorCode.Failed);
        await lab.PassAsync(AlertLab.Hour);
        Assert.Equal(["+work.check-failed", "+work.database-away"], lab.Chat.Received.Skip(4));
    }

    public void Dispose() => _lab.Dispose();

    private sealed class SharedLedger : IAlertStateStore
    {
        public AlertState Memory { get; set; } = new();

        public Alert? Problem => null;

        public async Task<AlertState?> ChangeAsync(
            Func<AlertState, Task<AlertState>> change,
            CancellationToken cancellationToken
        ) => Memory = await change(Memory);
    }
}

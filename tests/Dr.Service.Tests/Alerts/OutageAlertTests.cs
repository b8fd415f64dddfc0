using Dr.Catalogs;
using Dr.Errors;
using Dr.Protection;
using Dr.Service.Alerts;
using Dr.Service.Work;
using Dr.Testing;
using Dr.Testing.Servers;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Dr.Service.Tests.Alerts;

/// <summary>Alerts during and after an outage of the store or the shared database.</summary>
public sealed class OutageAlertTests : IDisposable
{
    private readonly AlertFixture _fixture = new();

    [Fact]
    public async Task A_store_outage_of_three_nights_alerts_once_until_all_jobs_have_caught_up()
    {
        await _fixture.GoodNightAsync();
        await _fixture.PassAsync(AlertFixture.Hour);
        for (var night = 0; night < 3; night++)
        {
            await _fixture.PassWithoutStoreAsync(AlertFixture.Day);
            _fixture.End(JobKind.Backup, ErrorCode.Failed);
            _fixture.End(JobKind.Prove, ErrorCode.Failed);
        }

        Assert.Equal(["+store.unreadable"], _fixture.Pager.Received);
        Assert.Contains("production", _fixture.Pager.Notices[0].Alert.Message, StringComparison.Ordinal);

        await _fixture.PassAsync(3 * AlertFixture.Hour);
        await _fixture.GoodNightAsync();
        await _fixture.PassAsync(12 * AlertFixture.Hour);

        Assert.Equal(["+store.unreadable", "-store.unreadable"], _fixture.Pager.Received);
        Assert.Equal(_fixture.Pager.Received, _fixture.Chat.Received);
    }

    [Fact]
    public async Task A_job_that_does_not_catch_up_after_an_outage_alerts_the_same_day()
    {
        await _fixture.GoodNightAsync();
        await _fixture.PassWithoutStoreAsync(2 * AlertFixture.Day);
        await _fixture.PassAsync(8 * AlertFixture.Hour);

        Assert.Equal(["+store.unreadable", "-store.unreadable", "+protection.rpo-missed"], _fixture.Pager.Received);
    }

    [Fact]
    public async Task Repeated_short_outages_do_not_hide_that_a_cluster_is_late()
    {
        await _fixture.GoodNightAsync();
        await _fixture.PassAsync(30 * AlertFixture.Hour);
        for (var outage = 0; outage < 4; outage++)
        {
            await _fixture.PassWithoutStoreAsync(TimeSpan.FromMinutes(10));
            await _fixture.PassAsync(3 * AlertFixture.Hour);
        }

        Assert.Equal(["+protection.rpo-missed"], _fixture.Pager.Received);
    }

    [Fact]
    public async Task A_failure_between_two_outages_is_not_resolved_by_the_second_outage()
    {
        await _fixture.GoodNightAsync();
        await _fixture.PassWithoutStoreAsync(AlertFixture.Hour);
        await _fixture.PassAsync(AlertFixture.Hour);
        _fixture.End(JobKind.Backup, ErrorCode.Failed);
        await _fixture.PassAsync(AlertFixture.Hour);
        await _fixture.PassWithoutStoreAsync(AlertFixture.Hour);
        await _fixture.PassAsync(AlertFixture.Hour);

        Assert.Equal(
            ["+store.unreadable", "-store.unreadable", "+work.backup-failed", "+store.unreadable", "-store.unreadable"],
            _fixture.Pager.Received
        );
    }

    [Fact]
    public async Task A_store_that_one_instance_cannot_read_alerts_even_if_another_instance_can_read_it()
    {
        var (clock, ledger) = (new FakeTimeProvider(), new SharedLedger());
        var deliveries = new AlertSender([], null, new AlertTracker(AlertFixture.Hour), clock, NullLogger.Instance);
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

    [Fact, Slow]
    public async Task A_failure_during_a_shared_database_outage_stays_open_after_the_outage()
    {
        await using var database = await PostgresServer.StartAsync(disk: "150m");
        using var fixture = new AlertFixture(database.ConnectionString);
        await fixture.GoodNightAsync();
        await fixture.PassAsync(TimeSpan.FromMinutes(5));

        database.Fill();
        fixture.End(JobKind.Backup, ErrorCode.Failed);
        await fixture.PassAsync(AlertFixture.Hour);
        database.ReleaseSpace();
        await fixture.PassAsync(2 * AlertFixture.Hour);

        Assert.Equal(["+work.backup-failed", "+work.database-away", "-work.database-away"], fixture.Chat.Received);
    }

    [Fact]
    public async Task A_shared_database_with_an_unresolvable_host_name_is_reported()
    {
        // the name is too long to be valid, so no DNS query is needed
        using var fixture = new AlertFixture($"Host={new string('n', 64)};Username=dr");
        await fixture.GoodNightAsync();

        await fixture.PassAsync(AlertFixture.Hour);

        Assert.Equal(["+work.database-away"], fixture.Chat.Received);
    }

    [Fact, Slow]
    public async Task Only_one_instance_sends_alerts_and_another_takes_over_when_it_dies()
    {
        await using var database = await PostgresServer.StartAsync();
        using var fixture = new AlertFixture(database.ConnectionString);
        fixture.AddInstance();
        await fixture.GoodNightAsync();
        fixture.End(JobKind.Backup, ErrorCode.Failed);
        await fixture.PassAsync(TimeSpan.FromMinutes(10));
        Assert.Empty(fixture.Chat.Received);

        fixture.KillFirst();
        fixture.AddInstance();
        await fixture.PassAsync(AlertFixture.Hour);
        Assert.Equal(["+work.backup-failed"], fixture.Chat.Received);

        fixture.KillFirst();
        fixture.End(JobKind.Backup);
        await fixture.PassAsync(AlertFixture.Hour);
        Assert.Equal(["+work.backup-failed", "-work.backup-failed"], fixture.Chat.Received);

        await fixture.PassWithoutStoreAsync(AlertFixture.Hour);
        await fixture.PassAsync(AlertFixture.Hour);
        Assert.Equal(["+store.unreadable", "-store.unreadable"], fixture.Chat.Received.Skip(2));

        await database.DisposeAsync();
        fixture.End(JobKind.Check, ErrorCode.Failed);
        await fixture.PassAsync(AlertFixture.Hour);
        Assert.Equal(["+work.check-failed", "+work.database-away"], fixture.Chat.Received.Skip(4));
    }

    public void Dispose() => _fixture.Dispose();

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

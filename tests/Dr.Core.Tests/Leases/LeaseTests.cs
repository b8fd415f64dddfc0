using Dr.Errors;
using Dr.Leases;
using Dr.Stores;
using Dr.Testing.Servers;
using Dr.Testing.Stores;
using Microsoft.Extensions.Time.Testing;

namespace Dr.Core.Tests.Leases;

public sealed class LeaseTests
{
    private readonly InMemoryObjectStore _store = new();
    private readonly FakeTimeProvider _clock = new(new DateTimeOffset(2026, 11, 22, 2, 0, 0, TimeSpan.Zero));
    private readonly Holders _holders = new();

    [Fact]
    public async Task A_held_lease_refuses_a_second_run_and_names_the_first()
    {
        await using var lease = await AcquireAsync("backup A");

        var refused = await Assert.ThrowsAsync<LeaseHeldException>(() => AcquireAsync("backup B"));

        Assert.Equal(ErrorCode.LeaseHeld, refused.Code);
        Assert.Contains("backup A", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_released_lease_can_be_taken_at_once_and_leaves_one_document()
    {
        await (await AcquireAsync("A")).DisposeAsync();
        await (await AcquireAsync("B")).DisposeAsync();

        Assert.Equal(1, await _store.ListAsync("", CancellationToken.None).CountAsync());
    }

    [Theory]
    [InlineData("production/leases/notes.txt")]
    [InlineData("production/leases/7.json")]
    [InlineData("production/leases/999999999999.json")]
    public async Task A_foreign_object_among_the_leases_blocks_no_run(string key)
    {
        await _store.PutAsync(key, [1], CancellationToken.None);
        await (await AcquireAsync("the night before")).DisposeAsync();

        await using var lease = await AcquireAsync("backup A");

        await Assert.ThrowsAsync<LeaseHeldException>(() => AcquireAsync("backup B"));
    }

    [Fact]
    public async Task An_object_that_blocks_the_next_lease_is_named()
    {
        await _store.PutAsync("production/leases/500000000000.json", [1], CancellationToken.None);
        await using var lease = await AcquireAsync("backup A");

        var refused = await Assert.ThrowsAsync<LeaseHeldException>(() => AcquireAsync("backup B"));

        Assert.Contains("500000000000.json is in the way", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_lease_of_a_dead_process_of_this_machine_is_taken_at_once()
    {
        _ = await AcquireAsync("killed");
        _holders.Dead = true;

        await using var lease = await AcquireAsync("next");
    }

    [Fact]
    public async Task A_lease_that_is_not_renewed_expires()
    {
        await KilledAsync();
        _clock.Advance(TimeSpan.FromMinutes(4));
        await Assert.ThrowsAsync<LeaseHeldException>(() => AcquireAsync("too early"));
        _clock.Advance(TimeSpan.FromMinutes(2));

        await using var lease = await AcquireAsync("next");
    }

    [Theory]
    [InlineData(StoreErrorKind.NotFound)]
    [InlineData(StoreErrorKind.Unavailable)]
    public async Task A_lease_that_the_store_has_lost_expires_like_any_other(StoreErrorKind message)
    {
        var (store, script) = (new InMemoryObjectStore(_clock), new FaultScript());
        await store.PutAsync("production/leases/000000000007.json", [1], CancellationToken.None);
        script.On(StoreVerb.Open, nth: 1).Fail(message);
        script.On(StoreVerb.Open, nth: 2).Fail(message);
        var leases = new StoreLeases(new FaultyObjectStore(store, script), Layout, _holders, _clock);

        await Assert.ThrowsAsync<LeaseHeldException>(() => leases.AcquireAsync("too early", CancellationToken.None));
        _clock.Advance(TimeSpan.FromMinutes(5));

        await using var lease = await leases.AcquireAsync("next", CancellationToken.None);
        script.AssertAllExercised();
    }

    [Fact]
    public async Task A_cancelled_run_that_hangs_keeps_its_lease_for_minutes_only()
    {
        using var run = new CancellationTokenSource();
        await new StoreLeases(_store, Layout, _holders, _clock).AcquireAsync("hangs", run.Token);
        await run.CancelAsync();
        for (var minute = 0; minute < 6; minute++)
        {
            _clock.Advance(TimeSpan.FromMinutes(1));
        }

        await using var lease = await AcquireAsync("next");
    }

    [Fact]
    public async Task A_dead_run_whose_clock_was_a_year_ahead_blocks_the_next_for_minutes_only()
    {
        var wrong = new FakeTimeProvider(_clock.GetUtcNow().AddYears(1));
        await new StoreLeases(_store, Layout, _holders, wrong).AcquireAsync("killed", CancellationToken.None);

        var next = AcquireAsync("next");
        Assert.False(next.IsCompleted);
        _clock.Advance(TimeSpan.FromMinutes(5));

        await using var lease = await next;
    }

    [Fact]
    public async Task An_active_run_whose_clock_is_a_year_ahead_keeps_its_lease()
    {
        var wrong = new FakeTimeProvider(_clock.GetUtcNow().AddYears(1));
        var ahead = new StoreLeases(_store, Layout, _holders, wrong);
        await using var lease = await ahead.AcquireAsync("A", CancellationToken.None);

        var second = AcquireAsync("B");
        wrong.Advance(TimeSpan.FromMinutes(2));
        await Waiting.UntilAsync(
            "the lease is renewed",
            Waiting.WaitTimeout,
            async token => await _store.ListAsync("", token).CountAsync(token) > 1,
            CancellationToken.None
        );
        _clock.Advance(TimeSpan.FromMinutes(5));

        await Assert.ThrowsAsync<LeaseHeldException>(() => second);
    }

    [Fact]
    public async Task A_lease_is_renewed_while_its_run_is_active()
    {
        await using var lease = await AcquireAsync("long");
        for (var minute = 0; minute < 60; minute += 2)
        {
            _clock.Advance(TimeSpan.FromMinutes(2));
            await Assert.ThrowsAsync<LeaseHeldException>(() => AcquireAsync("second"));
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_brief_store_failure_does_not_lose_the_lease(bool done)
    {
        var script = new FaultScript();
        var fault = script.On(StoreVerb.Put, nth: 2);
        if (done)
        {
            fault.LoseAnswer();
        }

        var leases = new StoreLeases(new FaultyObjectStore(_store, script), Layout, _holders, _clock);
        await using var lease = await leases.AcquireAsync("long", CancellationToken.None);
        for (var minute = 0; minute < 20; minute++)
        {
            _clock.Advance(TimeSpan.FromMinutes(1));
            await lease.RefuseLostAsync(CancellationToken.None);
        }

        script.AssertAllExercised();
    }

    [Fact]
    public async Task A_run_whose_last_renewal_got_no_response_does_not_block_the_next_run()
    {
        var script = new FaultScript();
        script.On(StoreVerb.Put, nth: 2).LoseAnswer();
        var leases = new StoreLeases(new FaultyObjectStore(_store, script), Layout, _holders, _clock);
        var lease = await leases.AcquireAsync("A", CancellationToken.None);
        _clock.Advance(TimeSpan.FromMinutes(2));
        await Waiting.UntilAsync(
            "the lease is renewed",
            Waiting.WaitTimeout,
            async token => await _store.ListAsync("", token).CountAsync(token) > 1,
            CancellationToken.None
        );

        await lease.DisposeAsync();

        await using var next = await AcquireAsync("B");
        script.AssertAllExercised();
    }

    [Fact]
    public async Task Exactly_one_of_many_concurrent_requests_gets_the_lease()
    {
        var attempts = await Task.WhenAll(
            Enumerable
                .Range(0, 16)
                .Select(async number =>
                {
                    try
                    {
                        await AcquireAsync($"run {number}");
                        return 1;
                    }
                    catch (LeaseHeldException)
                    {
                        return 0;
                    }
                })
        );

        Assert.Equal(1, attempts.Sum());
    }

    private Task<Lease> AcquireAsync(string purpose) =>
        new StoreLeases(_store, Layout, _holders, _clock).AcquireAsync(purpose, CancellationToken.None);

    private static StoreLayout Layout => new("", ClusterName.Parse("production"));

    // A killed run renews nothing: only its document remains.
    private async Task KilledAsync()
    {
        var clock = new FakeTimeProvider(_clock.GetUtcNow());
        await new StoreLeases(_store, Layout, _holders, clock).AcquireAsync("killed", CancellationToken.None);
    }

    private sealed class Holders : ILeaseHolders
    {
        public bool Dead { get; set; }

        public LeaseHolder Current { get; } = new("host", "boot", 7, 7);

        public bool IsCertainlyDead(LeaseHolder holder) => Dead;
    }
}

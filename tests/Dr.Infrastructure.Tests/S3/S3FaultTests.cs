using System.Net;
using Dr.Stores;
using Dr.Testing;
using Dr.Testing.Servers;
using Dr.Testing.Stores;

namespace Dr.Infrastructure.Tests.S3;

/// <summary>Failures during uploads.</summary>
[Slow]
public sealed class S3FaultTests(SharedRadosGateway shared) : S3FaultScenario(shared)
{
    private static readonly byte[] Small = StoreExtensions.SomeBytes(40_000);
    private static readonly byte[] Large = StoreExtensions.SomeBytes(13 << 20);

    [Fact]
    public async Task An_unreachable_store_is_reported_as_unavailable()
    {
        await Proxy.RefuseAsync();

        var error = await Assert.ThrowsAsync<StoreException>(() => Store.PutAsync("key", Small, Cancellation));

        Assert.Equal(StoreErrorKind.Unavailable, error.Kind);
        Assert.Contains(Proxy.Address, error.Hint, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_store_that_recovers_in_time_is_used()
    {
        await Proxy.RefuseAsync();
        using var retrying = S3TestStores.Open(Options with { Retry = new() });
        var put = retrying.PutAsync("key", Small, Cancellation);

        Proxy.AcceptAgain();
        await put;

        Assert.Equal(Small, await Direct.ReadAsync("key", Cancellation));
    }

    [Theory]
    [InlineData(HttpStatusCode.ServiceUnavailable)]
    [InlineData(HttpStatusCode.InternalServerError)]
    [InlineData(HttpStatusCode.TooManyRequests)]
    public async Task Throttled_requests_are_retried_after_the_delay_that_the_store_requests(HttpStatusCode status)
    {
        Proxy.Add(ProxyFault.Answer(status, times: 3, retryAfter: TimeSpan.FromSeconds(1)));
        using var once = S3TestStores.Open(Options with { Retry = new() { MaxAttempts = 1 } });

        var error = await Assert.ThrowsAsync<StoreException>(() => once.PutAsync("key", Small, Cancellation));
        await Store.PutAsync("key", Small, Cancellation);

        // RetryPolicyTests checks on a fake clock that this delay is honoured
        Assert.Equal(TimeSpan.FromSeconds(1), error.RetryAfter);
        Assert.Equal(Small, await Direct.ReadAsync("key", Cancellation));
        Proxy.AssertAllExercised();
    }

    [Fact]
    public async Task Every_request_of_a_large_put_survives_a_burst_of_errors()
    {
        foreach (var method in new[] { "HEAD", "POST", "PUT" })
        {
            Proxy.Add(
                ProxyFault.Answer(
                    HttpStatusCode.ServiceUnavailable,
                    times: 2,
                    when: request => request.Method == method
                )
            );
        }

        await Store.PutAsync("key", Large, Cancellation);

        StoreExtensions.AssertSame(Large, await Direct.ReadAsync("key", Cancellation));
        Proxy.AssertAllExercised();
    }

    /// <summary>S3 starts its response before it has assembled the parts, so it can report a failure only in the body.</summary>
    [Fact]
    public async Task An_error_in_the_body_of_a_success_response_is_retried()
    {
        Proxy.Add(
            ProxyFault.Answer(
                HttpStatusCode.OK,
                times: 2,
                when: request => request.Target.Contains("uploadId", StringComparison.Ordinal) && !IsPart(request),
                body: "<Error><Code>InternalError</Code><Message>Please try again.</Message></Error>"
            )
        );

        await Store.PutAsync("key", Large, Cancellation);

        StoreExtensions.AssertSame(Large, await Direct.ReadAsync("key", Cancellation));
        Proxy.AssertAllExercised();
    }

    [Fact]
    public async Task Persistent_server_errors_fail_the_put_and_leave_nothing()
    {
        Proxy.Add(ProxyFault.Answer(HttpStatusCode.ServiceUnavailable, times: 1000, when: IsPart));
        Proxy.Add(
            ProxyFault.Answer(HttpStatusCode.ServiceUnavailable, times: 2, when: request => request.Method == "DELETE")
        );

        var error = await Assert.ThrowsAsync<StoreException>(() => Store.PutAsync("key", Large, Cancellation));

        Assert.Equal(StoreErrorKind.Unavailable, error.Kind);
        Assert.Contains("503", error.Message, StringComparison.Ordinal);
        Assert.Null(await Direct.FindAsync("key", Cancellation));
        // why: the abort succeeded, so nothing is left to sweep
        Assert.Equal(0, await Direct.SweepUnfinishedPutsAsync("", TimeSpan.FromDays(-1), Cancellation));
        Proxy.AssertAllExercised();
    }

    [Fact]
    public async Task A_wait_longer_than_the_budget_fails_at_once()
    {
        Proxy.Add(ProxyFault.Answer(HttpStatusCode.ServiceUnavailable, retryAfter: TimeSpan.FromHours(1)));

        var error = await Assert.ThrowsAsync<StoreException>(() => Store.PutAsync("key", Small, Cancellation));

        Assert.Equal(TimeSpan.FromHours(1), error.RetryAfter);
    }

    [Fact]
    public async Task A_put_whose_connection_is_cut_half_way_is_sent_again()
    {
        Proxy.Add(ProxyFault.CutAfter(7 << 20, ProxyDirection.ToServer, times: 2));

        await Store.PutAsync("key", Large, Cancellation);

        StoreExtensions.AssertSame(Large, await Direct.ReadAsync("key", Cancellation));
        Proxy.AssertAllExercised();
    }

    [Fact]
    public async Task A_store_outage_during_a_put_leaves_no_partial_object()
    {
        Proxy.Add(ProxyFault.CutAfter(1 << 20, ProxyDirection.ToServer, times: 1000));

        var error = await Assert.ThrowsAsync<StoreException>(() => Store.PutAsync("key", Large, Cancellation));

        Assert.Equal(StoreErrorKind.Unavailable, error.Kind);
        Assert.Null(await Direct.FindAsync("key", Cancellation));
        await Direct.PutAsync("key", Small, Cancellation);
        Proxy.AssertAllExercised();
    }

    [Theory]
    [InlineData(40_000)]
    [InlineData(6 << 20)]
    public async Task A_lost_response_is_not_mistaken_for_a_conflict_with_another_writer(int size)
    {
        var content = StoreExtensions.SomeBytes(size);
        // why: for both kinds of put, the last request is cut after the server has processed it and before the response arrives
        var answers = size > 5 << 20 ? "POST" : "PUT";
        using var store = S3TestStores.Open(Options);
        await store.KeysAsync("", Cancellation);
        using var lost = new AnswerThief(
            Options.Endpoint!,
            request => request.Method == answers && !request.Target.Contains("uploads", StringComparison.Ordinal)
        );
        using var robbed = S3TestStores.Open(Options with { Endpoint = lost.Endpoint });

        await robbed.PutAsync("key", content, Cancellation);

        Assert.True(lost.Robbed > 0);
        StoreExtensions.AssertSame(content, await Direct.ReadAsync("key", Cancellation));
    }

    [Fact]
    public async Task A_put_to_a_slow_store_succeeds()
    {
        var content = StoreExtensions.SomeBytes(3000);
        Proxy.Add(ProxyFault.Throttle(1024, ProxyDirection.ToServer));
        Proxy.Add(ProxyFault.Throttle(1024, ProxyDirection.FromServer));
        using var store = S3TestStores.Open(Options with { Retry = new() { MaxAttempts = 1 } });

        await store.PutAsync("key", content, Cancellation);

        Assert.Equal(content, await store.ReadAsync("key", Cancellation));
        Proxy.AssertAllExercised();
    }

    [Fact]
    public async Task A_stalled_put_fails_after_the_configured_timeout()
    {
        Proxy.Add(ProxyFault.StallAfter(100_000, ProxyDirection.ToServer));
        using var store = S3TestStores.Open(Impatient);

        var error = await Assert.ThrowsAsync<StoreException>(() => store.PutAsync("key", Large, Cancellation));

        Assert.Equal(StoreErrorKind.Unavailable, error.Kind);
        Assert.Contains("no data was transferred", error.Message, StringComparison.Ordinal);
        Proxy.AssertAllExercised();
    }

    [Fact]
    public async Task A_cancelled_large_put_is_aborted_on_the_store()
    {
        Proxy.Add(ProxyFault.StallAfter(6 << 20, ProxyDirection.ToServer, times: 1));
        using var cancel = new CancellationTokenSource();
        var put = Store.PutAsync(ObjectKey.Parse("key"), new MemoryStream(Large), cancel.Token);
        await Waiting.UntilAsync(
            "the put is under way",
            TimeSpan.FromSeconds(30),
            _ => Task.FromResult(IsStalled()),
            Cancellation
        );

        await cancel.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => put);
        Assert.Null(await Direct.FindAsync("key", Cancellation));
        Assert.Equal(0, await Direct.SweepUnfinishedPutsAsync("", TimeSpan.FromDays(-1), Cancellation));
    }

    [Fact]
    public async Task A_source_failure_is_reported_instead_of_the_errors_of_the_parts_in_flight()
    {
        Proxy.Add(ProxyFault.Throttle(1 << 20, ProxyDirection.ToServer));
        var source = new TinyReadsStream(Large, 60_000, new InvalidTimeZoneException());

        await Assert.ThrowsAsync<InvalidTimeZoneException>(() =>
            Store.PutAsync(ObjectKey.Parse("key"), source, Cancellation)
        );
    }

    private static bool IsPart(ProxyRequest request) => request.Method == "PUT";

    private bool IsStalled()
    {
        try
        {
            Proxy.AssertAllExercised();
            return true;
        }
        catch (Xunit.Sdk.XunitException)
        {
            return false;
        }
    }
}

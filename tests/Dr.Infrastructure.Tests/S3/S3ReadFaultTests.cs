using System.Net;
using Dr.Stores;
using Dr.Testing;
using Dr.Testing.Points;
using Dr.Testing.Servers;
using Dr.Testing.Stores;
using Dr.Verification;

namespace Dr.Infrastructure.Tests.S3;

/// <summary>Failures during reads.</summary>
[Slow]
public sealed class S3ReadFaultTests(SharedRadosGateway shared) : S3FaultScenario(shared)
{
    private static readonly byte[] Large = StoreExtensions.SomeBytes(13 << 20);

    [Fact]
    public async Task An_interrupted_read_resumes_where_it_stopped()
    {
        await Direct.PutAsync("key", Large, Cancellation);
        Proxy.Add(ProxyFault.CutAfter(3 << 20, ProxyDirection.FromServer, times: 3));

        var read = await Store.ReadAsync("key", Cancellation);

        StoreExtensions.AssertSame(Large, read);
        Proxy.AssertAllExercised();
    }

    [Fact]
    public async Task A_truncated_read_is_an_error_and_never_an_early_end()
    {
        await Direct.PutAsync("key", Large, Cancellation);
        Proxy.Add(ProxyFault.CutAfter(3 << 20, ProxyDirection.FromServer));
        await using var stream = await Store.OpenAsync(ObjectKey.Parse("key"), 0, null, Cancellation);

        // why: add the fault before the first read, because any read may detect the broken connection and retry immediately
        Proxy.Add(ProxyFault.Answer(HttpStatusCode.InternalServerError, times: 1000));
        var error = await Assert.ThrowsAsync<StoreException>(() => stream.CopyToAsync(Stream.Null, Cancellation));

        Assert.Equal(StoreErrorKind.Unavailable, error.Kind);
        Proxy.AssertAllExercised();
    }

    [Fact]
    public async Task A_flipped_bit_in_a_small_object_is_reported_as_damage()
    {
        using var fixture = new PointFixture(Store);
        var snapshot = StoreExtensions.SomeBytes(100_000);
        var point = await fixture.PointAsync(new BytesSource("etcd", ("etcd/snapshot.db", snapshot)));
        Proxy.Add(ProxyFault.FlipAfter(50_000, ProxyDirection.FromServer));

        var report = await fixture.VerifyAsync(point, VerificationDepth.Stored);

        Assert.True(Assert.Single(report.Findings).IsDamage);
        Proxy.AssertAllExercised();
    }

    [Fact]
    public async Task An_object_that_is_replaced_while_it_is_read_is_an_error()
    {
        await Direct.PutAsync("key", Large, Cancellation);
        Proxy.Add(ProxyFault.CutAfter(3 << 20, ProxyDirection.FromServer));
        await using var stream = await Store.OpenAsync(ObjectKey.Parse("key"), 0, null, Cancellation);
        await stream.ReadExactlyAsync(new byte[1 << 20], Cancellation);

        await Direct.DeleteAsync(ObjectKey.Parse("key"), Cancellation);
        await Direct.PutAsync("key", StoreExtensions.SomeBytes(Large.Length, seed: 2), Cancellation);

        await Assert.ThrowsAsync<StoreException>(() => stream.CopyToAsync(Stream.Null, Cancellation));
    }

    [Fact]
    public async Task A_stalled_read_fails_after_the_configured_timeout()
    {
        await Direct.PutAsync("key", Large, Cancellation);
        Proxy.Add(ProxyFault.StallAfter(100_000, ProxyDirection.FromServer, times: 1000));
        using var store = S3TestStores.Open(Impatient);

        var error = await Assert.ThrowsAsync<StoreException>(() => store.ReadAsync("key", Cancellation));

        Assert.Contains("no data was transferred", error.Message, StringComparison.Ordinal);
        Proxy.AssertAllExercised();
    }

    [Fact]
    public async Task A_listing_that_fails_half_way_fails()
    {
        await Parallel.ForEachAsync(
            Enumerable.Range(0, 1100),
            Cancellation,
            async (number, stop) => await Direct.PutAsync($"many/{number:D4}", [], stop)
        );

        Proxy.Add(
            ProxyFault.Answer(
                HttpStatusCode.InternalServerError,
                times: 1000,
                when: request => request.Target.Contains("continuation-token", StringComparison.Ordinal)
            )
        );

        var error = await Assert.ThrowsAsync<StoreException>(() => Store.KeysAsync("many/", Cancellation));

        Assert.Equal(StoreErrorKind.Unavailable, error.Kind);
        Proxy.AssertAllExercised();
    }
}

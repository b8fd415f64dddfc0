using Dr.Infrastructure.S3;
using Dr.Testing.Servers;
using Dr.Testing.Stores;

namespace Dr.Infrastructure.Tests.S3;

/// <summary>A bucket on a real S3 server. One store accesses it directly, and another through a fault-injecting proxy.</summary>
public abstract class S3FaultScenario(SharedRadosGateway shared) : IAsyncLifetime
{
    protected static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    protected FaultProxy Proxy { get; private set; } = null!;

    /// <summary>The options of the store behind the proxy.</summary>
    protected S3StoreOptions Options { get; private set; } = null!;

    protected S3ObjectStore Store { get; private set; } = null!;

    protected S3ObjectStore Direct { get; private set; } = null!;

    protected S3StoreOptions Impatient =>
        Options with
        {
            StallTimeout = TimeSpan.FromSeconds(1),
            Retry = new() { MaxAttempts = 1 },
        };

    public async ValueTask InitializeAsync()
    {
        var gateway = await shared.GetAsync();
        var bucket = await gateway.CreateBucketAsync(cancellationToken: Cancellation);
        Proxy = FaultProxy.BeforeHttp(gateway.Endpoint);
        Options = S3TestStores.Options(gateway, bucket, new Uri($"http://{Proxy.Address}"));
        Store = S3TestStores.Open(Options);
        Direct = S3TestStores.Open(S3TestStores.Options(gateway, bucket));
    }

    public async ValueTask DisposeAsync()
    {
        Store.Dispose();
        Direct.Dispose();
        await Proxy.DisposeAsync();
    }
}

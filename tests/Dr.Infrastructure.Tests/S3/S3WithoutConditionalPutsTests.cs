using Dr.Infrastructure.S3;
using Dr.Stores;
using Dr.Testing;
using Dr.Testing.Conformance;
using Dr.Testing.Servers;
using Dr.Testing.Stores;

namespace Dr.Infrastructure.Tests.S3;

/// <summary>Runs on Garage, which has no conditional puts, with credentials from a profile file.</summary>
[Slow]
public sealed class S3WithoutConditionalPutsTests(GarageServer garage)
    : ObjectStoreConformance,
        IClassFixture<GarageServer>,
        IDisposable
{
    private S3ObjectStore? _store;

    protected override ValueTask<IObjectStore> StoreAsync()
    {
        _store = S3TestStores.Open(
            S3TestStores.Options(garage.Endpoint, GarageServer.Bucket) with
            {
                ConditionalPuts = S3ConditionalPuts.None,
                Profile = S3TestStores.GarageProfile,
            }
        );
        return new(_store);
    }

    public void Dispose() => _store?.Dispose();
}

using Dr.Testing.Servers;

namespace Dr.Sources.Etcd.Tests;

/// <summary>A member that requires a password and one that requires certificates, for all tests of a class.</summary>
public sealed class SecuredMembers : IAsyncLifetime
{
    public EtcdCluster Password { get; private set; } = null!;

    public EtcdCluster Tls { get; private set; } = null!;

    public async ValueTask InitializeAsync()
    {
        Password = await EtcdCluster.StartAsync(new EtcdClusterOptions { Members = 1, Authentication = true });
        Tls = await EtcdCluster.StartAsync(new EtcdClusterOptions { Members = 1, Tls = true });
    }

    public async ValueTask DisposeAsync()
    {
        await Password.DisposeAsync();
        await Tls.DisposeAsync();
    }
}

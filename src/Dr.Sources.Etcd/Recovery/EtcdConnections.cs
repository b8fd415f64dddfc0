using Dr.Modules.Topology;
using Dr.Sources.Etcd.Client;
using Dr.Sources.Etcd.Client.Wire;

namespace Dr.Sources.Etcd.Recovery;

/// <summary>Connects to members with the inventory's credentials.</summary>
internal static class EtcdConnections
{
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(2);

    public static EtcdConnectionOptions Options(EtcdInventory etcd, TimeSpan timeout) =>
        new()
        {
            Endpoints = [.. etcd.Members.Select(member => member.ClientUrl)],
            Tls = etcd.ClientTls is { } tls ? new EtcdTlsOptions(tls.Ca, tls.Certificate, tls.Key) : null,
            Credentials = etcd.Credentials,
            User = etcd is { User: { } user, PasswordFile: { } file } ? new EtcdUser(user, file) : null,
            ConnectTimeout = timeout,
            CallTimeout = timeout,
        };

    /// <summary>The status of each endpoint, in order; null for one that does not respond or denies access.</summary>
    public static Task<StatusResponse?[]> FindStatusesAsync(
        IEnumerable<Uri> endpoints,
        EtcdInventory etcd,
        TimeProvider clock,
        CancellationToken cancellationToken
    ) => Task.WhenAll(endpoints.Select(endpoint => FindStatusAsync(endpoint, etcd, clock, cancellationToken)));

    /// <summary>A member's status; null if it does not respond or denies access.</summary>
    public static async Task<StatusResponse?> FindStatusAsync(
        Uri endpoint,
        EtcdInventory etcd,
        TimeProvider clock,
        CancellationToken cancellationToken
    )
    {
        try
        {
            using var member = new EtcdMember(endpoint, Options(etcd, s_timeout), clock);
            return await member.GetStatusAsync(cancellationToken);
        }
        catch (EtcdException)
        {
            // Callers expect that the member may be down.
            return null;
        }
    }
}

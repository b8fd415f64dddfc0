using Dr.Infrastructure.Hosts;
using Dr.Recovery;

namespace Dr.Sources.Volumes.Cluster;

/// <summary>How Dr logs in to the nodes of a running cluster.</summary>
/// <param name="Ssh">Without an address.</param>
/// <param name="Addresses">By node: the address for SSH, if it is not the node's own.</param>
/// <param name="Directory">Where restic is kept on the nodes.</param>
public sealed record NodeLogin(SshAccess Ssh, IReadOnlyDictionary<string, string> Addresses, string Directory)
{
    /// <summary>Logs in once, and returns what worked.</summary>
    /// <exception cref="HostException">The node cannot be reached.</exception>
    public async Task<SshAccess> FindAsync(
        string node,
        ClusterStorage cluster,
        Func<string, SshAccess, IHost> connect,
        CancellationToken cancellationToken
    )
    {
        var address = Addresses.GetValueOrDefault(node) ?? cluster.AddressOf(node);
        try
        {
            return await TryAsync(address);
        }
        catch (HostException refusal) when (!refusal.IsUnreachable && address != node && !Addresses.ContainsKey(node))
        {
            // why the name too: the user's SSH configuration and known hosts may have only that
            var byName = TryAsync(node);
            await ((Task)byName).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (byName.IsFaulted)
            {
                throw;
            }

            return await byName;
        }

        async Task<SshAccess> TryAsync(string candidate)
        {
            var access = Ssh with { Address = candidate };
            await connect(node, access).RequireAsync("log in", new HostCommand(["true"]), cancellationToken);
            return access;
        }
    }
}

using Dr.Errors;
using Dr.Infrastructure.NodeAccess;
using Dr.Modules.Restores;
using Dr.Recovery;
using Dr.Sources.Volumes.Planning;
using Dr.Sources.Volumes.Restic;
using Dr.Stores;

namespace Dr.Sources.Volumes.Recovery;

/// <summary>restic on the hosts of the inventory. It is sent to each host once, and again only after a failure. Safe for concurrent use.</summary>
internal sealed class HostRestics(VolumeTools tools, Inventory inventory, RestoreSource.FromPoint source)
{
    private readonly HostSet _hosts = HostSet.Of(inventory, tools.Clock);
    private readonly Dictionary<string, Task> _installed = [];
    private readonly Lock _lock = new();
    private PointRepositories? _repositories;

    /// <param name="cancellationToken">That of the whole run, because other steps wait for the same work.</param>
    /// <exception cref="DrException">The host cannot run restic, or the password cannot be opened.</exception>
    public async Task<NodeRestic> OpenAsync(VolumeTarget target, CancellationToken cancellationToken)
    {
        var folder = inventory.Host(target.Host).Directory;
        Task? installing;
        PointRepositories repositories;
        lock (_lock)
        {
            repositories = _repositories ??= new(tools, source, null, cancellationToken);
            if (!_installed.TryGetValue(target.Host, out installing) || installing.IsFaulted)
            {
                installing = _installed[target.Host] = ResticInstallation.RunAsync(
                    tools,
                    _hosts[target.Host],
                    folder,
                    cancellationToken
                );
            }
        }

        try
        {
            await installing;
            return new(_hosts[target.Host], folder, await repositories.OpenAsync(target.Snapshot), tools.Random);
        }
        catch (StoreException)
        {
            _repositories = null;
            throw;
        }
    }
}

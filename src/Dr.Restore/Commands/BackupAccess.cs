using Dr.Application.Configuration;
using Dr.Infrastructure.CommandLine;
using Dr.Modules.Sources;
using Dr.Recovery;
using Dr.Runs;
using Dr.Sources.Volumes.Planning;
using Dr.Stores;

namespace Dr.Restore.Commands;

/// <summary>What a restore needs to back up the files that it replaces.</summary>
internal sealed class BackupAccess(Invocation invocation) : IDisposable
{
    private IObjectStore? _store;
    private DrConfiguration? _configuration;

    /// <inheritdoc cref="ReleaseAccess.AddAsync" path="/summary"/>
    public async Task AddReleaseAsync(Inventory inventory, CancellationToken cancellationToken)
    {
        // Only a restore into a running cluster has a login.
        if (inventory.Volumes is { Login: not null } target)
        {
            _configuration = await ReleaseAccess.AddAsync(
                invocation.ReadConfiguration(),
                new() { Kubeconfig = target.Kubeconfig, Context = target.Context },
                invocation.ProgramEnvironment,
                cancellationToken
            );
        }
    }

    public SourceContext Open(ClusterName name, IProgress<RunEvent> progress)
    {
        var configuration = _configuration ?? invocation.ReadConfiguration();
        var environment = invocation.ProgramEnvironment;
        var cluster = configuration.Cluster($"{name}");
        _store ??= ConfiguredStore.Open(configuration.Store, environment);
        var storage = ConfiguredStorage.Of(_store, new(configuration.Store.Prefix, name), configuration, environment);
        return configuration.ContextOf(cluster, [], environment, progress) with
        {
            Storage = storage with { Recipients = ConfiguredKeys.ReadRecipients(cluster) },
        };
    }

    public void Dispose() => (_store as IDisposable)?.Dispose();
}

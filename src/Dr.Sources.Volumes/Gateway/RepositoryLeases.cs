using Dr.Errors;
using Dr.Leases;
using Dr.Modules.Sources;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Gateway;

/// <summary>Keeps the captures that write to a repository apart from its prune, and from nothing else.</summary>
/// <remarks>
/// A namespace and the repository of the same name have one lease. A capture that writes to another repository also takes a lease as
/// one of its users. Such a capture and a prune each take their own lease first and then check the other's, so both cannot proceed.
/// </remarks>
internal sealed class RepositoryLeases(SourceStorage storage)
{
    private const string Prune = "prune of volume data";

    /// <exception cref="LeaseHeldException">The namespace is being captured, or its repository pruned.</exception>
    public Task<Lease> ForCaptureAsync(string space, CancellationToken cancellationToken) =>
        Of(space).AcquireAsync($"backup of namespace {space}", cancellationToken);

    /// <returns>Null if the lease of the namespace covers that repository.</returns>
    /// <exception cref="LeaseHeldException">The repository is being pruned.</exception>
    public async Task<Lease?> ForUserAsync(string space, string repository, CancellationToken cancellationToken)
    {
        var name = RepositoryPath.NameOf(repository);
        if (name == space)
        {
            return null;
        }

        var lease = await storage
            .Leases.For($"users/{name}/{space}")
            .AcquireAsync($"backup of namespace {space}", cancellationToken);
        return await KeepIfAsync(
            lease,
            async () =>
            {
                if (
                    await Of(name).FindHeldAsync(cancellationToken) is { } held
                    && held.Purpose != $"backup of namespace {name}"
                )
                {
                    await Of(name).RequireFreeAsync(cancellationToken);
                }
            }
        );
    }

    /// <exception cref="LeaseHeldException">A capture is writing to the repository.</exception>
    public async Task<Lease> ForPruneAsync(string repository, CancellationToken cancellationToken)
    {
        var name = RepositoryPath.NameOf(repository);
        var prefix = $"{storage.Layout.ScopesPrefix}users/{name}/";
        return await KeepIfAsync(
            await Of(name).AcquireAsync(Prune, cancellationToken),
            async () =>
            {
                var users = storage
                    .Store.ListAsync(prefix, cancellationToken)
                    .Select(entry => $"{entry.Key}"[prefix.Length..].Split('/')[0])
                    .Distinct();
                await foreach (var user in users)
                {
                    await storage.Leases.For($"users/{name}/{user}").RequireFreeAsync(cancellationToken);
                }
            }
        );
    }

    private StoreLeases Of(string name) => storage.Leases.For($"namespaces/{name}");

    private static async Task<Lease> KeepIfAsync(Lease lease, Func<Task> check)
    {
        try
        {
            await check();
            return lease;
        }
        catch
        {
            await lease.DisposeAsync();
            throw;
        }
    }
}

using Dr.Modules.Sources;
using Dr.Randomness;
using Dr.Sources.Volumes.Format;
using Dr.Stores;

namespace Dr.Sources.Volumes.Gateway;

/// <summary>Records that a large upload or a prune has started in a repository, until it has ended.</summary>
/// <param name="Repository">See <see cref="RepositoryPath.NameOf"/>.</param>
/// <param name="Owner">The namespace of an upload, or <see cref="WorkMarkers.Prune"/>.</param>
internal sealed record WorkMarker(string Repository, string Owner, RecoveryPointId Id);

/// <summary>Keeps each <see cref="WorkMarker"/> as an empty object, where every writer and pruner may create and delete.</summary>
internal sealed class WorkMarkers(SourceStorage storage, IRandomSource random)
{
    public const string Prune = "_prune";

    // Object Lock keeps a marker from being deleted, so a second one ends it.
    private const string Ended = ".ended";

    // After this time, nothing is expected to continue an upload.
    private static readonly TimeSpan s_lifetime = TimeSpan.FromDays(30);

    private readonly string _prefix = (storage.Layout with { Scope = "unfinished" }).LeasesPrefix;

    /// <summary>The markers that have not ended.</summary>
    /// <param name="repository">Null for all.</param>
    public async Task<List<WorkMarker>> ListAsync(string? repository, CancellationToken cancellationToken)
    {
        var names = await ListNamesAsync(
            repository is null ? "" : $"{RepositoryPath.NameOf(repository)}/",
            cancellationToken
        );
        return [.. names.Where(name => !names.Contains(name + Ended)).Select(Parse).OfType<WorkMarker>()];
    }

    /// <summary>Whether a later backup may still use the data of that upload.</summary>
    public bool IsUnfinishedUpload(WorkMarker marker) =>
        marker.Owner != Prune && (storage.Clock.GetUtcNow() - marker.Id.Time).Duration() < s_lifetime;

    public async Task<WorkMarker> BeginAsync(string repository, string owner, CancellationToken cancellationToken)
    {
        var marker = new WorkMarker(
            RepositoryPath.NameOf(repository),
            owner,
            RecoveryPointId.New(storage.Clock.GetUtcNow(), null, random)
        );
        await storage.Store.PutAsync(KeyOf(NameOf(marker)), Stream.Null, cancellationToken);
        return marker;
    }

    public async Task EndAsync(IEnumerable<WorkMarker> markers, CancellationToken cancellationToken)
    {
        foreach (var name in markers.Select(NameOf))
        {
            if (!await TryDeleteAsync(name, cancellationToken))
            {
                await storage.Store.PutAsync(KeyOf(name + Ended), Stream.Null, cancellationToken);
            }
        }
    }

    /// <summary>Removes the ended markers whose locks are over.</summary>
    public async Task RemoveEndedAsync(CancellationToken cancellationToken)
    {
        var ends = (await ListNamesAsync("", cancellationToken)).Where(name =>
            name.EndsWith(Ended, StringComparison.Ordinal)
        );
        foreach (var end in ends.OrderBy(Path.GetFileName, StringComparer.Ordinal))
        {
            if (
                !await TryDeleteAsync(end[..^Ended.Length], cancellationToken)
                || !await TryDeleteAsync(end, cancellationToken)
            )
            {
                return;
            }
        }
    }

    private static WorkMarker? Parse(string name) =>
        name.Split('/') is [var repository, var owner, var text] && RecoveryPointId.TryParse(text, out var id)
            ? new(repository, owner, id)
            : null;

    private static string NameOf(WorkMarker marker) => $"{marker.Repository}/{marker.Owner}/{marker.Id}";

    private ObjectKey KeyOf(string name) => ObjectKey.Parse(_prefix + name);

    private ValueTask<HashSet<string>> ListNamesAsync(string below, CancellationToken cancellationToken) =>
        storage
            .Store.ListAsync(_prefix + below, cancellationToken)
            .Select(entry => $"{entry.Key}"[_prefix.Length..])
            .ToHashSetAsync(cancellationToken: cancellationToken);

    private async Task<bool> TryDeleteAsync(string name, CancellationToken cancellationToken)
    {
        try
        {
            await storage.Store.DeleteAsync(KeyOf(name), cancellationToken);
            return true;
        }
        catch (StoreException exception) when (exception.Kind == StoreErrorKind.Denied)
        {
            return false;
        }
    }
}

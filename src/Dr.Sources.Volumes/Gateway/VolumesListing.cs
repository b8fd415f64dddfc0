using Dr.Sources.Volumes.Format;
using Dr.Stores;

namespace Dr.Sources.Volumes.Gateway;

/// <summary>All repositories and captures of a cluster, from one listing of the store.</summary>
internal sealed class VolumesListing(IObjectReader store, StoreLayout layout)
{
    private readonly Dictionary<string, ResticListing> _repositories = [];

    public List<CaptureEntry> Captures { get; } = [];

    /// <summary>Those that have their configuration.</summary>
    public IReadOnlyList<ResticListing> Repositories =>
        [.. _repositories.Values.Where(listing => listing.Configuration is not null)];

    /// <summary>Empty if the store has no file of it.</summary>
    public ResticListing this[string repository] =>
        _repositories.TryGetValue(repository, out var listing)
            ? listing
            : _repositories[repository] = new(new ResticFiles(store, layout, repository));

    /// <summary>The <see cref="RepositoryPath.OwnerOf"/> of the repositories that a namespace uses.</summary>
    public string OwnerFor(string space) =>
        _repositories.Keys.Any(path => RepositoryPath.OwnerOf(path) == space)
            ? space
            : RepositoryPath.OwnerOf(RepositoryPath.OfCluster);

    public static async Task<VolumesListing> ReadAsync(
        IObjectReader store,
        StoreLayout layout,
        CancellationToken cancellationToken
    )
    {
        var listing = new VolumesListing(store, layout);
        await foreach (var entry in store.ListAsync(layout.SharedPrefix(VolumesFacts.Source), cancellationToken))
        {
            if (CaptureEntry.Parse(layout, entry.Key) is { } capture)
            {
                listing.Captures.Add(capture);
            }
            else
            {
                listing[RepositoryPath.Containing($"{entry.Key}"[layout.Root.Length..])].Add(entry);
            }
        }

        return listing;
    }
}

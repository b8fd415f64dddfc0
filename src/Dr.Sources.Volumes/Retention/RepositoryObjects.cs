using System.Security.Cryptography;
using Dr.Copies;
using Dr.Sources.Volumes.Gateway;
using Dr.Stores;

namespace Dr.Sources.Volumes.Retention;

/// <summary>The files of a repository, for copying them to another store. Each is named by its SHA-256, so no password is needed.</summary>
internal sealed class RepositoryObjects : ISharedObjects
{
    // The reverse of the order in which restic writes, so that a running backup adds no file whose data is not listed.
    private static readonly string[] s_listingOrder =
    [
        ResticFile.Snapshots,
        ResticFile.Index,
        ResticFile.Data,
        ResticFile.Keys,
    ];

    public async Task<IReadOnlyList<SharedObject>> ListAsync(
        IObjectReader store,
        StoreLayout layout,
        CancellationToken cancellationToken
    )
    {
        var files = new ResticFiles(store, layout);
        if (await files.FindSizeAsync(ResticFile.Configuration, cancellationToken) is not { } size)
        {
            return [];
        }

        var objects = new List<SharedObject>();
        foreach (var type in s_listingOrder)
        {
            objects.AddRange(
                (await files.ListAsync(type, cancellationToken)).Keys.Select(file => new SharedObject(
                    files.KeyOf(file),
                    DigestOf(file)
                ))
            );
        }

        // It comes first in the result: if the other store has another repository, it differs, and nothing is mixed into that.
        await using var configuration = await files.OpenAsync(ResticFile.Configuration, 0, size, cancellationToken);
        var digest = Digest.FromHash(await SHA256.HashDataAsync(configuration, cancellationToken));
        objects.Add(new SharedObject(files.KeyOf(ResticFile.Configuration), digest));
        objects.Reverse();
        return objects;
    }

    public static Digest DigestOf(ResticFile file) => Digest.FromHash(Convert.FromHexString(file.Id));
}

using System.Collections.Concurrent;
using System.Security.Cryptography;
using Dr.Catalogs;
using Dr.Findings;
using Dr.Manifests;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Gateway;
using Dr.Sources.Volumes.Restic;
using Dr.Stores;

namespace Dr.Sources.Volumes.Retention;

/// <summary>The files of a repository, for checking and copying them. Each is named by its SHA-256, so no password is needed.</summary>
internal sealed class RepositoryObjects : ISharedObjects
{
    // The reverse of the order in which restic writes, so that a running backup adds no file whose data is not listed.
    private static readonly string[] s_listingOrder =
    [
        ResticFile.Snapshots,
        ResticFile.Packs,
        ResticFile.Index,
        ResticFile.Data,
        ResticFile.Keys,
    ];

    // By repository: a hash of its listing when it was last found complete. The service asks every few minutes.
    private readonly ConcurrentDictionary<string, long> _complete = new();

    public string Source => VolumesFacts.Source;

    public static IEnumerable<ResticFile> SnapshotsOf(RecoveryPoint point) => SnapshotsOf(point.Manifest);

    private static IEnumerable<ResticFile> SnapshotsOf(Manifest manifest) =>
        VolumesFacts
            .Of(manifest)
            .AllSnapshots()
            .Select(snapshot => new ResticFile(ResticFile.Snapshots, snapshot.Snapshot));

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
                    file.Digest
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

    public async Task<IReadOnlyList<ObjectKey>> ListInUseAsync(
        IObjectReader store,
        StoreLayout layout,
        CancellationToken cancellationToken
    )
    {
        var files = await new ResticFiles(store, layout).InUseAsync(cancellationToken);
        return
        [
            .. (await files.ListAsync(null, cancellationToken))
                .Keys.Where(file => file.Type != ResticFile.Snapshots)
                .Select(files.KeyOf),
        ];
    }

    public IEnumerable<ObjectKey> KeysOf(StoreLayout layout, Manifest manifest) =>
        SnapshotsOf(manifest).Select(file => ObjectKey.Parse($"{layout.SharedPrefix(Source)}{file}"));

    public async Task<IReadOnlyList<ObjectKey>> ReferencesAsync(
        IObjectReader store,
        StoreLayout layout,
        ObjectKey key,
        CancellationToken cancellationToken
    )
    {
        var (files, references) = (new ResticFiles(store, layout), new List<ResticFile>());
        if (files.FileOf(key) is { Type: ResticFile.Packs } own)
        {
            references.Add(PackList.IndexOf(own));
        }
        else if (files.FileOf(key) is { Type: ResticFile.Index } index)
        {
            foreach (
                var list in (await files.ListAsync(ResticFile.Packs, cancellationToken)).Keys.Where(list =>
                    PackList.IndexOf(list) == index
                )
            )
            {
                references.AddRange(
                    (await PackList.ReadAsync(files, list, cancellationToken)).Select(entry => entry.Pack)
                );
            }
        }
        return [.. references.Select(files.KeyOf)];
    }

    /// <remarks>Only the password shows which snapshots need a pack, so a lost pack counts against every point that has one.</remarks>
    public async Task<SharedStatus> FindMissingAsync(
        IObjectReader store,
        StoreLayout layout,
        IReadOnlyList<RecoveryPoint> points,
        CancellationToken cancellationToken
    )
    {
        var (files, missing) = (new ResticFiles(store, layout), new Dictionary<RecoveryPointId, Finding>());
        var users = points.Where(point => point.HasSharedData && point.Sources.Contains(Source)).ToList();
        if (users.Count == 0)
        {
            return new SharedStatus(0, missing);
        }
        var stored = await files.ListAsync(null, cancellationToken);
        var loss = await FindLossAsync(files, stored, cancellationToken);
        foreach (var point in users)
        {
            if (
                (
                    loss
                    ?? SnapshotsOf(point)
                        .Where(file => stored.GetValueOrDefault(file) == 0)
                        .Select(file => $"{file} is missing")
                        .FirstOrDefault()
                ) is
                { } detail
            )
            {
                missing[point.Id] = ResticCheck.Damaged(files, detail);
            }
        }
        return new SharedStatus(stored.Values.Sum(), missing)
        {
            Archived = await ArchivedObjects.FindAsync(store, [.. files.InArchiveClass], cancellationToken),
            IsUnattributed = loss?.StartsWith($"{ResticFile.Data}/", StringComparison.Ordinal) == true,
        };
    }

    private async Task<string?> FindLossAsync(
        ResticFiles files,
        Dictionary<ResticFile, long> stored,
        CancellationToken cancellationToken
    )
    {
        var hash = stored.Sum(file => (long)HashCode.Combine(file.Key, file.Value));
        var loss =
            _complete.TryGetValue(files.Description, out var known) && known == hash
                ? null
                : await MissingFiles.FindAsync(files, stored, cancellationToken);
        if (loss is null)
        {
            _complete[files.Description] = hash;
        }
        return loss;
    }
}

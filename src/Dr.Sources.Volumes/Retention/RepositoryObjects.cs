using System.Collections.Concurrent;
using System.Security.Cryptography;
using Dr.Catalogs;
using Dr.Manifests;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Gateway;
using Dr.Sources.Volumes.Restic;
using Dr.Stores;

namespace Dr.Sources.Volumes.Retention;

/// <summary>The files of all repositories, and the captures, for checking and copying them. Each is named by its SHA-256, so no password is needed.</summary>
internal sealed class RepositoryObjects : ISharedObjects
{
    private const int RepositoriesAtOnce = 32;

    // By repository: a hash of its listing when it was last found complete. The service asks every few minutes.
    private readonly ConcurrentDictionary<string, long> _complete = new();

    // By repository: the digest of its configuration, which is valid while the store lists the same object.
    private readonly ConcurrentDictionary<string, (ObjectEntry Entry, Digest Digest)> _configurations = new();

    public string Source => VolumesFacts.Source;

    public async Task<IReadOnlyList<SharedObject>> ListAsync(
        IObjectReader store,
        StoreLayout layout,
        CancellationToken cancellationToken
    )
    {
        // restic writes packs, then indexes, then snapshots. Each kind is taken from a later listing than the files that refer to it.
        var first = await VolumesListing.ReadAsync(store, layout, cancellationToken);
        var second =
            first.Repositories.Count == 0 ? first : await VolumesListing.ReadAsync(store, layout, cancellationToken);
        var objects = new List<SharedObject>();
        foreach (var earlier in first.Repositories)
        {
            var files = earlier.Files;
            var later = second[earlier.Files.Repository];
            var owner = RepositoryPath.OwnerOf(files.Repository);
            var hasNewIndex = later.Of(ResticFile.Index).Except(earlier.Of(ResticFile.Index)).Any();
            var packs = hasNewIndex
                ? (await files.ListAsync(ResticFile.Data, cancellationToken)).Keys
                : later.Of(ResticFile.Data);
            ResticFile[] ordered =
            [
                .. later.Of(ResticFile.Keys),
                .. packs,
                .. later.Of(ResticFile.Index),
                .. earlier.Of(ResticFile.Packs),
                .. earlier.Of(ResticFile.Snapshots),
            ];
            // The configuration comes first: if the other store has another repository, it differs, and nothing is mixed into that.
            objects.Add(
                new SharedObject(
                    earlier.Configuration!.Key,
                    await DigestOfConfigurationAsync(earlier, cancellationToken),
                    owner
                )
            );
            objects.AddRange(ordered.Select(file => new SharedObject(files.KeyOf(file), file.Digest, owner)));
        }

        // Their keys sort before those of the repositories, so they were listed before their snapshots.
        return
        [
            .. objects,
            .. first.Captures.Select(capture => new SharedObject(
                capture.KeyIn(layout),
                capture.Digest,
                first.OwnerFor(capture.Namespace)
            )),
        ];
    }

    public async Task<IReadOnlyList<ObjectKey>> ListInUseAsync(
        IObjectReader store,
        StoreLayout layout,
        CancellationToken cancellationToken
    ) =>
        [
            .. from listing in (await VolumesListing.ReadAsync(store, layout, cancellationToken)).Repositories
            from file in listing.InUse
            where file.Type != ResticFile.Snapshots
            select listing.Files.KeyOf(file),
        ];

    public IEnumerable<ObjectKey> KeysOf(StoreLayout layout, Manifest manifest) =>
        VolumesFacts
            .Of(manifest)
            .AllSnapshots()
            .SelectMany(
                snapshot => snapshot.AllIds(),
                (snapshot, id) => ObjectKey.Parse($"{layout.Root}{snapshot.Repository}/{ResticFile.Snapshots}/{id}")
            )
            .Distinct();

    public ILookup<string, string> ApplicationsOf(Manifest manifest) =>
        VolumesFacts
            .Of(manifest)
            .AllSnapshots()
            .Select(snapshot => (Group: RepositoryPath.OwnerOf(snapshot.Repository), Name: snapshot.Application()))
            .Distinct()
            .ToLookup(pair => pair.Group, pair => pair.Name);

    public async Task<IReadOnlyList<ObjectKey>> ReferencesAsync(
        IObjectReader store,
        StoreLayout layout,
        ObjectKey key,
        CancellationToken cancellationToken
    )
    {
        var files = new ResticFiles(store, layout, RepositoryPath.Containing($"{key}"[layout.Root.Length..]));
        var references = new List<ResticFile>();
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

    /// <remarks>Only the password shows which snapshots need a pack, so a lost pack or index counts against every point that uses its repository.</remarks>
    public async Task<SharedStatus> FindMissingAsync(
        IObjectReader store,
        StoreLayout layout,
        IReadOnlyList<RecoveryPoint> points,
        CancellationToken cancellationToken
    )
    {
        var users = points.Where(point => point.HasSharedData && point.Sources.Contains(Source)).ToList();
        if (users.Count == 0)
        {
            return SharedStatus.None;
        }
        var listing = await VolumesListing.ReadAsync(store, layout, cancellationToken);
        var used = (
            from point in users
            from snapshot in VolumesFacts.Of(point.Manifest).AllSnapshots()
            group snapshot by (Point: point.Id, snapshot.Repository, Application: snapshot.Application())
        ).ToList();
        var losses = new ConcurrentDictionary<string, string?>();
        await Parallel.ForEachAsync(
            used.Select(same => listing[same.Key.Repository]).Distinct().ToList(),
            new ParallelOptions { MaxDegreeOfParallelism = RepositoriesAtOnce, CancellationToken = cancellationToken },
            async (stored, stop) =>
                losses[stored.Files.Repository] = await FindLossAsync(stored.Files, stored.Sizes, stop)
        );
        var missing =
            from same in used
            let stored = listing[same.Key.Repository]
            let detail = losses[same.Key.Repository] ?? stored.FindMissing(same)
            where detail is not null
            select (
                same.Key.Point,
                Finding: ResticCheck.For(same.Key.Application, ResticCheck.Damaged(stored.Files, detail))
            );
        var size = listing.Repositories.Sum(stored => stored.Sizes.Values.Sum());
        return new SharedStatus(size, missing.ToLookup(pair => pair.Point, pair => pair.Finding))
        {
            Archived = await ArchivedObjects.FindAsync(
                store,
                [.. losses.Keys.SelectMany(repository => listing[repository].InArchiveClass)],
                cancellationToken
            ),
            WithUnattributedLoss = used.Where(same => MayHaveIntactBackups(same.Key.Repository))
                .Select(same => same.Key.Application)
                .ToHashSet(),
        };

        bool MayHaveIntactBackups(string repository) =>
            losses[repository] is not null && listing[repository].Of(ResticFile.Data).Any();
    }

    private async Task<Digest> DigestOfConfigurationAsync(ResticListing listing, CancellationToken cancellationToken)
    {
        if (
            !_configurations.TryGetValue(listing.Files.Description, out var known)
            || known.Entry != listing.Configuration
        )
        {
            await using var content = await listing.Files.OpenAsync(
                ResticFile.Configuration,
                0,
                null,
                cancellationToken
            );
            known = (listing.Configuration!, Digest.FromHash(await SHA256.HashDataAsync(content, cancellationToken)));
            _configurations[listing.Files.Description] = known;
        }

        return known.Digest;
    }

    /// <returns>Null if the repository has every file that its indexes name.</returns>
    public async Task<string?> FindLossAsync(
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

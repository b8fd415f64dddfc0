using Dr.Sources.Volumes.Format;
using Dr.Stores;

namespace Dr.Sources.Volumes.Gateway;

/// <summary>What a listing of the store shows of one repository.</summary>
internal sealed class ResticListing(ResticFiles files)
{
    public ResticFiles Files => files;

    public Dictionary<ResticFile, long> Sizes { get; } = [];

    /// <summary>The ids of the indexes and packs that a prune has given up.</summary>
    public HashSet<string> Unused { get; } = [];

    public List<ObjectKey> InArchiveClass { get; } = [];

    /// <summary>Null if it has none.</summary>
    public ObjectEntry? Configuration { get; private set; }

    public IEnumerable<ResticFile> InUse => Sizes.Keys.Where(file => !Unused.Contains(file.OwnerId));

    /// <summary>The pack lists whose index is lost, or was replaced by another tool.</summary>
    public IEnumerable<ResticFile> ListsWithoutIndex =>
        InUse.Where(file => file.Type == ResticFile.Packs && !Sizes.ContainsKey(PackList.IndexOf(file)));

    public IEnumerable<ResticFile> IndexesWithoutList =>
        InUse.Where(file => file.Type == ResticFile.Index).Except(Of(ResticFile.Packs).Select(PackList.IndexOf));

    public IEnumerable<ResticFile> Of(string type) => Sizes.Keys.Where(file => file.Type == type);

    /// <returns>Which of these snapshots is missing, in words; null if none is.</returns>
    public string? FindMissing(IEnumerable<VolumeSnapshot> snapshots) =>
        snapshots
            .Select(snapshot => new ResticFile(ResticFile.Snapshots, snapshot.Snapshot))
            .Where(file => Sizes.GetValueOrDefault(file) == 0)
            .Select(file => $"{file} is missing")
            .FirstOrDefault();

    public void Add(ObjectEntry entry)
    {
        if (files.FileOf(entry.Key) is { } file)
        {
            Sizes[file] = entry.Size;
            Configuration = file == ResticFile.Configuration ? entry : Configuration;
            InArchiveClass.AddRange(entry.IsInArchiveClass ? [entry.Key] : []);
        }
        else if (ResticFiles.UnusedIdOf(entry.Key) is { } id && files.UnusedMarkerOf(id) == entry.Key)
        {
            Unused.Add(id);
        }
    }
}

using System.Text.Json;
using Dr.Findings;
using Dr.Json;
using Dr.Stores;

namespace Dr.Catalogs;

/// <summary>Remembers the points of one cluster in one store, and reports those that disappear without a prune.</summary>
/// <remarks>The file is read for every check, because the service and its commands share it. Safe for concurrent use.</remarks>
/// <param name="state">The state directory of that store.</param>
/// <param name="copy">The name of the copy; null for the primary store.</param>
public sealed class KnownPoints(
    string state,
    IObjectReader reader,
    StoreLayout layout,
    TimeProvider clock,
    string? copy = null
)
{
    public const string Code = Codes.Store.PointsVanished;

    /// <summary>The value of <c>--accept</c>, followed by <c>:NAME</c> for a copy.</summary>
    public const string AcceptName = "store";

    private const int Named = 3;

    private readonly string _file = Path.Combine(state, "points", $"{layout.Cluster}.json");
    private readonly string _acceptValue = copy is null ? AcceptName : $"{AcceptName}:{copy}";
    private readonly string _location = $"{reader.Description} {layout.Root}";

    // Takes the place of the file while that cannot be written.
    private volatile Memory? _unsaved;

    /// <summary>The points that have a manifest, whether or not it can be read.</summary>
    public static async Task<List<RecoveryPointId>> ListAsync(
        IObjectReader reader,
        StoreLayout layout,
        CancellationToken cancellationToken
    ) =>
        await reader
            .ListAsync(layout.PointsPrefix, cancellationToken)
            .Where(entry => Path.GetFileName($"{entry.Key}") == StoreLayout.ManifestName)
            .Select(entry => StoreLayout.PointOf(layout.PointsPrefix, entry.Key))
            .Where(id => id is not null)
            .Select(id => id!.Value)
            .ToListAsync(cancellationToken);

    /// <param name="listed">The points in a recent listing of the store.</param>
    /// <returns>Null if no point is missing.</returns>
    /// <exception cref="StoreException">The store failed.</exception>
    public async Task<Finding?> CheckAsync(IEnumerable<RecoveryPointId> listed, CancellationToken cancellationToken)
    {
        var now = clock.GetUtcNow();
        var before = _unsaved ?? Read() ?? new Memory(_location, now, [], []);
        var present = listed.ToHashSet();
        var gone = new List<MissingPoint>();
        foreach (var id in before.Points.Except(present))
        {
            // The listing may be older than the file.
            if (await reader.FindAsync(layout.Manifest(id), cancellationToken) is null)
            {
                gone.Add(new MissingPoint(id, before.Points.Max()));
            }
            else
            {
                present.Add(id);
            }
        }

        // Dr refills a copy at once, so a point that is back there does not show that the cause is fixed.
        var missing = before.Missing.Where(point => copy is not null || !present.Contains(point.Id)).ToList();
        if (missing.Count + gone.Count > 0)
        {
            var markers = await StoreMarkers.ReadAsync(reader, layout, cancellationToken);
            var pruned = markers.IdsOf(StoreMarkers.Pruned);
            var accepted = markers.IdsOf(StoreMarkers.Accepted);

            // After such a long time, the markers of the first prunes may have expired.
            var isOutdated = now - before.SeenAt > StoreMarkers.Lifetime && pruned.Count > 0;
            missing = [.. (isOutdated ? missing : gone.Concat(missing)).DistinctBy(point => point.Id)];
            missing.RemoveAll(point => pruned.Contains(point.Id) || accepted.Any(id => id > point.NewestThen));
        }

        var after = new Memory(_location, now, [.. present.Order()], missing);
        if (
            _unsaved is not null
            || !after.Points.SequenceEqual(before.Points)
            || !after.Missing.SequenceEqual(before.Missing)
            || (now - before.SeenAt).Days != 0
        )
        {
            _unsaved = TryWrite(after) ? null : after;
        }

        return missing.Count == 0 ? null : Vanished([.. missing.Select(point => point.Id).OrderDescending()]);
    }

    private Finding Vanished(IReadOnlyList<RecoveryPointId> ids) =>
        new(
            Severity.Critical,
            copy is null ? Code : Codes.Copy.PointsVanished,
            $"{layout.Cluster}",
            $"{ids.Count} {(ids.Count == 1 ? "point" : "points")} disappeared from {reader.Description} without a prune: "
                + string.Join(", ", ids.Take(Named))
                + (ids.Count > Named ? " and older ones" : ""),
            "check that the store's disk is mounted, and what else deletes there; a versioned bucket may still have the points (runbooks/store-lost.md). "
                + $"To accept the loss, run `dr-service backup {layout.Cluster} --accept {_acceptValue}`"
        );

    // A store at another location is a new store.
    private Memory? Read()
    {
        try
        {
            return
                File.Exists(_file)
                && JsonSerializer.Deserialize<Memory>(File.ReadAllBytes(_file), DrJson.Options) is { } memory
                && memory.Location == _location
                ? memory
                : null;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or JsonException)
        {
            return null;
        }
    }

    private bool TryWrite(Memory memory)
    {
        var temporary = $"{_file}.{Path.GetRandomFileName()}";
        try
        {
            // The mode applies only to the last directory of a path.
            Directory.CreateDirectory(state, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
            Directory.CreateDirectory(Path.GetDirectoryName(_file)!);
            using (var stream = new FileStream(temporary, FileMode.CreateNew))
            {
                stream.Write(DrJson.ToBytes(memory));
                stream.Flush(flushToDisk: true);
            }

            File.Move(temporary, _file, overwrite: true);
            return true;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            if (File.Exists(temporary))
            {
                File.Delete(temporary);
            }

            return false;
        }
    }

    private sealed record Memory(
        string Location,
        DateTimeOffset SeenAt,
        IReadOnlyList<RecoveryPointId> Points,
        IReadOnlyList<MissingPoint> Missing
    );

    /// <param name="NewestThen">The newest point when this one was last seen. Only a later backup can accept its loss.</param>
    private sealed record MissingPoint(RecoveryPointId Id, RecoveryPointId NewestThen);
}

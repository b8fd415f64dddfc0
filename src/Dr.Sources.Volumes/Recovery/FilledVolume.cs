using System.Text.Json;
using Dr.Findings;
using Dr.Infrastructure.Hosts;
using Dr.Json;

namespace Dr.Sources.Volumes.Recovery;

/// <param name="Volume">The PersistentVolume that has the files.</param>
internal sealed record FilledVolume(string Claim, string Volume)
{
    /// <summary>Nothing was restored into the volume, because it held data or may do so.</summary>
    public bool IsKept { get; init; }

    /// <summary>It was mounted, but Dr could not log in to that node.</summary>
    public bool IsUnread { get; init; }

    /// <summary>It is a directory of one node, and has no node affinity.</summary>
    public bool IsUnpinned { get; init; }

    /// <summary>Each as <c>NAMESPACE/CLAIM:PATH</c>, or as <c>PersistentVolume/NAME</c>.</summary>
    public IReadOnlyList<string> OldData { get; init; } = [];

    /// <summary>The extended attributes that its file system has not accepted.</summary>
    public IReadOnlyList<string> RefusedAttributes { get; init; } = [];

    /// <summary>See <see cref="CloneFiles"/>.</summary>
    public IReadOnlyList<Finding> OfClone { get; init; } = [];

    /// <returns>Null if no earlier attempt has saved it.</returns>
    public static async Task<FilledVolume?> LoadAsync(string file, CancellationToken cancellationToken) =>
        File.Exists(file)
            ? JsonSerializer.Deserialize<FilledVolume>(
                await File.ReadAllBytesAsync(file, cancellationToken),
                DrJson.Options
            )
            : null;

    public Task SaveAsync(string file, TimeProvider clock) =>
        new LocalHost("this machine", clock).PutAsync(
            file,
            new MemoryStream(DrJson.ToBytes(this)),
            CancellationToken.None
        );
}

internal sealed record FilledVolumes(IReadOnlyList<FilledVolume> Volumes);

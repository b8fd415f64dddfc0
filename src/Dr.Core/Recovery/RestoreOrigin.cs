namespace Dr.Recovery;

/// <summary>
/// The source of the data: a point, a file from standard tools (an etcdctl snapshot, a mariadb-dump dump), or the running members of
/// the cluster. Exactly one of the three is set.
/// </summary>
/// <param name="File">Absolute path.</param>
/// <param name="Replaced">The members that get their data from the others, with commas.</param>
public sealed record RestoreOrigin(RecoveryPointId? Point = null, string? File = null, string? Replaced = null)
{
    /// <summary>The moment up to which changes are replayed on the point; null if none was asked for.</summary>
    public DateTimeOffset? At { get; init; }

    /// <summary>Where the replay of each source ends, as <c>etcd=42,mysql=10000000911</c>; null without <see cref="At"/>.</summary>
    public string? Offsets { get; init; }

    public override string ToString() =>
        At is { } at && Offsets is not ""
            ? $"{Point} with the changes up to {at.UtcDateTime:yyyy-MM-dd'T'HH:mm:ss.fff'Z'}"
            : Point?.ToString() ?? File ?? (Replaced is null ? "" : $"the running members, for {Replaced}");
}

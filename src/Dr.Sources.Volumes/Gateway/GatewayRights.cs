namespace Dr.Sources.Volumes.Gateway;

/// <summary>What the client of a gateway may do besides reading.</summary>
/// <param name="Types">The types of files that it may add.</param>
internal sealed record GatewayRights(ResticWriter? Writer, IReadOnlyList<string> Types)
{
    public static GatewayRights Read { get; } = new(null, []);

    /// <summary>Null if it may delete nothing.</summary>
    public Func<ResticFile, CancellationToken, Task>? DeleteAsync { get; init; }

    /// <summary>Null if it may read at any time.</summary>
    public IPackReads? Reads { get; init; }

    /// <summary>Files that it sees in addition to the stored ones.</summary>
    public IReadOnlyDictionary<ResticFile, byte[]> Overlay { get; init; } = new Dictionary<ResticFile, byte[]>();

    /// <summary>Enough for a backup.</summary>
    public static GatewayRights Append(ResticWriter writer) =>
        new(writer, [ResticFile.Data, ResticFile.Index, ResticFile.Snapshots]);
}

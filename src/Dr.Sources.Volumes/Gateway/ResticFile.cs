namespace Dr.Sources.Volumes.Gateway;

/// <summary>One file of a restic repository.</summary>
/// <param name="Type">One of the constants.</param>
/// <param name="Id">The SHA-256 of its content; empty for the configuration.</param>
internal readonly record struct ResticFile(string Type, string Id)
{
    public const string Config = "config";
    public const string Data = "data";
    public const string Index = "index";

    /// <summary>Dr's own file beside an index, see <see cref="PackList"/>. Its id is that of the index, a dot, and its own SHA-256.</summary>
    public const string Packs = "packs";
    public const string Keys = "keys";
    public const string Locks = "locks";
    public const string Snapshots = "snapshots";

    public static ResticFile Configuration { get; } = new(Config, "");

    /// <summary>What its bytes must have. The configuration has none.</summary>
    public Digest Digest => Digest.FromHash(Convert.FromHexString(Id[^64..]));

    /// <summary>Its id; for a pack list, that of its index.</summary>
    public string OwnerId => Type == Packs ? Id[..64] : Id;

    public static bool IsFolder(string type) => type is Data or Index or Keys or Locks or Snapshots;

    /// <summary>Reads a path of the REST protocol, or a path in the repository. Null for any other.</summary>
    public static ResticFile? Parse(string path) =>
        path.Split('/') switch
        {
            [Config] => Configuration,
            [var type, var id] when IsFolder(type) && IsId(id) => new ResticFile(type, id),
            [Data, var folder, var id] when IsId(id) && folder == id[..2] => new ResticFile(Data, id),
            _ => null,
        };

    /// <summary>As <see cref="Parse"/>, and also a pack list, which the REST protocol does not serve.</summary>
    public static ResticFile? ParseStored(string path) =>
        path.Split('/', '.') is [Index, var index, var digest, Packs] && IsId(index) && IsId(digest)
            ? new ResticFile(Packs, $"{index}.{digest}")
            : Parse(path);

    /// <summary>Its path in the repository.</summary>
    public override string ToString() =>
        Type switch
        {
            Config => Config,
            Packs => $"{Index}/{Id}.{Packs}",
            Data => $"{Data}/{Id[..2]}/{Id}",
            _ => $"{Type}/{Id}",
        };

    private static bool IsId(string text) => text.Length == 64 && text.All(char.IsAsciiHexDigitLower);
}

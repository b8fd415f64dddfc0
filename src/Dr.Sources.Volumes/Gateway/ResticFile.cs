namespace Dr.Sources.Volumes.Gateway;

/// <summary>One file of a restic repository.</summary>
/// <param name="Type">One of the constants.</param>
/// <param name="Id">The SHA-256 of its content; empty for the configuration.</param>
internal readonly record struct ResticFile(string Type, string Id)
{
    public const string Config = "config";
    public const string Data = "data";
    public const string Index = "index";
    public const string Keys = "keys";
    public const string Locks = "locks";
    public const string Snapshots = "snapshots";

    public static ResticFile Configuration { get; } = new(Config, "");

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

    /// <summary>Its path in the repository.</summary>
    public override string ToString() =>
        Type switch
        {
            Config => Config,
            Data => $"{Data}/{Id[..2]}/{Id}",
            _ => $"{Type}/{Id}",
        };

    private static bool IsId(string text) => text.Length == 64 && text.All(char.IsAsciiHexDigitLower);
}

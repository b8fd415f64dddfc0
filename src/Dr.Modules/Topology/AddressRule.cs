namespace Dr.Modules.Topology;

/// <summary>How to restore addresses or ports that the captured cluster had allocated.</summary>
/// <param name="Clear">Remove them, so that the cluster allocates new ones.</param>
/// <param name="Map">Replacements by captured value. Unlisted values are kept.</param>
public sealed record AddressRule(bool Clear, IReadOnlyDictionary<string, string> Map)
{
    public static AddressRule Keep { get; } = new(false, new Dictionary<string, string>());

    public static AddressRule Cleared { get; } = new(true, new Dictionary<string, string>());

    /// <summary>What to take instead of an address; null: none.</summary>
    public string? For(string captured) => Clear ? null : Map.GetValueOrDefault(captured, captured);

    public override string ToString() =>
        Clear ? "clear"
        : Map.Count == 0 ? "keep"
        : $"keep, {Map.Count} mapped";
}

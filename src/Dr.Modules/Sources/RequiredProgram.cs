using System.Text.Json.Serialization;
using System.Text.RegularExpressions;

namespace Dr.Modules.Sources;

/// <summary>A program that a source needs on this machine.</summary>
/// <param name="Path">Null if it was not found.</param>
/// <param name="Hint">Where to get it.</param>
public sealed partial record RequiredProgram(string Name, string Purpose, string? Path, string Hint)
{
    public string? Version { get; init; }

    /// <summary>The machine that it was fetched from; null if it is installed here.</summary>
    public string? Origin { get; init; }

    /// <summary>As recorded when it was fetched.</summary>
    public string? Sha256 { get; init; }

    /// <summary>False if points are proven without it.</summary>
    public bool IsRequired { get; init; } = true;

    /// <summary>The part whose proof runs it; null if none does.</summary>
    [JsonIgnore]
    public string? ProvesPart { get; init; }

    /// <summary>The newest minor version whose data it can prove; null if that is its own.</summary>
    [JsonIgnore]
    public Version? Reads { get; init; }

    /// <summary>Null if the text has no version.</summary>
    public static Version? MinorOf(string? version) =>
        System.Version.TryParse(Minor().Match(version ?? "").Value, out var parsed) ? parsed : null;

    [GeneratedRegex(@"[0-9]+\.[0-9]+")]
    private static partial Regex Minor();
}

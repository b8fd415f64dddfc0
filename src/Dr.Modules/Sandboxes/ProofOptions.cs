using Dr.Infrastructure.Yaml;
using Dr.Modules.Restores;

namespace Dr.Modules.Sandboxes;

/// <summary>How points of a cluster are proven on this machine.</summary>
public sealed record ProofOptions
{
    /// <summary>The sandbox's parent folder; null for <c>proof</c> in the state folder.</summary>
    public string? Directory { get; init; }

    /// <value>2 hours. A proof that takes longer is stopped, and is inconclusive.</value>
    public TimeSpan Deadline { get; init; } = TimeSpan.FromHours(2);

    /// <value>30 days: how often every stored byte is read again.</value>
    public TimeSpan RereadEvery { get; init; } = TimeSpan.FromDays(30);

    /// <summary>The parts that are not tried. A point whose data are not all tried is never proven.</summary>
    public IReadOnlyList<string> ExcludedParts { get; init; } = [];

    /// <summary>The folders of stock programs, by <see cref="PartDefinition.ProofPrograms"/>.</summary>
    public IReadOnlyDictionary<string, string> Binaries { get; init; } = new Dictionary<string, string>();

    /// <summary>Further folders in which to look for the servers that check the databases on volumes.</summary>
    public IReadOnlyList<string> DatabaseServers { get; init; } = [];

    /// <summary>Where the programs that were copied from the cluster are kept, in one folder for each key of <see cref="Binaries"/>.</summary>
    public string? Fetched { get; init; }

    /// <summary>The bytes per second at which the store is read; null if unlimited.</summary>
    public long? Bandwidth { get; init; }

    /// <summary>Null to search the PATH, and where packages put servers.</summary>
    public string? FolderOf(string programs) =>
        Binaries.GetValueOrDefault(programs)
        ?? (
            Fetched is not null && Path.Combine(Fetched, programs) is var folder && System.IO.Directory.Exists(folder)
                ? folder
                : null
        );

    public static ProofOptions Bind(YamlSection section, IEnumerable<PartDefinition> parts)
    {
        var defaults = new ProofOptions();
        var optional = parts.Where(part => part.ProofPrograms is not null).ToList();
        var names = optional.ConvertAll(part => part.Name);
        var wanted = section.Values("parts", YamlValues.OneOf(names));
        var binaries = section.SectionOrEmpty("binaries");
        return new ProofOptions
        {
            Directory = section.OptionalPath("directory"),
            Deadline = section.Optional("deadline", YamlValues.Duration, defaults.Deadline),
            RereadEvery = section.Optional("rereadEvery", AtLeastADay, defaults.RereadEvery),
            ExcludedParts = wanted.Count > 0 ? [.. names.Except(wanted)] : [],
            DatabaseServers = section.Values("databaseServers", section.PathOf),
            Binaries = optional
                .Select(part => (Key: part.ProofPrograms!, Folder: binaries.OptionalPath(part.ProofPrograms!)))
                .Where(entry => entry.Folder is not null)
                .ToDictionary(entry => entry.Key, entry => entry.Folder!),
        };
    }

    private static TimeSpan AtLeastADay(string text) =>
        YamlValues.Duration(text) is var time && time >= TimeSpan.FromDays(1)
            ? time
            : throw new FormatException($"'{text}' must be 1d or more");
}

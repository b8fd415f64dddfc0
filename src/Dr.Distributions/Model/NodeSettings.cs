using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Dr.Infrastructure.KeyMaterial;
using Dr.Json;

namespace Dr.Distributions.Model;

/// <summary>The files of one node, and the settings that they and its unit amount to. They hold secrets. Pure.</summary>
public sealed class NodeSettings(Distribution distribution, IReadOnlyList<BundleFile> files)
{
    public const string PasswordFile = "/etc/rancher/node/password";

    public IReadOnlyList<BundleFile> Files => files;

    public UnitSettings Unit =>
        field ??= Find(UnitSettings.Path) is { } file
            ? JsonSerializer.Deserialize<UnitSettings>(file.Content.Span, DrJson.Options)!
            : UnitSettings.None;

    public string ConfigFile =>
        Unit.Environment.GetValueOrDefault(distribution.Variable("CONFIG_FILE"))
        ?? Unit.Arguments().LastOrDefault(flag => flag.Key == "config").Value
        ?? $"{distribution.ConfigFolder}/config.yaml";

    /// <summary>In the order in which they are merged.</summary>
    public IEnumerable<BundleFile> ConfigFiles =>
        files
            .Where(file =>
                file.Path == ConfigFile
                || (
                    Path.GetDirectoryName(file.Path) == $"{ConfigFile}.d"
                    && Path.GetExtension(file.Path).ToLowerInvariant() is ".yaml" or ".yml"
                )
            )
            .OrderBy(file => file.Path, StringComparer.Ordinal);

    /// <summary>Those of the files, without the arguments.</summary>
    public IEnumerable<(string Key, JsonNode? Value)> Entries =>
        ConfigFiles.SelectMany(file => ConfigText.Entries(KeyReading.Text(file)));

    public string DataDirectory => Value("data-dir")?.TrimEnd('/') ?? $"/var/lib/rancher/{distribution.Name}";

    public string ServerFolder => $"{DataDirectory}/server";

    /// <summary>RKE2 has no setting for it.</summary>
    public int ApiPort =>
        int.TryParse(Value("https-listen-port"), CultureInfo.InvariantCulture, out var port) ? port : 6443;

    public bool IsProvisionedByRancher => ConfigFiles.Any(file => Path.GetFileName(file.Path) == "50-rancher.yaml");

    public static BundleFile NewFile(string path, string text) =>
        new(path, UnixFileMode.UserRead | UnixFileMode.UserWrite, "root", "root", Encoding.UTF8.GetBytes(text));

    public static BundleFile FileOf(UnitSettings unit) =>
        NewFile(UnitSettings.Path, JsonSerializer.Serialize(unit, DrJson.Options));

    public BundleFile? Find(string path) => files.FirstOrDefault(file => file.Path == path);

    /// <summary>A setting with a single value; null if it is not set. Arguments override files, and files override variables.</summary>
    public string? Value(string key) =>
        (
            Unit.Arguments().LastOrDefault(flag => flag.Key == key).Value
            ?? Entries.LastOrDefault(entry => entry.Key == key).Value?.ToString()
            ?? Unit.Environment.GetValueOrDefault(
                distribution.Variable(key == "server" ? "URL" : key.Replace('-', '_').ToUpperInvariant())
            )
        )
            is { Length: > 0 } value
            ? value
            : null;
}

using System.Text.RegularExpressions;

namespace Dr.Sources.Volumes.Engines.MySql;

/// <summary>The options without which a server cannot open its data. None of them names a directory, a host or a secret. Pure.</summary>
internal static partial class MySqlSettings
{
    public const string DataFiles = "innodb_data_file_path";

    private const string Plugins = "plugin_load";
    private const string TimeZone = "time_zone";

    private static readonly string[] s_variables = [DataFiles, "innodb_page_size", "lower_case_table_names"];

    /// <param name="probe">What <c>probe.sh</c> has printed, by name.</param>
    public static Dictionary<string, string> Of(ILookup<string, string> probe) =>
        s_variables
            .Select(name => KeyValuePair.Create(name, probe[name].FirstOrDefault("")))
            .Append(new(Plugins, string.Join(';', probe["library"].Where(name => DataPlugin().IsMatch(name)))))
            .Where(IsAllowed)
            .Concat(probe[TimeZone].Where(zone => zone != "00:00").Select(zone => KeyValuePair.Create(TimeZone, zone)))
            .ToDictionary();

    /// <summary>The statement that gives a session the zone of the server; null if it is unknown or UTC.</summary>
    public static string? SetTimeZone(IReadOnlyDictionary<string, string>? recorded) =>
        recorded?.GetValueOrDefault(TimeZone) is { } zone && ZoneName().IsMatch(zone)
            ? $"SET time_zone = '{(char.IsAsciiDigit(zone[0]) ? "+" : "")}{zone}'"
            : null;

    public static IEnumerable<string> Options(IReadOnlyDictionary<string, string>? recorded) =>
        recorded?.Where(IsAllowed).Select(setting => $"--{setting.Key}={setting.Value}") ?? [];

    private static bool IsAllowed(KeyValuePair<string, string> setting) =>
        (setting.Key == Plugins || s_variables.Contains(setting.Key)) && PlainValue().IsMatch(setting.Value);

    // Compression, data types, and the storage engines that keep their tables in the data directory.
    [GeneratedRegex(@"^(provider_\w+|type_\w+|ha_(archive|blackhole|mroonga|rocksdb))\.so$")]
    private static partial Regex DataPlugin();

    [GeneratedRegex(@"^[\w/:+-]{1,100}\z")]
    private static partial Regex ZoneName();

    [GeneratedRegex(@"^[\w.:;]{1,1000}\z")]
    private static partial Regex PlainValue();
}

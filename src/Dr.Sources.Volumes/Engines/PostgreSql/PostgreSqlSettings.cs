using System.Text.RegularExpressions;

namespace Dr.Sources.Volumes.Engines.PostgreSql;

/// <summary>The settings that give the data of a server its meaning. None of them names a command, a host or a secret.</summary>
internal sealed partial class PostgreSqlSettings
{
    public const string SearchPath = "search_path";

    private const string Preload = "shared_preload_libraries";

    // The files are untrusted.
    private const int MaxFiles = 50;
    private const int MaxFileBytes = 1 << 20;

    // The function of an index may depend on these, although it is declared immutable.
    private static readonly string[] s_ofSession =
    [
        .. "timezone timezone_abbreviations datestyle intervalstyle lc_monetary lc_numeric lc_time".Split(' '),
        .. "default_text_search_config extra_float_digits bytea_output xmlbinary xmloption".Split(' '),
        .. "array_nulls standard_conforming_strings".Split(' '),
    ];

    private readonly Dictionary<string, string> _values = [];
    private readonly string _data;
    private int _files;

    /// <param name="data">The restored data directory, whose configuration files count for what was not recorded.</param>
    /// <param name="recorded">Null if the backup has not asked the server.</param>
    public PostgreSqlSettings(string data, IReadOnlyDictionary<string, string>? recorded)
    {
        _data = Path.GetFullPath(data);
        ReadFile(Path.Join(_data, "postgresql.conf"));
        ReadFile(Path.Join(_data, "postgresql.auto.conf"));
        AreCertain = recorded is not null;
        foreach (var (name, value) in recorded?.AsEnumerable() ?? [])
        {
            _values[name] = value;
        }
    }

    /// <summary>Prints <c>NAME=VALUE</c> for the server. Its catalog has the settings of databases and roles.</summary>
    public static string Query { get; } =
        $"""
            SELECT lower(name) || '=' || setting FROM pg_settings
            WHERE lower(name) IN ('{Preload}', '{string.Join("', '", s_ofSession)}')
              AND source NOT IN ('database', 'user', 'database user', 'client', 'default')
            """;

    /// <summary>False if the server may have had others, on its command line or in files elsewhere.</summary>
    public bool AreCertain { get; }

    public IReadOnlyDictionary<string, string> OfServer => _values;

    /// <summary>Without a directory, so that they are taken from the server's own.</summary>
    public IEnumerable<string> Libraries =>
        _values
            .GetValueOrDefault(Preload, "")
            .Split(',')
            .Select(name => Path.GetFileName(name.Trim(' ', '"')))
            .Where(name => LibraryName().IsMatch(name));

    public static bool IsOfSession(string name) => s_ofSession.Contains(name);

    /// <summary>Reads lines of the form <c>NAME=VALUE</c>. The last value of a name counts.</summary>
    public static Dictionary<string, string> Parse(IEnumerable<string> lines)
    {
        var values = new Dictionary<string, string>();
        foreach (var words in lines.Select(line => line.Split('=', 2)))
        {
            var name = words[0].ToLowerInvariant();
            if (words is [_, { Length: <= 1000 } value] && (IsOfSession(name) || name is Preload or SearchPath))
            {
                values[name] = value;
            }
        }

        return values;
    }

    /// <summary>The settings in the lines of a configuration file.</summary>
    public static IEnumerable<(string Name, string Value)> In(IEnumerable<string> lines) =>
        from line in lines
        let setting = Setting().Match(line)
        where setting.Success
        select (setting.Groups["name"].Value.ToLowerInvariant(), setting.Groups["value"].Value);

    private void ReadFile(string file)
    {
        if (
            !IsInData(file)
            || ++_files > MaxFiles
            || new FileInfo(file) is not { Exists: true, Length: < MaxFileBytes }
        )
        {
            return;
        }

        foreach (var (name, value) in In(File.ReadLines(file)))
        {
            Take(name, value, Path.GetFullPath(value, Path.GetDirectoryName(file)!));
        }
    }

    /// <param name="path">What the value means if it names a file.</param>
    private void Take(string name, string value, string path)
    {
        if (name is "include" or "include_if_exists")
        {
            ReadFile(path);
        }
        else if (name == "include_dir" && IsInData(path) && Directory.Exists(path))
        {
            foreach (var file in Directory.GetFiles(path, "*.conf").Order(StringComparer.Ordinal))
            {
                ReadFile(file);
            }
        }
        else
        {
            _values[name] = value;
        }
    }

    private bool IsInData(string path) => path.StartsWith($"{_data}/", StringComparison.Ordinal);

    [GeneratedRegex(@"^\s*(?<name>(?>[\w.]+))(?>\s*=?\s*)(?:'(?<value>[^'\0]{0,1000})'|(?<value>[^\s#'\0]{1,1000}))")]
    private static partial Regex Setting();

    [GeneratedRegex(@"^\w[\w.-]*\z")]
    private static partial Regex LibraryName();
}

using System.Text.RegularExpressions;

namespace Dr.Sources.Volumes.Engines.Redis;

/// <summary>The names of a server's data files, and which of them it loads. Pure.</summary>
internal static partial class RedisFiles
{
    public const string DefaultDump = "dump.rdb";

    private const string Manifest = ".manifest";

    /// <summary>Whether a file belongs to an AOF with several parts, as Redis 7 and Valkey write it.</summary>
    public static bool IsPart(string path) => PartSuffix().IsMatch(path);

    public static bool IsAppendOnly(string path) =>
        (IsPart(path) || path.EndsWith(".aof", StringComparison.Ordinal)) && !IsTemporary(path);

    /// <param name="files">Those in its directory and one level below, relative to that directory.</param>
    /// <param name="settings">As far as they are known.</param>
    /// <returns>Null if it has no data.</returns>
    public static Source? Select(IReadOnlyList<string> files, IReadOnlyDictionary<string, string> settings)
    {
        var appends = settings.GetValueOrDefault("appendonly");
        if (appends != "no" && FindAppendOnly(files, settings) is { } found)
        {
            return found;
        }

        if (appends == "yes")
        {
            return new Source(SourceKind.AppendOnly, "appendonly.aof");
        }

        var dump =
            settings.GetValueOrDefault("dbfilename")
            ?? files
                .OrderBy(file => file != DefaultDump)
                .FirstOrDefault(file => Dump().IsMatch(file) && !IsTemporary(file));
        return dump is not null && files.Contains(dump) ? new Source(SourceKind.Dump, dump) : null;
    }

    /// <summary>The options with which a server loads a file that is in <c>data</c> below its working directory.</summary>
    public static string[] OptionsFor(Source source)
    {
        var name = Path.GetFileName(source.File);
        var directory = Path.GetDirectoryName($"./data/{source.File}")!;
        return source.Kind switch
        {
            SourceKind.Dump => ["--dir", directory, "--dbfilename", name],
            SourceKind.AppendOnly => ["--dir", directory, "--appendonly", "yes", "--appendfilename", name],
            _ =>
            [
                "--dir",
                $"{directory}/..",
                "--appenddirname",
                Path.GetFileName(directory),
                "--appendonly",
                "yes",
                "--appendfilename",
                name[..^Manifest.Length],
            ],
        };
    }

    private static Source? FindAppendOnly(IReadOnlyList<string> files, IReadOnlyDictionary<string, string> settings)
    {
        var name = settings.GetValueOrDefault("appendfilename", "appendonly.aof");
        var usual = $"{settings.GetValueOrDefault("appenddirname", "appendonlydir")}/{name}{Manifest}";
        var manifests = files.Where(IsPart).Select(part => PartSuffix().Replace(part, Manifest)).ToList();
        if (files.Contains(usual) || manifests.Contains(usual))
        {
            return new Source(SourceKind.Manifest, usual);
        }

        if (manifests.Count > 0 && !files.Contains(name))
        {
            return new Source(SourceKind.Manifest, manifests[0]);
        }

        var single = files.Contains(name)
            ? name
            : files.FirstOrDefault(file => IsAppendOnly(file) && !file.Contains('/'));
        return single is null ? null : new Source(SourceKind.AppendOnly, single);
    }

    private static bool IsTemporary(string path) =>
        Path.GetFileName(path).StartsWith("temp-", StringComparison.Ordinal);

    [GeneratedRegex(@"\.[0-9]+\.(base\.rdb|base\.aof|incr\.aof)$")]
    private static partial Regex PartSuffix();

    [GeneratedRegex(@"^[^/]+\.rdb$")]
    private static partial Regex Dump();

    /// <summary>The file with which a server starts loading. It may be missing.</summary>
    internal sealed record Source(SourceKind Kind, string File);

    internal enum SourceKind
    {
        Dump,
        AppendOnly,
        Manifest,
    }
}

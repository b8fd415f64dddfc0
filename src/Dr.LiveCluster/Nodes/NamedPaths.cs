using System.Text.RegularExpressions;

namespace Dr.LiveCluster.Nodes;

/// <summary>Finds the files that a configuration names. Pure.</summary>
public static partial class NamedPaths
{
    // Elsewhere, paths lead to logs, sockets or data.
    private static readonly string[] s_configuration = ["/etc", "/opt", "/srv"];

    // These belong to the operating system of the new machine.
    private static readonly string[] s_system =
    [
        "/etc/ssl",
        "/etc/pki",
        "/etc/ca-certificates",
        "/etc/localtime",
        "/etc/timezone",
        "/etc/hosts",
        "/etc/resolv.conf",
    ];

    /// <summary>The absolute paths that are values in a configuration text.</summary>
    public static IEnumerable<string> In(string text) =>
        AbsoluteReference().Matches(text).Select(match => Path.GetFullPath(match.Groups["path"].Value));

    public static bool IsConfiguration(string path) =>
        s_configuration.Any(folder => IsBelow(path, folder))
        && !s_system.Any(folder => path == folder || IsBelow(path, folder));

    public static bool IsBelow(string path, string folder) => path.StartsWith($"{folder}/", StringComparison.Ordinal);

    [GeneratedRegex("""[:=] *["']?(?<path>/[\w.@+-][\w./@+-]*)""")]
    private static partial Regex AbsoluteReference();
}

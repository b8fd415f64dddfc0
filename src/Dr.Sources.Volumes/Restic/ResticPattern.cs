using System.Text.RegularExpressions;

namespace Dr.Sources.Volumes.Restic;

/// <summary>The patterns of restic's <c>--include</c> and <c>--exclude</c>. Pure.</summary>
internal static partial class ResticPattern
{
    /// <summary>A pattern that matches only this path.</summary>
    public static string Literal(string path) => Special().Replace(path, "\\$0");

    [GeneratedRegex(@"[\\\[\]*?]")]
    private static partial Regex Special();
}

using System.Text;
using System.Text.RegularExpressions;

namespace Dr.Sources.Volumes.Editing;

/// <summary>The name of a file in restic's trees, which quote it as Go's <c>strconv.Quote</c> does. Pure.</summary>
/// <remarks>A key has one character for each byte of the name, so keys sort as restic requires, also if a name is not valid UTF-8.</remarks>
internal static partial class TreeName
{
    public static string KeyOf(string name) => Encoding.Latin1.GetString(Encoding.UTF8.GetBytes(name));

    public static string KeyOfQuoted(string quoted) => Escape().Replace(KeyOf(quoted), match => Unescape(match.Value));

    public static string TextOf(string key) => Encoding.UTF8.GetString(Encoding.Latin1.GetBytes(key));

    public static string Quote(string key) =>
        string.Concat(
            key.Select(letter => letter is '\\' or '"' or < ' ' or > '~' ? $"\\x{(int)letter:x2}" : $"{letter}")
        );

    private static string Unescape(string escape) =>
        escape[1] switch
        {
            'x' => $"{(char)Convert.ToInt32(escape[2..], 16)}",
            'u' or 'U' => KeyOf(char.ConvertFromUtf32(Convert.ToInt32(escape[2..], 16))),
            _ => "abfnrtv".IndexOf(escape[1], StringComparison.Ordinal) is >= 0 and var control
                ? $"{"\a\b\f\n\r\t\v"[control]}"
                : escape[1..],
        };

    [GeneratedRegex(@"\\(x.{2}|u.{4}|U.{8}|.)")]
    private static partial Regex Escape();
}

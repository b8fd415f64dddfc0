using System.Text.RegularExpressions;

namespace Dr.Infrastructure.Hosts;

/// <summary>Parses the output of <c>systemctl show</c> and environment files, as systemd.exec(5) describes them. Pure.</summary>
internal static partial class UnitSyntax
{
    /// <summary>The variables of an <c>Environment=</c> property.</summary>
    public static IEnumerable<KeyValuePair<string, string>> Variables(string property) =>
        from word in Words(property)
        let pair = word.Split('=', 2)
        where pair.Length == 2
        select KeyValuePair.Create(pair[0], pair[1]);

    /// <summary>The variables of an environment file, in order.</summary>
    public static IEnumerable<KeyValuePair<string, string>> EnvironmentFile(string text) =>
        from line in Assignment().Matches(Comment().Replace(text.ReplaceLineEndings("\n"), ""))
        let value = line.Groups["value"].Value.Trim()
        select KeyValuePair.Create(
            line.Groups["name"].Value,
            value.StartsWith('"') || value.StartsWith('\'') ? Unquote(value) : Unescape(value)
        );

    /// <summary>The words of an <c>ExecStart=</c> property, with variables expanded.</summary>
    public static IReadOnlyList<string> Command(string property, IReadOnlyDictionary<string, string> environment)
    {
        var command = Argv().Match(property).Groups[1].Value;
        // systemctl prints arguments without quotes. Quotes that remain are part of a value, unless a shell reads them.
        var words = Shell().IsMatch(command) ? Words(command) : command.Split(' ');
        return
        [
            .. words.SelectMany(word =>
                Variable().Match(word) is { Success: true } whole && whole.Value == word && whole.Groups["bare"].Success
                    ? Words(Expand(word))
                    : [Expand(word)]
            ),
        ];

        string Expand(string word) =>
            Variable()
                .Replace(
                    word,
                    match =>
                        match.Value == "$$" ? "$" : environment.GetValueOrDefault(match.Value.Trim('$', '{', '}'), "")
                );
    }

    private static string[] Words(string text) => [.. Word().Matches(text).Select(word => Unquote(word.Value))];

    private static string Unquote(string text) =>
        Quoted()
            .Replace(
                text,
                match =>
                    match.Value[0] switch
                    {
                        '\'' => match.Value[1..^1],
                        '"' => Unescape(match.Value[1..^1]),
                        _ => Unescape(match.Value),
                    }
            );

    private static string Unescape(string text) => Escape().Replace(text, match => match.Groups[1].Value.TrimEnd('\n'));

    [GeneratedRegex(@"argv\[\]=(.*?) ; ignore_errors=")]
    private static partial Regex Argv();

    [GeneratedRegex(@"^\S*\b(ba|da)?sh -\w*c ")]
    private static partial Regex Shell();

    [GeneratedRegex(@"\$\$|\$\{\w+\}|(?<bare>\$\w+)")]
    private static partial Regex Variable();

    [GeneratedRegex("""(?:"(?:\\.|[^"\\])*"|'[^']*'|\\.|\S)+""", RegexOptions.Singleline)]
    private static partial Regex Word();

    [GeneratedRegex("""(?:"(?:\\.|[^"\\])*"|'[^']*'|\\.)""", RegexOptions.Singleline)]
    private static partial Regex Quoted();

    [GeneratedRegex(@"\\(.)", RegexOptions.Singleline)]
    private static partial Regex Escape();

    [GeneratedRegex(@"^[ \t]*[#;].*$", RegexOptions.Multiline)]
    private static partial Regex Comment();

    [GeneratedRegex(
        """^[ \t]*(?<name>\w+)[ \t]*=[ \t]*(?<value>(?:"(?:\\.|[^"\\])*"|'[^']*')?(?:\\.|[^\n\\])*)""",
        RegexOptions.Multiline | RegexOptions.Singleline
    )]
    private static partial Regex Assignment();
}

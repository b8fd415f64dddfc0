using System.Text.RegularExpressions;

namespace Dr.Architecture.Tests;

/// <summary>Finds long shell scripts in the strings of a C# file.</summary>
/// <remarks>
/// Strings that are joined with <c>+</c> count as one, and so do the constants of the same file that they name or interpolate.
/// Text that is joined in any other way, or across files, is measured piece by piece.
/// </remarks>
internal sealed partial class InlineShell
{
    private const int MinLines = 10;

    private const string Literal = """"
        \$*(?<quotes>"{3,})(?<raw>(?s:.*?))\k<quotes>|(?:\$@|@\$?)"(?<raw>(?:[^"]|"")*)"|\$?"(?<escaped>(?:\\.|[^"\\\n])*)"
        """";

    private const string Term = $@"(?:{Literal}|(?<name>\b[A-Za-z_]\w*))";

    private readonly string _source;
    private readonly List<Group> _expressions = [];
    private readonly Dictionary<string, string> _constants = [];

    public InlineShell(string source)
    {
        _source = source;
        foreach (var match in Expression().Matches(source).Where(match => match.Groups["sum"].Success))
        {
            _expressions.Add(match.Groups["sum"]);
            if (match.Groups["constant"].Success)
            {
                _constants[match.Groups["constant"].Value] = match.Groups["sum"].Value;
            }
        }
    }

    /// <summary>The line on which each script of ten lines or more begins.</summary>
    public IEnumerable<int> LongScripts() =>
        _expressions
            .Where(expression => IsLongScript(Evaluate(expression.Value, [])))
            .Select(expression => _source.AsSpan(0, expression.Index).Count('\n') + 1);

    private static bool IsLongScript(string text)
    {
        var lines = Lines(text);
        if (lines.Length < MinLines)
        {
            return false;
        }

        if (lines[0].StartsWith("#!", StringComparison.Ordinal))
        {
            return ShellInterpreter().IsMatch(lines[0]);
        }

        // A here-document or a quoted argument, such as a long SQL statement, belongs to one command.
        var code = Quoted()
            .Replace(HereDocument().Replace(text, "${start}"), quoted => quoted.Value.Replace('\n', ' '));
        var commands = Lines(code).Where(line => line[0] != '#').ToList();

        // Other languages have a line that looks like shell now and then. In a script, most lines do.
        var recognized = commands.Count(ShellSyntax().IsMatch);
        return recognized >= MinLines || (recognized > 0 && recognized * 2 >= commands.Count);
    }

    private static string[] Lines(string text) =>
        text.Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);

    /// <param name="outer">The constants that are being evaluated. Two types of a file may use one name, which looks like a cycle.</param>
    private string Evaluate(string expression, string[] outer)
    {
        return string.Concat(Operand().Matches(expression).Select(TextOf));

        string TextOf(Match operand)
        {
            if (operand.Groups["name"].Success)
            {
                return Constant(operand.Value) ?? "";
            }

            var text = operand.Groups["raw"].Success
                ? operand.Groups["raw"].Value
                : Escape()
                    .Replace(
                        operand.Groups["escaped"].Value,
                        escape => escape.Value == @"\n" ? "\n" : escape.Value[1..]
                    );
            return Hole().Replace(text, hole => Constant(hole.Groups[1].Value) ?? hole.Value);
        }

        string? Constant(string name) =>
            !outer.Contains(name) && _constants.TryGetValue(name, out var value)
                ? Evaluate(value, [.. outer, name])
                : null;
    }

    /// <summary>A comment, a character, or a sum of strings and names with the constant that it defines.</summary>
    [GeneratedRegex(
        $@"//.*|/\*(?s:.*?)\*/|'(?:\\.|[^'\\])'|(?:\b(?:const|readonly) string (?<constant>\w+) =\s*)?(?<sum>{Term}(?:\s*\+\s*{Term})+|{Literal})"
    )]
    private static partial Regex Expression();

    [GeneratedRegex(Term)]
    private static partial Regex Operand();

    [GeneratedRegex(@"\\.")]
    private static partial Regex Escape();

    [GeneratedRegex(@"\{+(\w+)\}+")]
    private static partial Regex Hole();

    [GeneratedRegex(@"[/ ](ba|da)?sh\b")]
    private static partial Regex ShellInterpreter();

    [GeneratedRegex(@"(?<start><<-?['""]?(?<end>\w+)['""]?[^\n]*)\n(?s:.*?)^\s*\k<end>$", RegexOptions.Multiline)]
    private static partial Regex HereDocument();

    [GeneratedRegex(@"""[^""]*""")]
    private static partial Regex Quoted();

    /// <summary>A keyword, a common command, an assignment, a test, an expansion or a redirection.</summary>
    [GeneratedRegex(
        """
            ^(fi|done|esac|then|do|else)($|[ ;]) | ;[ ]*(then|do)\b | ;;$ | ^case[ ].*[ ]in\b | ^\w+\(\)[ ]*[{(]
            | ^(set[ ]-|(cat|cd|chmod|chown|cp|curl|docker|echo|exec|exit|export|find|grep|install|kill|kubectl|ln|mkdir|mv|printf|read|rm|sed|shift|sleep|sync|systemctl|tar|touch|trap|umask|wait)($|[ ;](?!=)))
            | ^[a-z_]+=(\S*$|["'$]) | (^|[ ])\[[ ].*[ ]\] | "\$[\w@*{(] | =\$[\w{(] | >[ ]?/dev/null | >&[0-9] | <<-?['"]?[A-Z]+
            """,
        RegexOptions.IgnorePatternWhitespace
    )]
    private static partial Regex ShellSyntax();
}

using System.Text.RegularExpressions;
using Dr.Node.Protocol;

namespace Dr.Sources.Volumes.Engines.Redis;

/// <summary>The directives with which a server was started, as far as its container's command and configuration files show them.</summary>
/// <param name="readFile">Returns null for a file that cannot be read.</param>
/// <remarks>They hold passwords. A server overwrites its own arguments, so those that a script file has added are unknown.</remarks>
internal sealed partial class RedisStartup(ProcessEnvironment process, Func<string, Task<string?>> readFile)
{
    private const int MaxFiles = 16;

    // The entry points of Redis Stack, Valkey and Bitnami pass these on.
    private static readonly string[] s_flagVariables = ["REDIS_ARGS", "REDIS_EXTRA_FLAGS", "VALKEY_EXTRA_FLAGS"];

    private readonly List<string[]> _ofFiles = [];
    private readonly List<string[]> _ofArguments = [];
    private readonly HashSet<string> _files = [];
    private bool _hasCommand;
    private bool _lacksFile;

    /// <summary>Whether a directive that was not found has its default.</summary>
    public bool IsComplete => _hasCommand && !_lacksFile;

    public async Task ReadAsync()
    {
        var flags = s_flagVariables.SelectMany(name => Split(process.Variables.GetValueOrDefault(name, "")));
        var words = process.Arguments.SelectMany(WordsOf).Concat(flags).ToList();
        _hasCommand = words.Exists(ServerProgram().IsMatch);
        foreach (var (index, word) in words.Index())
        {
            if (word is ['-', '-', .. var name])
            {
                _ofArguments.Add([.. Split(name), .. words.Skip(index + 1).Take(2)]);
            }
            else if (word.EndsWith(".conf", StringComparison.Ordinal))
            {
                await IncludeAsync(word);
            }
        }
    }

    /// <summary>Adds a configuration file with those that it includes.</summary>
    public async Task IncludeAsync(string file)
    {
        if (!_files.Add(file))
        {
            return;
        }

        if (_files.Count > MaxFiles || await readFile(file) is not { } text)
        {
            _lacksFile = true;
            return;
        }

        foreach (var directive in text.Split('\n').Select(Split))
        {
            _ofFiles.Add(directive);
            if (directive is ["include", var included])
            {
                await IncludeAsync(included);
            }
        }
    }

    /// <summary>The first value of the last such directive; null if there is none.</summary>
    public string? ValueOf(string name) => Named(name).LastOrDefault()?[1];

    /// <summary>The name that the server has for a command; empty if it is disabled.</summary>
    public string NameOf(string command) =>
        Named("rename-command")
            .LastOrDefault(directive => directive[1].Equals(command, StringComparison.OrdinalIgnoreCase))
            ?.ElementAtOrDefault(2)
        ?? command;

    /// <summary>The passwords that the default user may have.</summary>
    public IEnumerable<string> Passwords()
    {
        var ofRules =
            from directive in Named("user")
            where directive[1] == "default"
            from rule in directive
            where rule.StartsWith('>')
            select rule[1..];
        return Named("requirepass").Reverse().Select(directive => directive[1]).Concat(ofRules);
    }

    private static string[] Split(string line) => [.. Word().Matches(line).Select(TextOf)];

    private static string TextOf(Match word) =>
        word.Value.StartsWith('"') ? Escape().Replace(word.Groups["text"].Value, "$1") : word.Groups["text"].Value;

    private IEnumerable<string[]> Named(string name) =>
        _ofFiles
            .Concat(_ofArguments)
            .Where(directive => directive.Length > 1 && directive[0].Equals(name, StringComparison.OrdinalIgnoreCase));

    // The argument of `sh -c` is a script.
    private IEnumerable<string> WordsOf(string argument, int index) =>
        index > 0 && ScriptOption().IsMatch(process.Arguments[index - 1])
            ? Word().Matches(argument).Select(Expand)
            : [argument];

    private string Expand(Match word) =>
        word.Value.StartsWith('\'')
            ? TextOf(word)
            : Variable()
                .Replace(TextOf(word), name => process.Variables.GetValueOrDefault(name.Groups[1].Value, name.Value));

    [GeneratedRegex("""'(?<text>[^']*)'|"(?<text>(?:[^"\\]|\\.)*)"|(?<text>\S+)""")]
    private static partial Regex Word();

    [GeneratedRegex(@"\\(.)")]
    private static partial Regex Escape();

    [GeneratedRegex(@"\$\{?(\w+)\}?")]
    private static partial Regex Variable();

    [GeneratedRegex("^-[eux]*c[eux]*$")]
    private static partial Regex ScriptOption();

    [GeneratedRegex("(redis|valkey)-server$")]
    private static partial Regex ServerProgram();
}

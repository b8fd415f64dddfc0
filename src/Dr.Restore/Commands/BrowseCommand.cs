using System.CommandLine;
using System.Text.RegularExpressions;
using Dr.Catalogs;
using Dr.Errors;
using Dr.Infrastructure.CommandLine;

namespace Dr.Restore.Commands;

/// <summary>A command with the arguments <c>[POINT] [NAME]</c>. Without a point, it reads the newest stored state.</summary>
#pragma warning disable CA1010 // why: Command is enumerable only for collection initialisers; it is never iterated.
internal abstract partial class BrowseCommand : DrCommand
#pragma warning restore CA1010
{
    private readonly Argument<string> _point;
    private readonly Argument<string> _name;

    protected BrowseCommand(ProgramEnvironment environment, string name, string description, Argument<string> item)
        : base(environment, name, description)
    {
        Arguments.Add(_point = RestoreArguments.OptionalPoint(environment));
        _point.Description += "; default: the newest stored state, or that at --at";
        _point.CompletionSources.Add("namespace/", "pvc/");
        Arguments.Add(_name = item);
    }

    /// <summary>Null if the command line has no point, or only a word that may be something else.</summary>
    public string? PointOf(Invocation invocation) =>
        WordsOf(invocation) switch
        {
            [var point, _, ..] => point,
            [var word] when PointSelector.IsRelative(word) || RecoveryPointId.TryParse(word, out _) => word,
            [var word] when !NeedsName(invocation) && PartOfId().IsMatch(word) => word,
            _ => null,
        };

    /// <summary>Whether the command cannot work without a name, so that a single word is that name.</summary>
    protected abstract bool NeedsName(Invocation invocation);

    /// <summary>The positional arguments. The parser assigns them from the left, whatever they mean.</summary>
    protected virtual IReadOnlyList<string> WordsOf(Invocation invocation) =>
        [.. new[] { invocation.Value(_point), invocation.Value(_name) }.OfType<string>()];

    /// <returns>Each is null if it is omitted.</returns>
    protected async Task<(string? Point, string? Name)> ReadArgumentsAsync(
        Invocation invocation,
        CancellationToken cancellationToken
    )
    {
        var words = WordsOf(invocation);
        if (PointOf(invocation) is { } point)
        {
            return (point, words.ElementAtOrDefault(1));
        }

        // A word such as `db` is a name, unless the id of a point ends with it.
        if (words is [var word] && !NeedsName(invocation) && word.All(char.IsAsciiHexDigitLower))
        {
            var ids = await Points.Of(invocation, CopyHint.ClusterOf(invocation)).ListIdsAsync(cancellationToken);
            if (ids.FirstOrDefault(id => $"{id}".EndsWith(word, StringComparison.Ordinal)) is { } match)
            {
                await RefuseIfNameAsync(invocation, word, match, cancellationToken);
                invocation.Note($"'{word}' is the point {match}");
                return (word, null);
            }
        }

        return (null, words.ElementAtOrDefault(0));
    }

    private static async Task RefuseIfNameAsync(
        Invocation invocation,
        string word,
        RecoveryPointId point,
        CancellationToken cancellationToken
    )
    {
        if ((await NameReader.ParserAsync(invocation, word, null, null, cancellationToken)).IsNameOfData(word))
        {
            throw new DrException(
                ErrorCode.Usage,
                $"'{word}' is the name of a claim or a namespace, and also the end of the point {point}",
                $"write pvc/{word}, namespace/{word}, or the whole id"
            );
        }
    }

    // An unset shell variable counts too, because it must not select the newest state.
    [GeneratedRegex(@"^(|\d[-\dTZa-f]*|([TZ-][-\dZ]*)?[\da-f]{6})$", RegexOptions.ExplicitCapture, 1000)]
    private static partial Regex PartOfId();
}

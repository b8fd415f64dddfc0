using System.CommandLine;
using Dr.Application.Configuration;
using Dr.Catalogs;
using Dr.Errors;
using Dr.History.Browsing;
using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.KubernetesApi;
using Dr.Modules.Topology;
using Dr.Sources.Kubernetes.Comparison;
using Dr.Sources.Kubernetes.Naming;

namespace Dr.Restore.Commands;

/// <summary>The items that <c>history</c> and <c>restore</c> take, and kubectl's options that complete their names.</summary>
internal sealed class ItemArguments
{
    private readonly Argument<string[]> _what;
    private readonly Option<string> _namespace = RestoreArguments.Namespace();

    public ItemArguments(Command command, ProgramEnvironment environment, string description, ArgumentArity arity)
    {
        _what = new("WHAT")
        {
            Description = description,
            HelpName = "WHAT",
            Arity = arity,
        };
        _what.CompletionSources.Add([
            "namespace/",
            "pvc/",
            .. SourceModules.PartsOf(environment).WithHistory.Select(part => $"{part}:"),
        ]);
        command.Arguments.Add(_what);
        command.Options.Add(_namespace);
    }

    /// <param name="place">The option or argument, for the message.</param>
    /// <exception cref="DrException">It is not an entry of a selection (<see cref="ErrorCode.Usage"/>).</exception>
    public static string Checked(string entry, string place)
    {
        try
        {
            return ObjectSelection.Check(entry);
        }
        catch (FormatException exception)
        {
            throw new DrException(
                ErrorCode.Usage,
                $"{place}: {exception.Message}",
                "write for example namespace/shop, or deploy/web with -n shop"
            );
        }
    }

    /// <summary>The item that <c>restore</c> writes. The files of a volume are restored with its claim.</summary>
    /// <exception cref="DrException">Dr would have to guess, or to restore more than is named (<see cref="ErrorCode.Usage"/>).</exception>
    public static ItemPath ToRestore(TypedName name) =>
        name switch
        {
            { Kind: NameKind.Database } or { Kind: NameKind.Files, IsWholeClaim: false, Owner.Name: not "" } =>
                throw new DrException(
                    ErrorCode.Usage,
                    $"cannot restore {name.Name} alone: it is only a part of its claim",
                    $"write {name.Enclosing} for the whole claim; `dr-restore get` reads a file, a directory or a table"
                ),
            { IsInferred: true } => throw new DrException(
                ErrorCode.Usage,
                $"cannot restore {name.Name}: the name has no type",
                $"write {name.Enclosing}"
            ),
            { Kind: NameKind.Files, Name: not "" } => new(
                RestoreParts.Objects,
                $"{ApiTypes.Claims.Kind}/{name.Name.TrimEnd('/')}"
            ),
            { Part: RestoreParts.MySql, Name: [.. var schema, '.', '*'] } => new(name.Part, schema),
            _ => new(name.Part, name.Name),
        };

    /// <summary>The item whose changes <c>history</c> lists. The transactions of a database are listed with its claim.</summary>
    public static ItemPath ToList(TypedName name) =>
        name.Kind == NameKind.Database
        || name is { IsInferred: true } and ({ IsWholeClaim: true } or { Owner.Name: "" })
            ? new(RestoreParts.Objects, name.Enclosing)
            : new(name.Part, name.Name);

    public bool IsGiven(Invocation invocation) => invocation.Value(_what) is [_, ..];

    /// <summary>The items as they were typed. The names of objects are still to be completed.</summary>
    /// <param name="resolve">Says which item a name means to the command.</param>
    public async Task<IReadOnlyList<ItemPath>> ReadAsync(
        Invocation invocation,
        Func<TypedName, ItemPath> resolve,
        CancellationToken cancellationToken
    )
    {
        var words = invocation.Value(_what) ?? [];
        var parts = SourceModules.SourceNames(invocation.ProgramEnvironment);
        if (
            words is [PointSelector.Latest or PointSelector.LatestProven or PointSelector.Previous, ..]
            || (words is [var first, ..] && RecoveryPointId.TryParse(first, out _))
        )
        {
            throw new DrException(
                ErrorCode.Usage,
                $"{words[0]} is a point, and `{invocation.Command.Name}` takes the names of namespaces, objects and tables",
                $"use `dr-restore restore namespace/NAME --from {words[0]}`; `dr-restore run {words[0]} --inventory FILE` restores a whole cluster"
            );
        }

        // kubectl also takes `deploy web api`.
        words =
            words.Length > 1 && !words.Any(word => word.AsSpan().ContainsAny("/:="))
                ? [.. words.Skip(1).Select(name => $"{words[0]}/{name}")]
                : words;
        var items = (await ParseAsync(invocation, words, cancellationToken)).ConvertAll(name => resolve(name));
        return items.Find(item => !parts.Contains(item.Part)) is { } unknown
                ? throw new DrException(
                    ErrorCode.Usage,
                    $"there is no part '{unknown.Part}'",
                    $"write PART:NAME, where PART is one of {string.Join(", ", parts)}"
                )
            : items.Count == 0 && invocation.Value(_namespace) is { } space
                ? [new(RestoreParts.Objects, $"namespace/{space}")]
            : items;
    }

    /// <param name="fallback">The namespace of a single object if there is no <c>-n</c>.</param>
    public ItemPath Complete(Invocation invocation, ItemPath item, string fallback, IReadOnlyList<ResourceType> types)
    {
        var space = invocation.Value(_namespace);
        return item is { Part: RestoreParts.Objects, Name.Length: > 0 }
                ? item with
                {
                    Name = Checked(
                        KubectlNames.Expand(KubectlNames.Complete(item.Name, space, fallback, types), types),
                        _what.Name
                    ),
                }
            : item is { Part: RestoreParts.Objects } && space is not null ? item with { Name = $"namespace/{space}" }
            : item;
    }

    // -n is applied later, as kubectl does it.
    private static async Task<List<TypedName>> ParseAsync(
        Invocation invocation,
        string[] words,
        CancellationToken cancellationToken
    )
    {
        var literal = new NameParser(SourceModules.SourceNames(invocation.ProgramEnvironment), StoredNames.None);
        var names = new List<TypedName>();
        NameParser? informed = null;
        if (words.Zip(words.Skip(1)).Any(pair => NameParser.MayBeOneName(pair.First, pair.Second)))
        {
            informed = await NameReader.ParserAsync(invocation, "", null, null, cancellationToken);
            words = [.. informed.JoinTypes(words)];
        }

        foreach (var word in words)
        {
            var name = literal.Parse(word);
            if (name.Kind is NameKind.Item or NameKind.Release && !word.StartsWith(name.Part, StringComparison.Ordinal))
            {
                informed ??= await NameReader.ParserAsync(invocation, word, null, null, cancellationToken);
                name = informed.Parse(word);
                if (name.Kind == NameKind.Release)
                {
                    throw NameReader.NotForReleases(invocation, name);
                }
            }

            names.Add(name);
        }

        return names;
    }
}

using System.CommandLine;
using Dr.Application.Configuration;
using Dr.Catalogs;
using Dr.Errors;
using Dr.History.Browsing;
using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.KubernetesApi;
using Dr.Modules.Topology;
using Dr.Sources.Kubernetes.Comparison;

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

    public bool IsGiven(Invocation invocation) => invocation.Value(_what) is [_, ..];

    /// <summary>The items as they were typed. The names of objects are still to be completed.</summary>
    public IReadOnlyList<ItemPath> Read(Invocation invocation)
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
        var items = words.Select(word => ItemPath.Parse(word, parts)).ToList();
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
}

using System.CommandLine;
using Dr.Errors;
using Dr.History.Browsing;
using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.KubernetesApi;
using Dr.Modules.Restores;
using Dr.Sources.Kubernetes.Naming;

namespace Dr.Restore.Commands;

/// <summary>The options with which <c>restore</c> works on whole applications.</summary>
internal sealed class ApplicationOptions
{
    private readonly Option<bool> _dataOnly = new("--data-only")
    {
        Description =
            "give an installed application its files, and the Secrets that belong to them; its other objects stay",
    };
    private readonly Option<bool> _all = new("--all-namespaces", "-A")
    {
        Description = "instead of WHAT: all applications that the cluster lacks; with --data-only, all that it has",
    };
    private readonly Option<string[]> _keptSecrets = new("--keep-secret")
    {
        Description = "with --data-only: leave this Secret, or this key of it, as it is; can be repeated",
        HelpName = "NAME[/KEY]",
    };

    public ApplicationOptions(Command command) =>
        Array.ForEach<Option>([_dataOnly, _all, _keptSecrets, Suspended], command.Options.Add);

    public Option<bool> Suspended { get; } = RestoreArguments.Suspended();

    public bool AreUsed(Invocation invocation) => invocation.Value(_dataOnly) || invocation.Value(_all);

    /// <returns>Null unless only data is restored.</returns>
    public DataRequest? ReadData(Invocation invocation, bool overwrites) =>
        invocation.Value(_dataOnly)
            ? new() { KeptSecrets = invocation.Value(_keptSecrets) ?? [], OverwritesOldStorage = overwrites }
            : null;

    /// <param name="ofItems">The options that apply only to other requests.</param>
    /// <param name="ofObjects">Those that apply only if objects are written.</param>
    /// <param name="ofOne">Those that apply to no batch.</param>
    /// <exception cref="DrException">Options do not go together (<see cref="ErrorCode.Usage"/>).</exception>
    public void RefuseConflicts(Invocation invocation, Option[] ofItems, Option[] ofObjects, Option[] ofOne)
    {
        Refuse(_dataOnly, [.. ofItems, .. ofObjects]);
        Refuse(_all, [.. ofItems, .. ofOne, _keptSecrets]);
        if (
            !invocation.Value(_dataOnly)
            && new Option[] { _keptSecrets, Suspended }.FirstOrDefault(invocation.IsGiven) is { } alone
        )
        {
            throw new DrException(ErrorCode.Usage, $"{alone.Name} needs {_dataOnly.Name}", "add that, or remove it");
        }

        void Refuse(Option<bool> flag, Option[] others)
        {
            if (invocation.Value(flag) && others.FirstOrDefault(invocation.IsGiven) is { } other)
            {
                throw new DrException(
                    ErrorCode.Usage,
                    $"{flag.Name} cannot be used with {other.Name}",
                    "remove one of them"
                );
            }
        }
    }

    /// <returns>The one application; null for all.</returns>
    /// <exception cref="DrException">The items are not what the options take (<see cref="ErrorCode.Usage"/>).</exception>
    public string? ReadNamespace(Invocation invocation, IReadOnlyList<ItemPath> items) =>
        (invocation.Value(_all), items) switch
        {
            (true, []) => null,
            (true, _) => throw new DrException(
                ErrorCode.Usage,
                $"{_all.Name} cannot be used with {items[0].Name}",
                "remove one of them"
            ),
            (_, [var item]) when NamespaceOf(item) is { } space and not ApiCalls.KubeSystem => space,
            _ => throw new DrException(
                ErrorCode.Usage,
                $"{_dataOnly.Name} takes one namespace, other than {ApiCalls.KubeSystem}",
                $"write namespace/NAME, or {_all.Name}"
            ),
        };

    /// <returns>Null unless the item is one whole namespace.</returns>
    public static string? NamespaceOf(ItemPath item) =>
        NameParser.Literal.Parse($"{item}") is { Kind: NameKind.Application } name ? name.Owner.Namespace : null;
}

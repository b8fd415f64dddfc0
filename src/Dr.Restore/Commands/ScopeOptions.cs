using System.CommandLine;
using Dr.Application.Configuration;
using Dr.Errors;
using Dr.Infrastructure.CommandLine;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Sources.Kubernetes.Comparison;
using Dr.Sources.Kubernetes.Planning;
using Dr.Sources.MySql.Planning;

namespace Dr.Restore.Commands;

/// <summary>The options that choose how much of a point <c>plan</c> and <c>run</c> restore.</summary>
internal sealed class ScopeOptions
{
    private const string TablePrefix = $"{RestoreParts.MySql}:";

    private readonly Option<IReadOnlyList<string>> _only;

    private readonly Option<IReadOnlyList<string>> _select = new("--select")
    {
        Description =
            "which objects: namespace/NAME, kind=KIND, label=KEY=VALUE, KIND/NAMESPACE/NAME or KIND/NAME; "
            + "comma-separated terms must all match, and each further --select adds more objects; only objects are then restored, or with --only volumes the data of the selected claims. For a running cluster, `dr-restore restore` does this without an inventory",
        HelpName = "WHAT",
        DefaultValueFactory = _ => [],
        CustomParser = result => [.. result.Tokens.Select(token => token.Value)],
    };

    private readonly Option<string> _namespace = RestoreArguments.Namespace();

    private readonly Option<bool> _withSecrets = new("--with-secrets")
    {
        Description =
            "restore objects with their Secrets, which are read from the point's etcd snapshot; needs etcd and kube-apiserver on this machine",
    };

    private readonly Option<IReadOnlyList<string>> _table = new("--table")
    {
        Description = "restore this table and leave the rest of its schema alone; repeatable",
        HelpName = "SCHEMA.TABLE",
        DefaultValueFactory = _ => [],
        CustomParser = result =>
            [
                .. result.Tokens.Select(token =>
                    token.Value.StartsWith(TablePrefix, StringComparison.Ordinal)
                        ? token.Value[TablePrefix.Length..]
                        : token.Value
                ),
            ],
    };

    public ScopeOptions(Command command, ProgramEnvironment environment)
    {
        command.Options.Add(_only = RestoreArguments.Only(environment));
        command.Options.Add(_select);
        command.Options.Add(_namespace);
        command.Options.Add(_withSecrets);
        command.Options.Add(_table);
    }

    /// <summary>Writes the selection into the inventory.</summary>
    /// <returns>With the parts to restore; none means all.</returns>
    /// <exception cref="DrException">An option selects from a part that would not be restored (<see cref="ErrorCode.Usage"/>).</exception>
    public (Inventory Inventory, IReadOnlyList<string> Only) Apply(Invocation invocation, Inventory inventory)
    {
        var only = invocation.Value(_only) ?? [];
        var select = Selections(invocation);
        var tables = invocation.Value(_table) ?? [];
        var implied = new List<string>();
        (inventory, select) = Narrow(invocation, inventory, only, select);
        if (select.Count > 0 || invocation.Value(_withSecrets))
        {
            var objects =
                inventory.Objects ?? throw NoSection(select.Count > 0 ? _select : _withSecrets, RestoreParts.Objects);
            inventory = inventory with
            {
                Objects = objects with
                {
                    Select = select.Count > 0 ? select : objects.Select,
                    WithSecrets = invocation.Value(_withSecrets),
                },
            };
            implied.Add(RestoreParts.Objects);
        }

        if (tables.Count > 0)
        {
            inventory = inventory with
            {
                MySql = (inventory.MySql ?? throw NoSection(_table, RestoreParts.MySql)) with { Tables = tables },
            };
            implied.Add(RestoreParts.MySql);
        }

        RefuseExcluded(only, tables.Count > 0, _table, RestoreParts.MySql);
        RefuseExcluded(only, invocation.Value(_withSecrets), _withSecrets, RestoreParts.Objects);
        return (inventory, only.Count == 0 ? implied : only);
    }

    /// <summary>Applies the selection to the other sources that --only names. Returns it again if it is also meant for objects.</summary>
    private static (Inventory, IReadOnlyList<string>) Narrow(
        Invocation invocation,
        Inventory inventory,
        IReadOnlyList<string> only,
        IReadOnlyList<string> select
    )
    {
        var isTaken = false;
        foreach (
            var module in SourceModules
                .Of(invocation.ProgramEnvironment)
                .Where(module => select.Count > 0 && only.Contains(module.Name))
        )
        {
            if (module.Narrow(inventory, select) is { } narrowed)
            {
                (inventory, isTaken) = (narrowed, true);
            }
        }

        return (inventory, isTaken && !only.Contains(RestoreParts.Objects) ? [] : select);
    }

    private static void RefuseExcluded(IReadOnlyList<string> only, bool isGiven, Option option, string part)
    {
        if (isGiven && only.Count > 0 && !only.Contains(part))
        {
            throw new DrException(
                ErrorCode.Usage,
                $"{option.Name} applies to {part}, which --only leaves out",
                "remove --only"
            );
        }
    }

    private static DrException NoSection(Option option, string part) =>
        new(
            ErrorCode.Usage,
            $"{option.Name} applies to {part}, but the inventory has no section for {part}",
            $"describe the target under '{part}:' in the inventory"
        );

    private IReadOnlyList<string> Selections(Invocation invocation) =>
        (invocation.Value(_select) ?? [], invocation.Value(_namespace)) switch
        {
            ([], { } space) => [ItemArguments.Checked($"namespace/{space}", _select.Name)],
            var (entries, space) =>
            [
                .. entries.Select(entry =>
                    ItemArguments.Checked(
                        space is null ? entry : KubectlNames.Complete(entry, space, null, []),
                        _select.Name
                    )
                ),
            ],
        };
}

using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.KeyMaterial;
using Dr.Infrastructure.NodeAccess;
using Dr.Modules.Restores;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Sources.Machines.Planning;

namespace Dr.Sources.Machines.Services;

/// <summary>Checks that a host has the services to start. A missing unit that will be restored with the keys is only a notice.</summary>
/// <param name="keys">What is known about the keys that hosts receive; null if nothing is.</param>
internal sealed class ServicesPreflight(IHost host, KeyFacts? keys)
{
    private const string UnitScript = """
        for unit in "$@"; do systemctl cat "$unit" >/dev/null 2>&1 || printf '%s\n' "$unit"; done
        """;

    /// <summary>All hosts that have services, at once.</summary>
    public static async Task<PreflightReport> RunAsync(
        HostSet hosts,
        Inventory inventory,
        KeyFacts? keys,
        CancellationToken cancellationToken
    )
    {
        var findings = await Task.WhenAll(
            inventory
                .Hosts.Where(host => !ServicesSteps.On(host, inventory.RequiredServices.Groups).IsEmpty)
                .Select(host =>
                    new ServicesPreflight(hosts[host.Name], keys).RunAsync(inventory, host, cancellationToken)
                )
        );
        return new PreflightReport([.. findings.SelectMany(found => found)]);
    }

    public async Task<IReadOnlyList<Finding>> RunAsync(
        Inventory inventory,
        HostEntry entry,
        CancellationToken cancellationToken
    )
    {
        var services = ServicesSteps.On(entry, inventory.RequiredServices.Groups);
        try
        {
            var missing = services.Units.Count == 0 ? "" : await MissingAsync(services.Units, cancellationToken);
            return
            [
                .. missing
                    .Split('\n', StringSplitOptions.RemoveEmptyEntries)
                    .Select(unit => Missing(entry, unit, inventory.Keys?.BringsUnit(entry, unit, keys) == true)),
                .. await new ContainerPreflight(host).RunAsync(entry, services, cancellationToken),
            ];
        }
        catch (DrException exception)
        {
            var hint = exception.Hint + entry.WayWithout;
            return [new Finding(Severity.Critical, Codes.Host.Unreachable, entry.Name, exception.Message, hint)];
        }
    }

    private Task<string> MissingAsync(IReadOnlyList<string> units, CancellationToken cancellationToken) =>
        host.RequireAsync("look for units", HostCommand.Shell(UnitScript, units), cancellationToken);

    private static Finding Missing(HostEntry entry, string unit, bool comes) =>
        new(
            comes ? Severity.Notice : Severity.Critical,
            Codes.Services.NoUnit,
            entry.Name,
            $"{entry.Name} has no unit {unit}" + (comes ? " yet; it comes with the keys that this host gets" : ""),
            comes ? "" : $"install it there, or remove {unit} from services in the inventory"
        );
}

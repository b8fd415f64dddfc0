using System.Text;
using System.Text.Json;
using Dr.Errors;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.NodeAccess;
using Dr.Json;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Recovery.Running;

namespace Dr.Modules.Restores;

/// <summary>The content of a claim file.</summary>
public sealed record HostClaim(RunId Run, DateTimeOffset At, string By)
{
    /// <summary>This machine, as the claims of a plan that it makes or takes over name it.</summary>
    public static string Here => Environment.MachineName;

    /// <summary>The machine that works on a plan, as its claims name it.</summary>
    public static string NameFor(RestorePlan plan) => plan.Machine ?? Here;

    public string ToText() => JsonSerializer.Serialize(this, DrJson.Line) + "\n";

    /// <summary>Replaces the existing claim.</summary>
    public async Task WriteAsync(IHost host, HostEntry entry, CancellationToken cancellationToken)
    {
        using var content = new MemoryStream(Encoding.UTF8.GetBytes(ToText()));
        await host.PutAsync(HostSteps.ClaimFile(entry), content, cancellationToken);
    }

    /// <summary>Whether this claim is from a machine that took the run over from this one. Relies on both machines' clocks.</summary>
    /// <param name="machine">This machine.</param>
    /// <param name="folder">This machine's folder for the run.</param>
    public bool TookFrom(string machine, RunFolder folder) => By != machine && At > folder.Since;

    public static HostClaim? Parse(string? text)
    {
        try
        {
            return text is null ? null : JsonSerializer.Deserialize<HostClaim>(text, DrJson.Line);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <summary>Checks claims before any measurement: another run's work must not become findings, and its hosts are busy.</summary>
    /// <exception cref="LeaseHeldException">Another run has one of the hosts.</exception>
    public static async Task RefuseOthersAsync(HostSet hosts, RestorePlan plan, CancellationToken cancellationToken)
    {
        var claims = await Task.WhenAll(
            plan.Hosts.Select(entry => FindAsync(hosts[entry.Name], entry, cancellationToken))
        );
        foreach (var (entry, text) in plan.Hosts.Zip(claims).Where(pair => pair.Second is not null))
        {
            var held = Parse(text);
            if (held is null || (held.Run != plan.Run && held.Run != plan.Inventory.Rollback?.Undoes))
            {
                throw Held(entry, held);
            }
        }
    }

    private static async Task<string?> FindAsync(IHost host, HostEntry entry, CancellationToken cancellationToken)
    {
        try
        {
            return await new HostFiles(host).FindAsync(HostSteps.ClaimFile(entry), cancellationToken);
        }
        catch (HostException)
        {
            // The preflight reports an unreachable host, with a hint.
            return null;
        }
    }

    /// <param name="held">The claim; null if it is unreadable.</param>
    public static LeaseHeldException Held(HostEntry entry, HostClaim? held)
    {
        var path = HostSteps.ClaimFile(entry);
        return new LeaseHeldException(
            $"{entry.Name} is claimed by {(held is null ? $"an unreadable {path}" : $"{held.Run} of {held.By}, since {held.At:u}")}",
            held is null
                ? $"make sure that no restore runs, then remove {path} on {entry.Name}"
                : $"`dr-restore resume {held.Run}` finishes that run; to abandon it, remove {path} on every host"
        );
    }
}

using Dr.Infrastructure.Hosts;
using Dr.Modules.Sandboxes;

namespace Dr.Application.Configuration;

/// <summary>The systemd unit of the package, on this machine.</summary>
public static class InstalledService
{
    /// <summary>Runs a command with the account and the secrets of the unit.</summary>
    public const string Prefix = "as-dr-service";

    /// <summary>Whether the unit is installed, and reads that dr.yaml.</summary>
    public static bool Reads(string? file) =>
        file == ConfigurationFile.SystemWide && new ServerPrograms(null).Find(null, Prefix) is not null;

    /// <summary>Whether the unit is enabled, but has failed or was stopped. False if systemd does not answer.</summary>
    public static async Task<bool> IsDownAsync(TimeProvider clock, CancellationToken cancellationToken)
    {
        var state = await new LocalHost("this machine", clock).RunAsync(
            HostCommand.Shell("systemctl is-enabled --quiet dr-service && systemctl is-active dr-service"),
            cancellationToken
        );
        return state.Output.Trim() is "inactive" or "failed";
    }
}

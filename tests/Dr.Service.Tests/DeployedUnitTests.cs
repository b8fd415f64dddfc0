using Dr.Infrastructure.Files;
using Dr.Service.Tests.Telemetry;
using Dr.Testing.Servers;

namespace Dr.Service.Tests;

/// <summary>The unit that operators install.</summary>
public sealed class DeployedUnitTests
{
    private static readonly string s_unit = Path.Combine(MetricsPage.Root, "deploy/systemd/dr-service.service");

    [Fact]
    public async Task The_unit_stays_below_the_systemd_exposure_threshold()
    {
        // Out of 100; network access accounts for it. It is 15 without NoNewPrivileges or ProtectSystem, 31 without capability bounds.
        const string Exposure = "--threshold=14";

        var evaluated = await StockTools.RunAsync(
            "systemd-analyze",
            ["security", "--offline=true", "--no-pager", Exposure, s_unit]
        );

        Assert.True(evaluated.ExitCode == 0, evaluated.Output + evaluated.Error);
    }

    // Since systemd 255 they are owned by root, and their ACL makes them appear group-readable.
    [Fact]
    public void The_credentials_variable_points_to_the_directory_that_the_unit_mounts()
    {
        var lines = File.ReadAllLines(s_unit);

        var binding = Assert.Single(lines, line => line.StartsWith("BindReadOnlyPaths=", StringComparison.Ordinal));
        Assert.Contains($"Environment={SecretReference.CredentialsVariable}={binding.Split(':')[1]}", lines);
    }
}

using Dr.Findings;
using Dr.Service.Tests.Pages;
using Dr.Sources.Volumes.Format;
using Dr.Testing.CommandLine;

namespace Dr.Service.Tests;

/// <summary>The reader sees the last 24 lines of 100 columns.</summary>
public sealed class StatusScreenTests : IDisposable
{
    private const int Lines = 24;
    private const int Columns = 100;

    private readonly ProgramFixture _programs = new("status-screen");
    private readonly ApplicationSite _site;

    public StatusScreenTests() => _site = new(_programs);

    public void Dispose() => _programs.Dispose();

    [Fact]
    public async Task With_60_applications_every_kind_of_problem_is_on_the_last_screen()
    {
        var claims = Enumerable.Range(1, 60).Select(number => _site.Claim($"team-{number}/data")).ToList();
        var failures = claims
            .TakeLast(15)
            .Select(claim => new Finding(
                Severity.Warning,
                Codes.Volumes.NotCaptured,
                claim.Name,
                "its node is down",
                "start the node"
            ));
        await _site.AddPointAsync(
            claims,
            [new(Severity.Warning, Codes.Volumes.NotProtected, "team-7/disk", "its type is block"), .. failures]
        );

        var screen = (await _site.StatusAsync(3)).TrimEnd().Split('\n')[^Lines..];

        Assert.Contains(screen, line => line.EndsWith("44 of 60 applications protected", StringComparison.Ordinal));
        Assert.Contains("NOT PROTECTED: a claim has no usable backup: team-7", screen);
        Assert.Contains(
            screen,
            line => line.StartsWith("attention: volumes.not-captured: team-46, ", StringComparison.Ordinal)
        );
        Assert.All(screen, line => Assert.InRange(line.Length, 0, Columns));
    }

    [Theory]
    [InlineData]
    [InlineData("-n", "shop")]
    public async Task One_application_with_a_day_of_backups_fits_on_a_screen(params string[] options)
    {
        await AddShopAsync();

        // An installed Dr needs no such option.
        var config = $" --config {_programs.PathOf("dr.yaml")}";
        var lines = (await _site.StatusAsync(0, options))
            .Replace(config, "", StringComparison.Ordinal)
            .TrimEnd()
            .Split('\n');

        Assert.InRange(lines.Length, 10, Lines);
        Assert.All(lines, line => Assert.InRange(line.Length, 0, Columns));
    }

    [Fact]
    public async Task All_backups_and_commands_are_shown_on_request_and_a_narrow_terminal_wraps_no_command()
    {
        await AddShopAsync();
        var commands = (await _site.StatusAsync(0, "-n", "shop"))
            .Split('\n')
            .Where(line => line.StartsWith("dr-", StringComparison.Ordinal))
            .ToList();
        var all = await _site.StatusAsync(0, "-n", "shop", "--all");
        _programs.IsTerminal = true;
        _programs.Width = 40;

        var narrow = await _site.StatusAsync(0, "-n", "shop");

        Assert.Contains(
            commands,
            command => command.StartsWith("dr-restore rollback namespace/shop --from run-", StringComparison.Ordinal)
        );
        Assert.All(commands, command => Assert.Contains(command, narrow, StringComparison.Ordinal));
        Assert.Equal(24, all.AsSpan().Count("\n--at "));
        Assert.Contains("dr-restore get ", all, StringComparison.Ordinal);
    }

    private async Task AddShopAsync()
    {
        await _site.AddPointAsync(Claims());
        for (var hour = 0; hour < 24; hour++)
        {
            _programs.Points.Clock.Advance(TimeSpan.FromHours(1));
            await _site.AddCaptureAsync("shop", Claims());
        }

        _site.AddRollback("shop", 43);

        VolumeSnapshot[] Claims() => [_site.Claim("shop/uploads"), _site.Claim("shop/postgres")];
    }
}

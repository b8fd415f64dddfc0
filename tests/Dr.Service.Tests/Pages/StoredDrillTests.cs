using System.Net;
using System.Text.RegularExpressions;

namespace Dr.Service.Tests.Pages;

/// <summary>What the pages show of the drills in the store.</summary>
public sealed partial class StoredDrillTests : IAsyncLifetime
{
    private const string Evil = "<script>alert(1)</script>";
    private readonly PageFixture _fixture = new();

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public ValueTask DisposeAsync() => _fixture.DisposeAsync();

    [Fact]
    public async Task Drills_are_read_from_the_store_wherever_they_ran()
    {
        var point = await _fixture.PointAsync();
        await _fixture.StartAsync();
        Assert.Contains("No drills yet.", await _fixture.ReadAsync("/work"), StringComparison.Ordinal);

        await _fixture.Programs.Points.DrillAsync(point);

        foreach (var page in new[] { "/work", "/clusters/production" })
        {
            Assert.Contains(
                $"""<b class="good">passed</b>""",
                await _fixture.ReadAsync(page),
                StringComparison.Ordinal
            );
            Assert.Contains("in a rehearsal on test", await _fixture.ReadAsync(page), StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task Drill_evidence_is_served_as_signed_and_with_scripts_blocked()
    {
        await _fixture.StartAsync();
        await _fixture.Programs.Points.DrillAsync(await _fixture.PointAsync(), page: Evil);
        var link = Assert.Single(EvidenceLink().Matches(await _fixture.ReadAsync("/work"))).Groups[1].Value;
        using var visitor = _fixture.Visitor();

        using var evidence = await visitor.GetAsync(link);

        Assert.Equal(Evil, await evidence.Content.ReadAsStringAsync());
        var policy = evidence.Headers.GetValues("Content-Security-Policy").Single();
        Assert.StartsWith("sandbox; default-src 'none';", policy, StringComparison.Ordinal);
        Assert.DoesNotContain("script", policy, StringComparison.Ordinal);

        var file = Directory.GetFiles(_fixture.Programs.PathOf("store/dr/production/drills"), "*.html").Single();
        await File.WriteAllTextAsync(file, "<h1>Passed</h1>");
        using var changed = await visitor.GetAsync(link);
        Assert.Equal(HttpStatusCode.BadGateway, changed.StatusCode);
    }

    [Fact]
    public async Task The_restore_time_is_marked_as_data_only_until_a_rehearsal_was_timed()
    {
        await _fixture.StartAsync();
        var point = await _fixture.PointAsync();
        await _fixture.Programs.Points.ProveAsync(point);
        var proven = await _fixture.ReadAsync("/");
        Assert.Contains("0 s ago. That takes at least 90 s.", proven, StringComparison.Ordinal);
        const string DataOnly = "data only";
        Assert.Contains($"{DataOnly}; objective: 1 h", proven, StringComparison.Ordinal);

        await _fixture.Programs.Points.DrillAsync(point);

        var rehearsed = await _fixture.ReadAsync("/");
        Assert.Contains("0 s ago. That takes about 90 s.", rehearsed, StringComparison.Ordinal);
        Assert.DoesNotContain(DataOnly, rehearsed, StringComparison.Ordinal);
    }

    [GeneratedRegex("href=\"([^\"#]*/drills/[^\"#]+)")]
    private static partial Regex EvidenceLink();
}

using System.Text;
using System.Text.RegularExpressions;
using Dr.Errors;
using Dr.Findings;
using Dr.Json;
using Dr.Protection;
using Dr.Service.Work;
using Dr.Testing;
using Dr.Testing.Points;
using Dr.Testing.Servers;
using Microsoft.Playwright;

namespace Dr.Service.Tests.Pages;

[Slow]
public sealed class AppearanceTests(Chromium chromium) : BrowserSession(chromium)
{
    [Fact]
    public async Task Every_page_is_readable_in_light_and_dark_on_a_phone_and_on_a_wall()
    {
        string[] withForms = ["/clusters/production", $"/clusters/production/points/{Point.Id}"];
        var finding = new Finding(Severity.Warning, "etcd.member-down", "etcd-2", "a member is down", "start `etcd`");
        var now = Site.Programs.Points.Clock.GetUtcNow();
        var result = new JobResult(ErrorCode.Degraded, "a backup would be degraded") { Findings = [finding] };
        Site.Work.End(new JobOutcome(new JobItem(Point.Cluster, JobKind.Check, now), now, now, result));
        foreach (var scheme in new[] { ColorScheme.Light, ColorScheme.Dark })
        {
            var page = await OpenAsync(scheme);
            await EvaluateAsync(
                page,
                ["/", .. withForms, "/work", "/runbooks/README.md", "/findings/etcd.alarm", "/login"]
            );
            await LogInAsync(page);
            await EvaluateAsync(page, withForms);
        }

        Assert.Empty(Complaints);
    }

    [Fact]
    public async Task The_pages_of_200_applications_are_readable()
    {
        await ApplicationPageTests.AddPointAsync(Site.Programs.Points);
        await Site.InspectAsync();
        const string Cluster = "/clusters/production";

        await EvaluateAsync(
            await OpenAsync(ColorScheme.Dark),
            ["/", Cluster, $"{Cluster}/applications/team-7", $"{Cluster}/applications/{ApplicationPageTests.Worst}"]
        );

        Assert.Empty(Complaints);
    }

    [Fact]
    public async Task Failed_and_unknown_states_are_as_readable_as_healthy_ones()
    {
        var page = await OpenAsync(ColorScheme.Light);

        Site.Programs.Points.Clock.Advance(TimeSpan.FromDays(2));
        await EvaluateAllAsync("unprotected");
        Directory.Move(Site.Programs.PathOf("store"), Site.Programs.PathOf("unplugged"));
        await EvaluateAllAsync("unknown");

        async Task EvaluateAllAsync(string health)
        {
            await Site.InspectAsync();
            foreach (var path in new[] { "/", "/clusters/production" })
            {
                await page.GotoAsync(path);
                Assert.Equal(1, await page.Locator($".standing.{health}").CountAsync());
                await EvaluateLightAndDarkAsync(page);
            }
        }
    }

    [Fact]
    public async Task The_evidence_of_a_drill_opens_and_keeps_its_styles()
    {
        await Site.Programs.Points.DrillAsync(Point);
        await Site.InspectAsync();
        var page = await OpenAsync(ColorScheme.Light);
        await page.GotoAsync("/work");
        var link = await page.GetByRole(AriaRole.Link, new() { Name = "evidence" }).GetAttributeAsync("href");

        var evidence = await page.GotoAsync(link!);

        Assert.Equal(200, evidence!.Status);
        // a browser logs an error for each blocked style
        Assert.DoesNotContain(Complaints, text => text.Contains("inline style", StringComparison.Ordinal));
    }

    /// <remarks>With <c>DR_PAGE_PICTURE=1</c> it regenerates the screenshot in docs/guides/web-interface.md.</remarks>
    [Fact]
    public async Task The_overview_shows_the_verdict_and_ninety_nights_at_once()
    {
        const int Width = 1200;
        await using var lab = new PageFixture();
        var points = lab.Programs.Points;
        var today = Nights.DateOf(points.Clock.GetUtcNow());
        // most of their points have been pruned, but the page remembers the outcomes
        var nights = new Dictionary<DateOnly, NightState>();
        for (var ago = 1; ago < 90; ago++)
        {
            nights[today.AddDays(-ago)] = ago is 30 or 31 ? NightState.Degraded : NightState.Proven;
        }

        Directory.CreateDirectory(lab.Programs.PathOf("state/nights"));
        lab.Programs.Write("state/nights/production.json", Encoding.UTF8.GetString(DrJson.ToBytes(nights)));
        var point = await points.PointAsync(new BytesSource("etcd", ("etcd/snapshot.db", [1, 2, 3])));
        await points.ProveAsync(point);
        await points.DrillAsync(point);
        points.Clock.Advance(TimeSpan.FromHours(14));
        // as in a real installation, a bad night would send an alert
        await lab.StartAsync("login: {tokenFile: token}\nalerts: {heartbeat: {urlFile: nowhere}}");
        var page = await OpenAsync(ColorScheme.Light);
        await page.SetViewportSizeAsync(Width, 800);
        await page.GotoAsync(lab.Address.ToString());

        Assert.Equal("Only if this machine does.", await page.Locator(".verdict").TextContentAsync());
        Assert.Equal(90, await page.Locator(".nights .proven, .nights .degraded").CountAsync());
        // a screen reader gets the same text for each night as the tooltip of its bar
        const string Received = "getComputedStyle(document.querySelector('.nights li'), '::before').content";
        Assert.NotEqual("none", await page.EvaluateAsync<string>(Received));
        const string End = "Math.ceil(document.querySelector('.legend').getBoundingClientRect().bottom)";
        var end = await page.EvaluateAsync<int>(End);
        Assert.InRange(end, 1, 800);
        if (Environment.GetEnvironmentVariable("DR_PAGE_PICTURE") == "1")
        {
            await page.SetViewportSizeAsync(Width, end + 24);
            await page.ScreenshotAsync(new() { Path = Path.Combine(Lab.Root, "docs", "images", "page.png") });
        }
    }

    [Fact]
    public async Task The_rescue_card_is_printed_on_one_sheet()
    {
        var page = await OpenAsync(ColorScheme.Light);
        await page.GotoAsync("/runbooks/rescue-card.md");

        // the browser's default print settings
        var margin = new Margin
        {
            Top = "1cm",
            Right = "1cm",
            Bottom = "1cm",
            Left = "1cm",
        };
        var printed = await page.PdfAsync(new() { Format = "A4", Margin = margin });

        Assert.Equal(1, Regex.Count(Encoding.Latin1.GetString(printed), @"/Type\s*/Page\b"));
        Assert.Empty(Complaints);
    }

    private static async Task EvaluateAsync(IPage page, IEnumerable<string> paths)
    {
        foreach (var path in paths)
        {
            await page.GotoAsync(path);
            Assert.Empty(await page.EvaluateAsync<string[]>(Chromium.Script("contrast.js")));
            foreach (var width in new[] { 360, 2560 })
            {
                await page.SetViewportSizeAsync(width, 900);
                var over = await page.EvaluateAsync<int>("document.scrollingElement.scrollWidth - innerWidth");
                Assert.True(over <= 0, $"{path} is {over} pixels too wide for {width}");
            }
        }
    }
}

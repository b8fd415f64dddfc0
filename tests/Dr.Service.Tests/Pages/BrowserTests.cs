using System.Text;
using System.Text.RegularExpressions;
using Dr.Errors;
using Dr.Findings;
using Dr.Json;
using Dr.Manifests;
using Dr.Protection;
using Dr.Runs;
using Dr.Service.Work;
using Dr.Testing;
using Dr.Testing.Points;
using Dr.Testing.Servers;
using Microsoft.Playwright;

namespace Dr.Service.Tests.Pages;

/// <summary>Checks that need a real browser.</summary>
[Slow]
public sealed class BrowserTests(Chromium chromium) : IClassFixture<Chromium>, IAsyncLifetime
{
    private readonly PageFixture _lab = new();
    private readonly List<string> _complaints = [];
    private RecoveryPoint _point = null!;

    public async ValueTask InitializeAsync()
    {
        var points = _lab.Programs.Points;
        for (var night = 0; night < 3; night++)
        {
            var source = new BytesSource("etcd", ("etcd/snapshot.db", new byte[1000 * (night + 1)]));
            source.Finding(
                new Finding(Severity.Warning, "etcd.member-down", "etcd-2", "a member is down", "start `etcd`")
            );
            _point = await points.PointAsync(source);
            await points.ProveAsync(_point);
            points.Clock.Advance(TimeSpan.FromDays(1));
        }

        await _lab.StartAsync();
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var context in chromium.Browser.Contexts.ToList())
        {
            await context.CloseAsync();
        }

        await _lab.DisposeAsync();
    }

    [Fact]
    public async Task Every_page_is_readable_in_light_and_dark_on_a_phone_and_on_a_wall()
    {
        string[] withForms = ["/clusters/production", $"/clusters/production/points/{_point.Id}"];
        var finding = new Finding(Severity.Warning, "etcd.member-down", "etcd-2", "a member is down", "start `etcd`");
        var now = _lab.Programs.Points.Clock.GetUtcNow();
        var result = new JobResult(ErrorCode.Degraded, "a backup would be degraded") { Findings = [finding] };
        _lab.Work.End(new JobOutcome(new JobItem(_point.Cluster, JobKind.Check, now), now, now, result));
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

        Assert.Empty(_complaints);
    }

    [Fact]
    public async Task The_pages_of_200_applications_are_readable()
    {
        await ApplicationPageTests.AddPointAsync(_lab.Programs.Points);
        await _lab.InspectAsync();
        const string Cluster = "/clusters/production";

        await EvaluateAsync(
            await OpenAsync(ColorScheme.Dark),
            ["/", Cluster, $"{Cluster}/applications/team-7", $"{Cluster}/applications/{ApplicationPageTests.Worst}"]
        );

        Assert.Empty(_complaints);
    }

    [Fact]
    public async Task Failed_and_unknown_states_are_as_readable_as_healthy_ones()
    {
        var page = await OpenAsync(ColorScheme.Light);

        _lab.Programs.Points.Clock.Advance(TimeSpan.FromDays(2));
        await EvaluateAllAsync("unprotected");
        Directory.Move(_lab.Programs.PathOf("store"), _lab.Programs.PathOf("unplugged"));
        await EvaluateAllAsync("unknown");

        async Task EvaluateAllAsync(string health)
        {
            await _lab.InspectAsync();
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
        await _lab.Programs.Points.DrillAsync(_point);
        await _lab.InspectAsync();
        var page = await OpenAsync(ColorScheme.Light);
        await page.GotoAsync("/work");
        var link = await page.GetByRole(AriaRole.Link, new() { Name = "evidence" }).GetAttributeAsync("href");

        var evidence = await page.GotoAsync(link!);

        Assert.Equal(200, evidence!.Status);
        // a browser logs an error for each blocked style
        Assert.DoesNotContain(_complaints, text => text.Contains("inline style", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Every_control_is_reachable_by_keyboard_with_a_visible_focus()
    {
        var page = await OpenAsync(ColorScheme.Light);
        await page.GotoAsync("/");

        await page.Keyboard.PressAsync("Tab");
        Assert.Equal("Skip to content", await FocusedAsync(page));
        for (var presses = 0; await FocusedAsync(page) != "production" && presses < 10; presses++)
        {
            await page.Keyboard.PressAsync("Tab");
            Assert.NotEqual(
                "none",
                await page.EvaluateAsync<string>("getComputedStyle(document.activeElement).outlineStyle")
            );
        }

        Assert.Equal("production", await FocusedAsync(page));
        await page.Keyboard.PressAsync("Enter");
        await page.GetByRole(AriaRole.Heading, new() { Name = "Recovery points" }).WaitForAsync();
        await LogInAsync(page);
        var point = $"/clusters/production/points/{_point.Id}";
        foreach (var path in new[] { "/", "/clusters/production", point, "/work", "/runbooks/README.md" })
        {
            await page.GotoAsync(path);
            await WalkAsync(page);
        }

        Assert.Empty(_complaints);
    }

    [Fact]
    public async Task Job_progress_refreshes_automatically_and_a_stopped_service_is_shown()
    {
        var item = new JobItem(_point.Manifest.Cluster, JobKind.Backup, default);
        var work = _lab.Work.Begin(item, _lab.Programs.Points.Clock.GetUtcNow());
        work.Report(new RunEvent("etcd/snapshot.db", RunEventKind.Progressed, "", 10, 100));
        var page = await OpenAsync(ColorScheme.Light);
        await page.SetViewportSizeAsync(360, 900);
        await page.GotoAsync("/clusters/production");
        Assert.Equal("10", await page.Locator("progress").GetAttributeAsync("value"));
        // the user scrolls to the far end of a table
        await page.GetByRole(AriaRole.Region, new() { Name = "Recovery points" }).FocusAsync();
        await page.EvaluateAsync("document.activeElement.scrollLeft = 50");

        work.Report(new RunEvent("etcd/snapshot.db", RunEventKind.Progressed, "", 60, 100));
        await page.Locator("progress[value='60']").WaitForAsync();
        const string Place = "`${document.activeElement.ariaLabel} at ${document.activeElement.scrollLeft}`";
        Assert.Equal("Recovery points at 50", await page.EvaluateAsync<string>(Place));
        Assert.Empty(_complaints);

        await _lab.StopAsync();
        await page.Locator("body.stale").WaitForAsync();
        await EvaluateLightAndDarkAsync(page);
    }

    [Fact]
    public async Task When_the_session_has_ended_the_page_asks_for_a_login_and_shows_nothing_old()
    {
        await using var lab = new PageFixture();
        await lab.StartAsync("login: {tokenFile: token, required: true}");
        // why: a page with a running job refreshes every three seconds
        lab.Work.Begin(new JobItem(_point.Manifest.Cluster, JobKind.Backup, default), default);
        var page = await OpenAsync(ColorScheme.Light);
        await page.GotoAsync(lab.Address.ToString());
        await TypeTokenAsync(page);
        await page.Locator("[data-live]").First.WaitForAsync();

        lab.Programs.Points.Clock.Advance(TimeSpan.FromHours(2));

        await page.GetByRole(AriaRole.Heading, new() { Name = "Log in" }).WaitForAsync();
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

        Assert.Equal("Yes.", await page.Locator(".verdict").TextContentAsync());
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
        Assert.Empty(_complaints);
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

    private static async Task EvaluateLightAndDarkAsync(IPage page)
    {
        foreach (var scheme in new[] { ColorScheme.Light, ColorScheme.Dark })
        {
            await page.EmulateMediaAsync(new() { ColorScheme = scheme });
            Assert.Empty(await page.EvaluateAsync<string[]>(Chromium.Script("contrast.js")));
        }
    }

    /// <summary>Tab reaches every control once, in document order.</summary>
    private static async Task WalkAsync(IPage page)
    {
        var answer = "on";
        while (answer == "on")
        {
            await page.Keyboard.PressAsync("Tab");
            answer = await page.EvaluateAsync<string>(Chromium.Script("keyboard.js"));
        }

        Assert.True(answer.Length == 0, $"{page.Url}: {answer}");
    }

    private static async Task LogInAsync(IPage page)
    {
        await page.GotoAsync("/login");
        await TypeTokenAsync(page);
        await page.GetByRole(AriaRole.Button, new() { Name = "Log out" }).WaitForAsync();
    }

    private static async Task TypeTokenAsync(IPage page)
    {
        // why: a browser focuses the field on the first paint, a while after the page has loaded
        await page.Locator("input[name=token]:focus").WaitForAsync();
        await page.Keyboard.TypeAsync(PageFixture.Token);
        await page.Keyboard.PressAsync("Enter");
    }

    private async Task<IPage> OpenAsync(ColorScheme scheme)
    {
        var page = await chromium.Browser.NewPageAsync(
            new() { BaseURL = _lab.Address.ToString(), ColorScheme = scheme }
        );
        // why: a loaded machine is ten times slower
        page.SetDefaultTimeout(120_000);
        page.Console += (_, message) => Complain(message.Type, message.Text);
        page.PageError += (_, error) => Complain("error", error);
        return page;
    }

    private void Complain(string kind, string text)
    {
        if (kind is "error" or "warning")
        {
            _complaints.Add(text);
        }
    }

    private static Task<string> FocusedAsync(IPage page) =>
        page.EvaluateAsync<string>("document.activeElement.textContent.trim()");
}

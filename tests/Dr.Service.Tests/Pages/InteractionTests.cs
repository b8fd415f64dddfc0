using Dr.Runs;
using Dr.Service.Work;
using Dr.Testing;
using Microsoft.Playwright;

namespace Dr.Service.Tests.Pages;

[Slow]
public sealed class InteractionTests(Chromium chromium) : BrowserSession(chromium)
{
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
        var point = $"/clusters/production/points/{Point.Id}";
        foreach (var path in new[] { "/", "/clusters/production", point, "/work", "/runbooks/README.md" })
        {
            await page.GotoAsync(path);
            await WalkAsync(page);
        }

        Assert.Empty(Complaints);
    }

    [Fact]
    public async Task Job_progress_refreshes_automatically_and_a_stopped_service_is_shown()
    {
        var item = new JobItem(Point.Manifest.Cluster, JobKind.Backup, default);
        var work = Site.Work.Begin(item, Site.Programs.Points.Clock.GetUtcNow());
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
        Assert.Empty(Complaints);

        await Site.StopAsync();
        await page.Locator("body.stale").WaitForAsync();
        await EvaluateLightAndDarkAsync(page);
    }

    [Fact]
    public async Task When_the_session_has_ended_the_page_asks_for_a_login_and_shows_nothing_old()
    {
        await using var lab = new PageFixture();
        await lab.StartAsync("login: {tokenFile: token, required: true}");
        // why: a page with a running job refreshes every three seconds
        lab.Work.Begin(new JobItem(Point.Manifest.Cluster, JobKind.Backup, default), default);
        var page = await OpenAsync(ColorScheme.Light);
        await page.GotoAsync(lab.Address.ToString());
        await TypeTokenAsync(page);
        await page.Locator("[data-live]").First.WaitForAsync();

        lab.Programs.Points.Clock.Advance(TimeSpan.FromHours(2));

        await page.GetByRole(AriaRole.Heading, new() { Name = "Log in" }).WaitForAsync();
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

    private static Task<string> FocusedAsync(IPage page) =>
        page.EvaluateAsync<string>("document.activeElement.textContent.trim()");
}

using Dr.Findings;
using Dr.Manifests;
using Dr.Testing.Points;
using Microsoft.Playwright;

namespace Dr.Service.Tests.Pages;

/// <summary>A service with three points, and a real browser.</summary>
public abstract class BrowserSession(Chromium chromium) : IClassFixture<Chromium>, IAsyncLifetime
{
    private protected PageFixture Site { get; } = new();

    protected List<string> Complaints { get; } = [];

    protected RecoveryPoint Point { get; private set; } = null!;

    public async ValueTask InitializeAsync()
    {
        var points = Site.Programs.Points;
        for (var night = 0; night < 3; night++)
        {
            var source = new BytesSource("etcd", ("etcd/snapshot.db", new byte[1000 * (night + 1)]));
            source.Finding(
                new Finding(Severity.Warning, "etcd.member-down", "etcd-2", "a member is down", "start `etcd`")
            );
            Point = await points.PointAsync(source);
            await points.ProveAsync(Point);
            points.Clock.Advance(TimeSpan.FromDays(1));
        }

        await Site.StartAsync();
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var context in chromium.Browser.Contexts.ToList())
        {
            await context.CloseAsync();
        }

        await Site.DisposeAsync();
        GC.SuppressFinalize(this);
    }

    protected static async Task EvaluateLightAndDarkAsync(IPage page)
    {
        foreach (var scheme in new[] { ColorScheme.Light, ColorScheme.Dark })
        {
            await page.EmulateMediaAsync(new() { ColorScheme = scheme });
            Assert.Empty(await page.EvaluateAsync<string[]>(Chromium.Script("contrast.js")));
        }
    }

    protected static async Task LogInAsync(IPage page)
    {
        await page.GotoAsync("/login");
        await TypeTokenAsync(page);
        await page.GetByRole(AriaRole.Button, new() { Name = "Log out" }).WaitForAsync();
    }

    protected static async Task TypeTokenAsync(IPage page)
    {
        // why: a browser focuses the field on the first paint, a while after the page has loaded
        await page.Locator("input[name=token]:focus").WaitForAsync();
        await page.Keyboard.TypeAsync(PageFixture.Token);
        await page.Keyboard.PressAsync("Enter");
    }

    protected async Task<IPage> OpenAsync(ColorScheme scheme)
    {
        var page = await chromium.Browser.NewPageAsync(
            new() { BaseURL = Site.Address.ToString(), ColorScheme = scheme }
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
            Complaints.Add(text);
        }
    }
}

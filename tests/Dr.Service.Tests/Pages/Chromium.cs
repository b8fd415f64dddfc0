using Dr.Testing.Servers;
using Microsoft.Playwright;

namespace Dr.Service.Tests.Pages;

/// <summary>A real browser, shared by all tests of a class. Each test has its own isolated pages.</summary>
public sealed class Chromium : IAsyncLifetime
{
    private IPlaywright _playwright = null!;

    public IBrowser Browser { get; private set; } = null!;

    /// <summary>A script to evaluate in a page, from a file next to the tests.</summary>
    public static string Script(string name)
    {
        using var stream = typeof(Chromium).Assembly.GetManifestResourceStream(name)!;
        using var reader = new StreamReader(stream);
        return reader.ReadToEnd();
    }

    public async ValueTask InitializeAsync()
    {
        _playwright = await Playwright.CreateAsync();
        Browser = await _playwright.Chromium.LaunchAsync(
            // why: tests run as root in containers, where Chromium's own sandbox does not work
            new()
            {
                ExecutablePath = StockTools.Chromium,
                Args = ["--no-sandbox"],
                Timeout = 120_000,
            }
        );
    }

    public async ValueTask DisposeAsync()
    {
        await Browser.DisposeAsync();
        _playwright.Dispose();
    }
}

using System.Text;
using System.Text.RegularExpressions;
using Dr.Application.Drills;
using Dr.Drills;
using Dr.Findings;
using Dr.Manifests;
using Dr.Testing;
using Dr.Testing.Servers;
using Microsoft.Playwright;

namespace Dr.Service.Tests.Pages;

/// <summary>The evidence of a drill as an auditor opens it years later: a single file, on screen and in print.</summary>
public sealed class DrillPageTests(Chromium chromium) : IClassFixture<Chromium>, IDisposable
{
    private const int Steps = 70;

    // The printable area of A4, in pixels.
    private const int SheetWidth = 680;
    private const int SheetHeight = 1001;
    private static readonly DateTimeOffset s_held = new(2026, 11, 22, 10, 0, 0, TimeSpan.Zero);
    private readonly TestFolder _folder = TestFolder.Create("drill-page");

    [Fact, Slow]
    public async Task The_evidence_is_self_contained_and_readable_in_dark_mode_on_a_phone_and_in_print()
    {
        var page = await chromium.Browser.NewPageAsync();
        // why: a loaded machine is ten times slower
        page.SetDefaultTimeout(120_000);
        var (complaints, asked) = (new List<string>(), new List<string>());
        page.Console += (_, message) => complaints.Add(message.Text);
        page.PageError += (_, error) => complaints.Add(error);
        page.Request += (_, request) => asked.Add(request.Url);
        var file = _folder.File("drill.html");
        var address = new Uri(file).AbsoluteUri;
        foreach (var outcome in Enum.GetValues<DrillOutcome>())
        {
            DrillReport[] past = [Held(DrillOutcome.Passed, 1), Held(DrillOutcome.Failed, 2), Held(outcome, 3)];
            await File.WriteAllBytesAsync(file, DrillPage.Render(Held(outcome), past));
            await page.GotoAsync(address);
            await EvaluateAsync(page, Media.Screen, ColorScheme.Light);
            await EvaluateAsync(page, Media.Screen, ColorScheme.Dark);
            await EvaluateAsync(page, Media.Print, ColorScheme.Dark);
        }

        await page.SetViewportSizeAsync(SheetWidth, SheetHeight);
        const string Tallest =
            "Math.max(...[...document.querySelectorAll('svg')].map(chart => chart.getBoundingClientRect().height))";
        Assert.InRange(await page.EvaluateAsync<double>(Tallest), 1, SheetHeight);
        var printed = await page.PdfAsync(new() { PreferCSSPageSize = true });
        Assert.InRange(Regex.Count(Encoding.Latin1.GetString(printed), @"/Type\s*/Page\b"), 2, 6);

        await page.EmulateMediaAsync(new() { Media = Media.Screen });
        await page.SetViewportSizeAsync(360, 800);
        var over = await page.EvaluateAsync<int>("document.scrollingElement.scrollWidth - innerWidth");
        Assert.True(over <= 0, $"the page is {over} pixels too wide for a phone");
        const string Smallest =
            "Math.min(...[...document.querySelectorAll('svg text')]"
            + ".map(text => parseFloat(getComputedStyle(text).fontSize) * text.getScreenCTM().a))";
        Assert.InRange(await page.EvaluateAsync<double>(Smallest), 9, 100);

        Assert.Empty(complaints);
        Assert.All(asked, url => Assert.Equal(address, url));
    }

    [Theory]
    [InlineData(DrillOutcome.Passed, 60.0, "was restored onto")]
    [InlineData(DrillOutcome.Incomplete, 60.0, "was restored onto")]
    [InlineData(DrillOutcome.Failed, 60.0, "Dr tried to restore")]
    [InlineData(DrillOutcome.Failed, null, "did not finish")]
    public void The_summary_shows_how_far_the_restore_got(DrillOutcome outcome, double? seconds, string expected)
    {
        var page = Encoding.UTF8.GetString(DrillPage.Render(Held(outcome) with { RestoreSeconds = seconds }, []));

        Assert.Matches($"<p class=\"lead\">.*{expected}", page);
    }

    public void Dispose() => _folder.Dispose();

    private static async Task EvaluateAsync(IPage page, Media media, ColorScheme scheme)
    {
        await page.EmulateMediaAsync(new() { Media = media, ColorScheme = scheme });
        Assert.Empty(await page.EvaluateAsync<string[]>(Chromium.Script("contrast.js")));
    }

    /// <summary>A drill on rehearsal machines, with content under every heading.</summary>
    private static DrillReport Held(DrillOutcome outcome, int quartersAgo = 0)
    {
        var steps = Enumerable.Range(1, Steps).Select(number => Step(number, outcome)).ToList();
        var at = s_held.AddMonths(-3 * quartersAgo);
        return new DrillReport
        {
            Cluster = ClusterName.Parse("production"),
            Point = RecoveryPointId.Parse("20261122T020000Z-7f3a9c"),
            ManifestDigest = Digest.Of([1]),
            CapturedAt = at.AddHours(-8),
            At = at,
            By = new CreatedBy("dr-restore", "1.0", "rehearsal.example.org"),
            HeldBy = "anna",
            Place = DrillPlace.Rehearsal,
            Machines = ["node1", "node2", "node3", "node4", "node5"],
            Outcome = outcome,
            Seconds = 4000,
            RestoreSeconds = outcome == DrillOutcome.Failed ? null : 3700 - (100 * quartersAgo),
            WantedSeconds = 3600,
            Steps = steps,
            Covered = [new("etcd", "5/5 members healthy, their hashes are equal"), new("database", "41 tables")],
            NotCovered = [new("objects", "the inventory names no cluster for them")],
            Versions = new Dictionary<string, string> { ["etcd, captured"] = "3.5.16", ["etcd, restored"] = "3.5.16" },
            Findings = [new(Severity.Warning, "preflight.disk-slow", "node3", "its disk is slow", "use another one")],
            Before = new DrillComparison(
                at,
                3500,
                [new("etcd/start@node1", Now: 2), new("etcd/stop@node1", Before: 2)]
            ),
        };
    }

    private static DrillStep Step(int number, DrillOutcome outcome) =>
        new(
            $"etcd/start@node{number}",
            "start the member",
            number * 80,
            60,
            "it answers",
            Passed: outcome != DrillOutcome.Failed || number < Steps
        );
}

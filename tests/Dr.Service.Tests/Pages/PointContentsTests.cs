using System.Net;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Dr.Capture;
using Dr.Manifests;
using Dr.Runs;
using Dr.Testing;
using Dr.Testing.Compatibility;
using Dr.Testing.Points;

namespace Dr.Service.Tests.Pages;

/// <summary>How the pages show the contents of a point, using facts that a release recorded.</summary>
public sealed class PointContentsTests(Chromium chromium) : IClassFixture<Chromium>, IAsyncLifetime
{
    private const string Cluster = "/clusters/production";
    private readonly PageFixture _fixture = new();

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public ValueTask DisposeAsync() => _fixture.DisposeAsync();

    [Fact]
    public async Task A_point_shows_what_it_holds_and_what_changed_without_an_identity()
    {
        var (first, second) = (await PointAsync(_ => { }), await PointAsync(Change));
        File.Delete(_fixture.Programs.PathOf("identity.age"));
        await _fixture.StartAsync();

        var (list, page) = (await TextAsync(Cluster), await TextAsync($"{Cluster}/points/{second.Id}"));

        Assert.Contains(
            $"{second.Id} 10 objects (−1) · 1,200 etcd keys (+1,008) · 2 tables · 3 rows · 1 key file",
            list
        );
        Assert.Contains($"{first.Id} 11 objects · 192 etcd keys · 2 tables", list);
        Assert.Contains($"since {first.Id}", page);
        Assert.Contains("keys 1,200 +1,008", page);
        Assert.Contains("server version 3.5.21 was 3.5.16", page);
        Assert.Contains("configmaps none was 1", page);
        Assert.Contains("example: /srv/<b>new</b>.pem 27 B new", page);
        Assert.Contains("example: /srv/dr/pki/example.txt none was 27 B", page);
    }

    [Fact]
    public async Task A_missing_source_or_a_field_of_another_type_is_not_shown_as_a_change()
    {
        await PointAsync(_ => { });
        var partial = await PointAsync(facts => (facts["mysql"], facts["etcd"]!["keys"]) = (null, "many"));
        var whole = await PointAsync(_ => { });
        await _fixture.StartAsync();

        Assert.Contains("mysql Not in this point.", await TextAsync($"{Cluster}/points/{partial.Id}"));
        Assert.Contains("mysql Not in the previous point.", await TextAsync($"{Cluster}/points/{whole.Id}"));
        Assert.Contains($"{whole.Id} 11 objects · 192 etcd keys · 2 tables · 3 rows ·", await TextAsync(Cluster));
    }

    [Fact, Slow]
    public async Task Contents_failures_and_dates_are_readable_on_a_phone_and_a_desktop()
    {
        await PointAsync(_ => { });
        var point = await PointAsync(Change);
        await _fixture.Programs.Points.ProveAsync(point);
        await _fixture.StartAsync();
        _fixture.FailBackup($"cannot put /mnt/{new string('x', 90)}: no space left on device");
        _fixture.SkipDay();
        const string Cause = "cannot reach etcd at https://10.0.1.11:2379: connection refused";
        _fixture.FailBackup(
            Cause,
            new("lease", RunEventKind.Started, "take the lock"),
            new("lease", RunEventKind.Ended, ""),
            new("etcd/capture", RunEventKind.Failed, Cause)
        );
        await using var context = await chromium.Browser.NewContextAsync(new() { BaseURL = $"{_fixture.Address}" });
        // why: a loaded machine is ten times slower
        context.SetDefaultTimeout(120_000);
        var page = await context.NewPageAsync();

        foreach (var path in new[] { $"{Cluster}/points/{point.Id}", $"{Cluster}/failures/2", Cluster, "/" })
        {
            await page.GotoAsync(path);
            Assert.Empty(await page.EvaluateAsync<string[]>(Chromium.Script("contrast.js")));
            foreach (var width in new[] { 360, 641, 1280 })
            {
                await page.SetViewportSizeAsync(width, 900);
                var over = await page.EvaluateAsync<int>("document.scrollingElement.scrollWidth - innerWidth");
                Assert.True(over <= 0, $"{path} is {over} pixels too wide for {width}");
                Assert.False(await page.EvaluateAsync<bool>(DatesOverlap), $"dates overlap at {width}");
            }
        }

        var dates = await page.Locator(".nights li span").AllTextContentsAsync();
        Assert.Equal((9, "28 Aug", "16 Nov"), (dates.Count, dates[0], dates[^1]));
    }

    private static string DatesOverlap =>
        """
            [...document.querySelectorAll('.nights li, .nights span')].map(one => one.getBoundingClientRect())
              .some((a, index, all) => all.slice(index + 1)
                .some(b => a.left < b.right - 1 && b.left < a.right - 1 && a.top < b.bottom && b.top < a.bottom))
            """;

    private static void Change(JsonNode facts)
    {
        (facts["etcd"]!["keys"], facts["etcd"]!["serverVersion"]) = (1200, "3.5.21");
        facts["objects"]!["objects"] = 10;
        facts["objects"]!["types"]!.AsArray().Single(type => $"{type!["type"]}" == "configmaps")!["exported"] = 0;
        facts["keys"]!["bundles"]![0]!["files"]![0]!["path"] = "/srv/<b>new</b>.pem";
    }

    private Task<RecoveryPoint> PointAsync(Action<JsonNode> change)
    {
        var file = Directory
            .GetFiles(Release.Site(Release.First), "manifest.json", SearchOption.AllDirectories)
            .Single();
        var facts = JsonNode.Parse(File.ReadAllText(file))!["sources"]!.AsObject();
        change(facts);
        _fixture.Programs.Points.Clock.Advance(TimeSpan.FromDays(1));
        return _fixture.Programs.Points.PointAsync([.. facts.Select(source => Source(source.Key, source.Value))]);

        static ISource Source(string name, JsonNode? facts) =>
            facts is null
                ? new FailingSource(name)
                : new BytesSource(name, ($"{name}/data", [1])) { Facts = facts.DeepClone().AsObject() };
    }

    private async Task<string> TextAsync(string path)
    {
        using var visitor = _fixture.Visitor();
        var page = await visitor.GetStringAsync(path);
        return WebUtility.HtmlDecode(Regex.Replace(page.Replace("<wbr>", ""), @"(<[^>]*>|\s)+", " "));
    }
}

using System.Net;
using System.Text.RegularExpressions;
using Dr.Findings;
using Dr.Infrastructure.Wording;
using Dr.Manifests;
using Dr.Service.Tests.Running;
using Dr.Service.Tests.Telemetry;
using Dr.Service.Work;
using Dr.Testing.Points;
using Dr.Testing.Servers;

namespace Dr.Service.Tests.Pages;

public sealed partial class PageTests : IAsyncLifetime
{
    private const string Evil = "<script>alert(1)</script>";
    private readonly PageFixture _fixture = new();

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public ValueTask DisposeAsync() => _fixture.DisposeAsync();

    [Fact]
    public async Task The_first_line_shows_whether_the_cluster_can_be_restored()
    {
        await _fixture.StartAsync();
        Assert.Contains("No point of production is proven", await _fixture.ReadAsync("/"), StringComparison.Ordinal);

        var point = await _fixture.PointAsync();
        Assert.Contains("Not tested yet.", await _fixture.ReadAsync("/"), StringComparison.Ordinal);

        await _fixture.Programs.Points.ProveAsync(point);
        _fixture.Programs.Points.Clock.Advance(TimeSpan.FromHours(29));
        Assert.Contains(
            "production can be restored as it was 29 h ago",
            await _fixture.ReadAsync("/"),
            StringComparison.Ordinal
        );

        _fixture.Programs.Points.Clock.Advance(TimeSpan.FromHours(2));
        Assert.Contains("Not protected.", await _fixture.ReadAsync("/"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", true)]
    [InlineData("\nalerts: {heartbeat: {urlFile: token}}", false)]
    public async Task The_page_warns_if_no_alert_channel_is_configured(string alerts, bool isSeen)
    {
        await _fixture.StartAsync($"login: {{tokenFile: token}}{alerts}");

        Assert.Equal(isSeen, (await _fixture.ReadAsync("/")).Contains("alerts.no-channel", StringComparison.Ordinal));
    }

    [Fact]
    public async Task An_unreadable_store_is_not_shown_as_healthy()
    {
        await _fixture.StartAsync();
        await _fixture.Programs.Points.ProveAsync(await _fixture.PointAsync());
        Assert.Contains("Only if this machine does.", await _fixture.ReadAsync("/"), StringComparison.Ordinal);

        Directory.Move(_fixture.Programs.PathOf("store"), _fixture.Programs.PathOf("unplugged"));

        Assert.Contains("Unknown.", await _fixture.ReadAsync("/"), StringComparison.Ordinal);
        Assert.Contains("cannot be read", await _fixture.ReadAsync("/clusters/production"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_hanging_store_does_not_block_the_cluster_and_point_pages()
    {
        var point = await _fixture.PointAsync();
        await _fixture.StartAsync();
        await new StuckObjects(_fixture.Programs).AddHoldAsync(point);
        using var visitor = _fixture.Visitor();

        var page = visitor.GetStringAsync("/clusters/production");
        await Waiting.UntilAsync(
            "the page comes without the holds",
            Waiting.WaitTimeout,
            _ =>
            {
                _fixture.Programs.Points.Clock.Advance(TimeSpan.FromSeconds(20));
                return Task.FromResult(page.IsCompleted);
            },
            CancellationToken.None
        );
        Assert.Contains($"{point.Id}", await page, StringComparison.Ordinal);

        // the first read of the holds has not finished, so no request waits for a second one
        _fixture.Programs.Points.Clock.Advance(TimeSpan.FromMinutes(1));
        var later = await visitor.GetStringAsync($"/clusters/production/points/{point.Id}");
        Assert.Contains($"{point.Id}", later, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_pause_is_shown_and_the_alert_for_a_forgotten_pause_links_to_it()
    {
        await _fixture.StartAsync();
        var point = await _fixture.PointAsync();
        await _fixture.Programs.Points.ProveAsync(point);
        Assert.Contains("Only if this machine does.", await _fixture.ReadAsync("/"), StringComparison.Ordinal);

        await _fixture.Schedule.PauseAsync(point.Cluster, "kim", CancellationToken.None);
        Assert.Contains("Needs attention", await _fixture.ReadAsync("/"), StringComparison.Ordinal);
        _fixture.Programs.Points.Clock.Advance(TimeSpan.FromHours(31));

        Assert.Contains("Paused by kim since", await _fixture.ReadAsync("/"), StringComparison.Ordinal);
        var page = await _fixture.ReadAsync("/clusters/production");
        Assert.Contains("Paused by kim since", page, StringComparison.Ordinal);
        Assert.Contains("whether the cluster is paused", page, StringComparison.Ordinal);
        Assert.Contains("<code>dr-service backup production</code>", page, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Data_from_a_cluster_is_always_rendered_as_text()
    {
        var point = await _fixture.PointAsync(new Finding(Severity.Critical, "etcd.alarm", Evil, Evil, $"`{Evil}`"));
        await _fixture.Programs.Points.ProveAsync(point, new Finding(Severity.Critical, "etcd.hash", Evil, Evil, Evil));
        await _fixture.StartAsync();
        var item = new JobItem(point.Cluster, JobKind.Backup, default);
        _fixture.Work.Begin(item, default).Report(new(Evil, Runs.RunEventKind.Started, Evil));
        _fixture.Work.End(
            new(
                item with
                {
                    Kind = JobKind.Check,
                },
                default,
                default,
                new(Errors.ErrorCode.Failed, Evil, Evil) { Findings = [new(Severity.Notice, "etcd.alarm", Evil, Evil)] }
            )
        );

        foreach (var page in new[] { "/", "/clusters/production", $"/clusters/production/points/{point.Id}", "/work" })
        {
            var text = await _fixture.ReadAsync(page);
            Assert.Contains("&lt;script&gt;alert(1)", text, StringComparison.Ordinal);
            Assert.DoesNotContain(Evil, text, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task No_page_has_a_broken_link()
    {
        var point = await _fixture.PointAsync(
            new Finding(Severity.Warning, "etcd.member-down", "etcd-2", "a member is down")
        );
        await _fixture.StartAsync();
        using var visitor = _fixture.Visitor();
        var seen = new HashSet<string> { "/" };
        var open = new Queue<string>(seen);
        while (open.TryDequeue(out var path))
        {
            using var answer = await visitor.GetAsync(path);
            Assert.True(answer.StatusCode == HttpStatusCode.OK, $"{path}: {answer.StatusCode}");
            var isPage = answer.Content.Headers.ContentType?.MediaType == "text/html";
            var text = isPage ? await answer.Content.ReadAsStringAsync() : "";
            foreach (var link in Link().Matches(text).Select(match => WebUtility.HtmlDecode(match.Groups[1].Value)))
            {
                if (seen.Add(link))
                {
                    open.Enqueue(link);
                }
            }
        }

        Assert.Contains($"/clusters/production/points/{point.Id}", seen);
        Assert.Contains("/runbooks/one-member-lost.md", seen);
        Assert.Contains("/findings/etcd.member-down", seen);
        Assert.Contains("/findings", seen);
        Assert.True(seen.Count > 15, string.Join('\n', seen));
    }

    [Fact]
    public async Task With_several_instances_the_jobs_page_links_to_the_jobs_of_the_others()
    {
        await _fixture.StartAsync("database: database");

        Assert.Contains("<a href=\"/queue\">", await _fixture.ReadAsync("/work"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_night_is_remembered_when_its_point_is_removed()
    {
        await _fixture.StartAsync();
        var point = await _fixture.PointAsync();
        await _fixture.Programs.Points.ProveAsync(point);
        await _fixture.ReadAsync("/");

        Directory.Delete(_fixture.Programs.PathOf($"store/dr/production/points/{point.Id}"), recursive: true);

        Assert.Contains("22 Nov: proven, removed since", await _fixture.ReadAsync("/"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_cluster_page_shows_what_the_last_proof_skipped()
    {
        const string Skipped = "objects was not tried: there is no kube-apiserver on this machine";
        await _fixture.StartAsync();
        var finding = new Finding(Severity.Notice, "proof.not-covered", "objects", Skipped);
        await _fixture.Programs.Points.ProveAsync(await _fixture.PointAsync(), finding);

        Assert.Contains("Only if this machine does.", await _fixture.ReadAsync("/"), StringComparison.Ordinal);
        Assert.Contains(Skipped, await _fixture.ReadAsync("/clusters/production"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_cluster_page_shows_growth_member_consistency_omissions_and_upcoming_jobs()
    {
        // why: a real capture of five members wrote this, and every later release must read it
        var frozen = Path.Combine(MetricsPage.Root, "tests/Dr.EndToEnd.Tests/frozen/v1/store/production/points");
        var manifest = Directory.GetFiles(frozen, "manifest.json", SearchOption.AllDirectories).Single();
        var facts = Manifest.Parse(await File.ReadAllBytesAsync(manifest), manifest).Sources["etcd"]!.AsObject();
        var points = _fixture.Programs.Points;
        var small = await _fixture.PointAsync();
        points.Clock.Advance(TimeSpan.FromDays(1));
        points.Clock.AutoAdvanceAmount = TimeSpan.FromSeconds(1);
        var content = Enumerable.Range(0, 100_000).Select(number => (byte)(number * number / 7)).ToArray();
        var large = await points.PointAsync(
            new BytesSource("etcd", ("etcd/snapshot.db", content)) { Facts = facts.DeepClone().AsObject() }
        );
        points.Clock.AutoAdvanceAmount = TimeSpan.Zero;
        await _fixture.StartAsync();

        var page = await _fixture.ReadAsync("/clusters/production");

        var (least, most) = (HumanText.Size(small.StoredSize), HumanText.Size(large.StoredSize));
        Assert.Contains($"Size of 2 points, between {least} and {most}", page, StringComparison.Ordinal);
        var longest = HumanText.Rough(large.CompletedAt - large.StartedAt);
        Assert.Contains($"Duration of 2 points, between 0 s and {longest}", page, StringComparison.Ordinal);
        Assert.Contains("5 of 5 agreed on their data at revision 30", page, StringComparison.Ordinal);
        Assert.Equal(5, page.Split("<code>912697523</code>").Length - 1);
        Assert.Contains("<td>leader</td><td>3.5.16</td>", page, StringComparison.Ordinal);
        Assert.Contains("<dt>nothing</dt><dd>a test</dd>", page, StringComparison.Ordinal);
        Assert.Contains("<li>backup of production <time", page, StringComparison.Ordinal);
    }

    [GeneratedRegex("(?:href|src)=\"([^\"#]+)")]
    private static partial Regex Link();
}

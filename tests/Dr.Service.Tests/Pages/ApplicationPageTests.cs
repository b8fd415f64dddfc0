using System.Text.Json.Nodes;
using Dr.Application.Configuration;
using Dr.Errors;
using Dr.Findings;
using Dr.Manifests;
using Dr.Protection;
using Dr.Recovery;
using Dr.Service.Alerts;
using Dr.Service.Alerts.Channels;
using Dr.Service.Tests.Telemetry;
using Dr.Service.Work;
using Dr.Sources.Volumes.Format;
using Dr.Testing.CommandLine;
using Dr.Testing.Points;
using Dr.Testing.Servers;

namespace Dr.Service.Tests.Pages;

/// <summary>A site with 200 namespaces, of which the last has a claim without a backup.</summary>
public sealed class ApplicationPageTests
{
    public const string Worst = "a-namespace-whose-name-has-as-many-characters-as-are-allowed-63";

    [Fact]
    public async Task The_worst_comes_first_and_the_lists_stay_short()
    {
        await using var fixture = new PageFixture();
        var point = await AddPointAsync(fixture.Programs.Points);
        await fixture.StartAsync();

        var status = (await fixture.Programs.RunAsync(ServiceProgram.RunAsync, "status")).Out;
        var page = await fixture.ReadAsync("/clusters/production/applications/team-7");

        Assert.Matches($"STATE\\s+{Worst} .* NOT PROTECTED", status);
        Assert.InRange(status.Split('\n').Length, 25, 45);
        Assert.Matches($"<tbody>[^\\n]*>{Worst}</a>", await fixture.ReadAsync("/clusters/production"));
        Assert.Equal(200, (await fixture.ReadAsync("/clusters/production?all=true")).AsSpan().Count("/applications/"));
        Assert.Equal(
            Worst,
            $"{JsonNode.Parse(await fixture.ReadAsync("/api/v1/clusters/production/applications"))![0]!["name"]}"
        );
        Assert.Contains($"dr-restore rollback namespace/team-7 --from {point.Id}", page, StringComparison.Ordinal);
        Assert.Contains("team-7/data:/&lt;pg&gt;", page, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_killed_rollback_is_a_warning_and_one_row_with_its_undo()
    {
        await using var fixture = new PageFixture();
        var point = await AddPointAsync(fixture.Programs.Points);
        var run = RunId.Parse("run-20261122T031000Z-7f3a9c");
        var now = fixture.Programs.Points.Clock.GetUtcNow();
        var records = RollbackRecords.In(fixture.Programs.PathOf("state"));
        Directory.CreateDirectory(fixture.Programs.PathOf($"state/runs/{run}"));
        var running = records.TryLock(run)!;
        records.Write(
            new(run, point.Cluster, "team-7", "namespace/team-7", $"dr-restore rollback namespace/team-7 --from {run}")
            {
                StartedAt = now,
                ActiveAt = now,
                To = $"{point.Id}",
                Resume = $"dr-restore resume {run}",
                Changes = [new(now, now)],
            }
        );

        var before = await fixture.Programs.RunAsync(ServiceProgram.RunAsync, "status", "--json");
        running.Dispose();
        var after = await fixture.Programs.RunAsync(ServiceProgram.RunAsync, "status", "--json");
        await fixture.StartAsync();

        Assert.DoesNotContain(Codes.Run.Interrupted, before.Out, StringComparison.Ordinal);
        Assert.Contains(Codes.Run.Interrupted, after.Out, StringComparison.Ordinal);
        Assert.Matches(
            $@"<td>The rollback {run} of namespace/team-7 to {point.Id} was killed .*</td>\s*<td><code>dr-restore rollback \S+ --from {run}<",
            await fixture.ReadAsync("/clusters/production/applications/team-7")
        );
    }

    [Fact]
    public async Task Each_has_its_own_series()
    {
        await using var host = new HostLab("application-metrics");
        await AddPointAsync(host.Programs.Points);
        await host.StartAsync();
        var text = "";

        await Waiting.UntilAsync(
            "the store was read",
            Waiting.WaitTimeout,
            async _ => (text = await host.MetricsAsync()).Contains("\ndr_application_state{", StringComparison.Ordinal),
            CancellationToken.None
        );

        Assert.Equal(200, text.AsSpan().Count("\ndr_application_state{"));
        Assert.Matches($"dr_application_state.*namespace=\"{Worst}\".*}} 2", text);
    }

    [Fact]
    public void One_alert_names_many_namespaces_whose_backups_fail_and_links_to_the_service()
    {
        using var programs = new ProgramFixture("application-alerts");
        var text = NoticeText.For(DrConfiguration.Read(programs.PathOf("dr.yaml"), _ => null));
        var alerts =
            from space in new[] { "wiki", "shop", "blog", "mail" }
            let job = new JobItem(programs.Points.Layout.Cluster, JobKind.Volumes, default, space)
            select JobAlerts.Of(new(job, default, default, new(ErrorCode.Failed, "no node")), []).Single();

        var alert = Assert.Single(AlertGroups.Join(alerts, new Dictionary<string, OpenAlert>()));

        Assert.Equal(
            ("production/work.volumes-failed/blog and others", 4),
            (alert.Key, alert.Message.Split('\n').Length)
        );
        Assert.EndsWith(
            " in blog, mail, shop and other namespaces",
            NoticeText.Subject([new(alert, default, null)]),
            StringComparison.Ordinal
        );
        Assert.Equal("http://127.0.0.1:8420/runbooks/alerts.md#work-failed", text.RunbookOf(alert));
    }

    internal static async Task<RecoveryPoint> AddPointAsync(PointFixture points)
    {
        var snapshots = Enumerable
            .Range(1, 199)
            .Select(number => new VolumeSnapshot
            {
                Name = $"team-{number}/data",
                Volume = "",
                Uid = "",
                Node = "",
                IsPinned = false,
                Path = "",
                SnapshotPath = "",
                Snapshot = new('0', 64),
                CapturedAt = points.Clock.GetUtcNow().AddMinutes(-number),
                Files = number,
                Bytes = (long)number << 24,
                AddedBytes = 0,
                Databases = number == 7 ? [new("PostgreSQL", "<pg>", Consistency.Database)] : null,
            });
        foreach (var file in new[] { "config", "keys/ID", "index/ID", "data/00/ID", "snapshots/ID" })
        {
            var key = ObjectKey.Parse(
                $"{points.Layout.Root}volumes/{file.Replace("ID", new('0', 64), StringComparison.Ordinal)}"
            );
            await points.Store.PutAsync(key, new MemoryStream([1]), CancellationToken.None);
        }

        var source = new BytesSource("volumes", ("volumes/password", [1]))
        {
            Facts = SourceFacts.ToJson(new VolumesFacts([.. snapshots], 1)),
        };
        var point = await points.PointAsync(
            source.Finding(new(Severity.Warning, Codes.Volumes.NotProtected, $"{Worst}/disk", "its type is block"))
        );
        await points.ProveAsync(point);
        return point;
    }
}

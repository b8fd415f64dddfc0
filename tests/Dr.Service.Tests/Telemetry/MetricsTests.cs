using System.Diagnostics.Metrics;
using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using Dr.Application.Configuration;
using Dr.Errors;
using Dr.Service.Telemetry;
using Dr.Service.Tests.Pages;
using Dr.Service.Work;
using Dr.Testing.Servers;
using Microsoft.Extensions.DependencyInjection;

namespace Dr.Service.Tests.Telemetry;

/// <summary>The output of /metrics, and its documentation.</summary>
public sealed partial class MetricsTests
{
    [Fact]
    public async Task The_age_of_the_newest_point_is_computed_at_scrape_time_wherever_it_was_taken()
    {
        await using var lab = new HostLab("metrics");
        var point = await lab.PointAsync();
        await lab.StartAsync();
        var text = await AwaitStoreAsync(lab);
        var succeeded = ValueOf(text, "dr_run_last_success_timestamp_seconds", "backup");
        Assert.InRange(succeeded - point.CompletedAt.ToUnixTimeSeconds(), 0, 1);
        lab.End(lab.Begin(JobKind.Backup), new JobResult(null, "done"));
        lab.End(lab.Begin(JobKind.Prove), new JobResult(ErrorCode.Failed, "no room"));
        lab.Begin(JobKind.Check);
        lab.Programs.Points.Clock.Advance(TimeSpan.FromHours(5));

        await Waiting.UntilAsync(
            "the numbers are new",
            TimeSpan.FromMinutes(2),
            async _ => ValueOf(text = await lab.MetricsAsync(), "dr_run_active_seconds", "check") >= 5 * 3600,
            CancellationToken.None
        );

        Assert.InRange(ValueOf(text, "dr_stored_point_age_seconds", "production"), 5 * 3600, 6 * 3600);
        Assert.Equal(1, ValueOf(text, "dr_recovery_points", "stored"));
        Assert.Equal(1, ValueOf(text, "dr_runs_total", "failed"));
        Assert.Equal(30 * 3600, ValueOf(text, "dr_recovery_point_objective_seconds", "production"));
        Assert.DoesNotContain("\ndr_recovery_point_age_seconds{", text, StringComparison.Ordinal);
        var lint = await StockTools.RunAsync(
            TestCache.Require("alerting/bin/promtool", "eng/alerting.sh"),
            ["check", "metrics"],
            new MemoryStream(Encoding.UTF8.GetBytes(text))
        );
        Assert.Equal("", lint.Succeeded().Error + lint.Output);
    }

    [Fact]
    public async Task Data_loss_is_measured_from_the_proven_point_and_restore_time_from_its_proof()
    {
        await using var lab = new HostLab("metrics-objectives");
        var points = lab.Programs.Points;
        await points.ProveAsync(await lab.PointAsync());
        points.Clock.Advance(TimeSpan.FromHours(24));
        await lab.PointAsync();
        points.Clock.Advance(TimeSpan.FromHours(3));
        await lab.StartAsync();

        var text = await AwaitStoreAsync(lab);

        Assert.Equal(27 * 3600, ValueOf(text, "dr_recovery_point_age_seconds", "production"));
        Assert.Equal(3 * 3600, ValueOf(text, "dr_stored_point_age_seconds", "production"));
        // the newer point has the same size, except for a few bytes of compressed timestamps
        Assert.InRange(ValueOf(text, "dr_predicted_recovery_seconds", "production"), 90, 92);
    }

    [Fact]
    public async Task Each_cluster_job_kind_and_outcome_has_its_own_series_with_100_clusters()
    {
        await using var lab = new HostLab("metrics-many");
        await lab.StartAsync(clusters: 99);
        var runs = lab.Host.Services.GetServices<IJobObserver>().OfType<RunMetrics>().Single();
        var ended =
            from cluster in lab.Host.Services.GetRequiredService<DrConfiguration>().Clusters
            from kind in Enum.GetValues<JobKind>()
            from code in new ErrorCode?[] { null, ErrorCode.Degraded, ErrorCode.Failed, ErrorCode.Cancelled }
            select new JobOutcome(new JobItem(cluster.Name, kind, default), default, default, new(code, ""));
        foreach (var outcome in ended)
        {
            runs.Ended(outcome);
        }

        var series = Line()
            .Matches(await lab.MetricsAsync())
            .Where(line => line.Groups[2].Value.Contains("cluster=", StringComparison.Ordinal))
            .ToLookup(line => line.Groups[1].Value, line => line.Groups[3].Value);

        var jobs = 100 * Enum.GetValues<JobKind>().Length;
        Assert.Equal(Enumerable.Repeat("1", jobs * 4), series["dr_runs_total"]);
        Assert.Equal(jobs, series["dr_run_duration_seconds"].Count());
    }

    [Fact]
    public async Task Every_metric_is_documented_with_its_type_and_no_other()
    {
        await using var lab = new HostLab("metrics-page");
        await lab.StartAsync();
        var factory = lab.Host.Services.GetRequiredService<IMeterFactory>();
        var served = new List<string>();
        using var listener = new MeterListener
        {
            InstrumentPublished = (instrument, _) =>
            {
                if (ReferenceEquals(instrument.Meter.Scope, factory) && instrument.Meter.Name == "Dr")
                {
                    served.Add($"{instrument.Name} {(instrument is Counter<long> ? "counter" : "gauge")}");
                }
            },
        };
        listener.Start();

        Assert.Equal(served.Order(StringComparer.Ordinal), MetricsPage.Rows.Select(row => $"{row.Name} {row.Type}"));
    }

    /// <returns>The first metrics that include its points.</returns>
    private static async Task<string> AwaitStoreAsync(HostLab lab)
    {
        var text = "";
        await Waiting.UntilAsync(
            "the store was read",
            TimeSpan.FromMinutes(2),
            async _ =>
                (text = await lab.MetricsAsync()).Contains("\ndr_stored_point_age_seconds{", StringComparison.Ordinal),
            CancellationToken.None
        );
        return text;
    }

    private static double ValueOf(string text, string metric, string label) =>
        Line()
            .Matches(text)
            .Where(line => line.Groups[1].Value == metric && line.Groups[2].Value.Contains($"\"{label}\""))
            .Select(line => double.Parse(line.Groups[3].Value, CultureInfo.InvariantCulture))
            .FirstOrDefault(double.NaN);

    [GeneratedRegex(@"^([a-z_]+)\{([^}]*)\} ([^ \n]+)", RegexOptions.Multiline)]
    private static partial Regex Line();
}

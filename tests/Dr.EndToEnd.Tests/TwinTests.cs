using System.Collections.Concurrent;
using Dr.EndToEnd.Tests.Kit;
using Dr.EndToEnd.Tests.Twins;
using Dr.Testing;

namespace Dr.EndToEnd.Tests;

/// <summary>
/// Measures <c>restore --before-deletion</c> against a second cluster in which the mistake never happened. <see cref="TwinSettings"/> has the
/// variables that shorten a run or change its seed.
/// </summary>
[Collection(Lanes.Objects)]
public sealed class TwinTests(ITestOutputHelper output)
{
    private readonly TwinSettings _settings = TwinSettings.FromEnvironment();
    private readonly ConcurrentQueue<RoundReport> _reports = [];
    private readonly Lock _log = new();

    [Fact, Slow]
    public async Task An_undone_mistake_leaves_the_cluster_equal_to_its_twin_or_is_reported()
    {
        await using var clusters = new TwinClusters();
        await clusters.StartAsync();
        var lanes = _settings.Plan().GroupBy(planned => planned.Number % _settings.Lanes).ToList();
        var applications = await Task.WhenAll(lanes.Select(lane => clusters.InstallAsync(NameFor(lane.First()))));
        await clusters.ProtectAsync();
        Log($"seed {_settings.Seed}: the clusters are equal without a mistake");

        await Task.WhenAll(lanes.Zip(applications, (lane, application) => RunLaneAsync(clusters, application, lane)));

        var failed = _reports.Where(report => !report.Passed).OrderBy(report => report.Planned.Number).ToList();
        var zeros = _reports.Count(report => report.EndedWithZero);
        var summary =
            $"seed {_settings.Seed}: of {_reports.Count} mistakes, {failed.Count} failed and {zeros} ended with 0";
        Log(summary);
        Assert.True(failed.Count == 0, string.Join('\n', [summary, .. failed.Select(report => report.Details)]));
        Assert.True(zeros * 10 >= _settings.Mistakes * 9, $"{summary}, which is less than 90 %");
    }

    /// <summary>An application is named after its first mistake.</summary>
    private static string NameFor(PlannedMistake planned) => $"shop{planned.Number:000}";

    private async Task RunLaneAsync(
        TwinClusters clusters,
        TwinApplication? application,
        IEnumerable<PlannedMistake> lane
    )
    {
        foreach (var planned in lane)
        {
            application ??= await clusters.InstallAsync(NameFor(planned));
            var report = await new Round(clusters, application, planned).RunAsync();
            _reports.Enqueue(report);
            Log(report.Summary);
            if (!report.Passed || !report.EndedWithZero)
            {
                // The clusters may differ now, so the lane continues in a new namespace.
                application = null;
                Log(report.Details, fileSuffix: ".details");
            }
        }
    }

    private void Log(string text, string fileSuffix = "")
    {
        lock (_log)
        {
            output.WriteLine(text);
            if (_settings.Log is { } file)
            {
                File.AppendAllText(file + fileSuffix, text + '\n');
            }
        }
    }
}

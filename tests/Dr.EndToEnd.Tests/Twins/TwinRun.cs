using System.Collections.Concurrent;

namespace Dr.EndToEnd.Tests.Twins;

/// <summary>Makes and undoes the planned mistakes, in several applications at once.</summary>
internal sealed class TwinRun(TwinSettings settings, ITestOutputHelper output)
{
    private readonly ConcurrentQueue<RoundReport> _reports = [];
    private readonly Lock _log = new();

    /// <summary>Fails if a round leaves a difference that Dr has not named.</summary>
    public async Task<IReadOnlyCollection<RoundReport>> RunAsync()
    {
        await using var clusters = new TwinClusters();
        await clusters.StartAsync();
        var lanes = settings.Plan().GroupBy(planned => planned.Number % settings.Lanes).ToList();
        var applications = await Task.WhenAll(lanes.Select(lane => clusters.InstallAsync(NameFor(lane.First()))));
        await clusters.ProtectAsync();
        Log($"seed {settings.Seed}: the clusters are equal without a mistake");

        await Task.WhenAll(lanes.Zip(applications, (lane, application) => RunLaneAsync(clusters, application, lane)));

        var failed = _reports.Where(report => !report.Passed).OrderBy(report => report.Planned.Number).ToList();
        var zeros = _reports.Count(report => report.EndedWithZero);
        var summary =
            $"seed {settings.Seed}: of {_reports.Count} mistakes, {failed.Count} failed, {_reports.Count(report => report.IsEqual)} were equal and {zeros} ended with 0";
        Log(summary);
        Assert.True(failed.Count == 0, string.Join('\n', [summary, .. failed.Select(report => report.Details)]));
        Assert.True(zeros * 10 >= settings.Mistakes * 9, $"{summary}, which is less than 90 %");
        return _reports;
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
            if (!report.Passed || !report.EndedWithZero || !report.IsEqual)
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
            if (settings.Log is { } file)
            {
                File.AppendAllText(file + fileSuffix, text + '\n');
            }
        }
    }
}

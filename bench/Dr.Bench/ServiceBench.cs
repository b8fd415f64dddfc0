using Dr.Bench.Comparisons;
using Dr.Bench.Etcd;
using Dr.Bench.Results;
using Dr.Bench.Service;

namespace Dr.Bench;

/// <summary>The service benchmark: memory over a year of nightly runs and with many clusters, and the page under load.</summary>
internal static class ServiceBench
{
    private const int YearsClusters = 4;
    private const string Token = "only-for-the-time-of-this-benchmark";

    /// <returns>The path of the page.</returns>
    public static async Task<string> RunAsync(
        BenchSettings settings,
        TimeProvider clock,
        CancellationToken cancellationToken
    )
    {
        Directory.CreateDirectory(settings.Work);
        var machine = Machine.Describe(settings.Work, clock);
        var figures = new ServiceFigures
        {
            Date = clock.GetUtcNow(),
            Machine = machine,
            Versions = await Versions.ReadAsync(settings, [settings.Etcd], cancellationToken),
            Clusters = settings.Parts.Contains("year") ? YearsClusters : 0,
            PageMiB = settings.SmallMiB,
            Year = settings.Parts.Contains("year") ? await YearAsync(settings, clock, cancellationToken) : [],
            Fleet = settings.Parts.Contains("fleet") ? await FleetAsync(settings, clock, cancellationToken) : null,
            Page = settings.Parts.Contains("page") ? await PageAsync(settings, clock, cancellationToken) : [],
            LoadAtEnd = Machine.Load(),
        };
        return ServicePage.Write(figures, settings.Results);
    }

    private static async Task<IReadOnlyList<Month>> YearAsync(
        BenchSettings settings,
        TimeProvider clock,
        CancellationToken cancellationToken
    )
    {
        var environment = await CreateEnvironmentAsync(settings, YearsClusters, "", clock, cancellationToken);
        await using var server = await CapturedMember.StartAsync(settings, 1, clock, cancellationToken);
        var year = await new YearOfNights(settings, environment, Token, clock).RunAsync(cancellationToken);
        environment.Clear();
        return year;
    }

    private static async Task<FleetRun> FleetAsync(
        BenchSettings settings,
        TimeProvider clock,
        CancellationToken cancellationToken
    )
    {
        // The number of points that the default rules keep depends on the date, because one point can count for both its week and its month.
        var retention = $"retention: {{daily: {PastNights.Count}}}";
        var environment = await CreateEnvironmentAsync(settings, settings.Fleet, retention, clock, cancellationToken);
        await using var server = await CapturedMember.StartNewAsync(settings, clock, cancellationToken);
        var fleet = await new FleetNight(settings, environment, Token, clock).RunAsync(cancellationToken);
        environment.Clear();
        return fleet;
    }

    private static async Task<IReadOnlyList<BusyRound>> PageAsync(
        BenchSettings settings,
        TimeProvider clock,
        CancellationToken cancellationToken
    )
    {
        var environment = await CreateEnvironmentAsync(settings, 1, "", clock, cancellationToken);
        await using var server = await CapturedMember.StartAsync(settings, settings.SmallMiB, clock, cancellationToken);
        var rounds = await new BusyPage(settings, environment, Token, clock).RunAsync(cancellationToken);
        environment.Clear();
        return rounds;
    }

    /// <param name="more">A further line of dr.yaml for each cluster.</param>
    private static async Task<BenchEnvironment> CreateEnvironmentAsync(
        BenchSettings settings,
        int clusters,
        string more,
        TimeProvider clock,
        CancellationToken cancellationToken
    )
    {
        var tokenFile = Path.Join(settings.Work, "page.token");
        File.Delete(tokenFile);
        await using (
            var file = new FileStream(
                tokenFile,
                new FileStreamOptions
                {
                    Mode = FileMode.CreateNew,
                    Access = FileAccess.Write,
                    UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite,
                }
            )
        )
        {
            await file.WriteAsync(System.Text.Encoding.ASCII.GetBytes(Token), cancellationToken);
        }

        BenchEnvironment.Empty(Path.Join(settings.Work, "state"));
        var proof = $"proof: {{binaries: {{etcd: {settings.EtcdPrograms}}}}}";
        var source = $"{CapturedMember.Source}\n    {proof}\n    {more}";
        var environment = new BenchEnvironment(settings, source, new Dictionary<string, string>(), clock)
        {
            Clusters = [.. Enumerable.Range(1, clusters).Select(number => $"bench-{number}")],
            More = $$"""
                schedule: {backup: never, proof: never, check: never, drill: never}
                service:
                  listen: {{ServiceProcess.Address}}
                  login: {tokenFile: {{tokenFile}}}

                """,
        };
        await environment.PrepareAsync(cancellationToken);
        return environment;
    }
}

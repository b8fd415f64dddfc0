using Dr.Application.Configuration;
using Dr.Bench.Comparisons;
using Dr.Bench.Measuring;
using Dr.Bench.Results;
using Dr.Bench.Week;
using Dr.Infrastructure.CommandLine;

namespace Dr.Bench;

/// <summary>Measures continuous protection with a week of segments of two sources in a remote bucket: commands, and the requests of a day.</summary>
internal sealed class WeekBench(BenchSettings settings, TimeProvider clock)
{
    private const int Sources = 2;
    private const int SegmentsPerDay = 8640;

    // Both stores are in memory, so that the latency is the only difference between them, and no disk has to sync 140,000 files.
    private readonly string _memory = Path.Join(settings.Work, "memory");

    private readonly BenchEnvironment _site = new(
        settings,
        FollowedSources.Configuration(settings),
        new Dictionary<string, string>(),
        clock
    )
    {
        More =
            "service: {listen: \"http://127.0.0.1:0\"}\nschedule: {backup: never, proof: never, prune: never, check: never, drill: never}",
    };

    private readonly List<string[]> _rows = [];

    private int PerDay => settings.IsQuick ? SegmentsPerDay / 10 : SegmentsPerDay;

    // The longest interval at which the service polls the store.
    private TimeSpan Window => TimeSpan.FromMinutes(settings.IsQuick ? 1 : 15);

    private string InDirectory => Path.Join(settings.Work, "directory.yaml");

    /// <returns>The table of results.</returns>
    public async Task<string> RunAsync(CancellationToken cancellationToken)
    {
        Directory.CreateDirectory(settings.Work);
        await _site.PrepareAsync(cancellationToken);
        await using var sources = await FollowedSources.StartAsync(settings, clock, cancellationToken);
        await RecordAsync(sources, cancellationToken);
        await using var bucket = new RemoteBucket(settings, Path.Join(_memory, "minio"), clock);
        await FillAsync(bucket, cancellationToken);
        await MeasureCommandsAsync(bucket, cancellationToken);
        await CountDayAsync(bucket, sources, cancellationToken);
        _site.Clear();
        return MarkdownTable.Of(["what", "result"], _rows);
    }

    private async Task RecordAsync(FollowedSources sources, CancellationToken cancellationToken)
    {
        await RunAsync(settings.Service, "backup bench", _site.Configuration, cancellationToken);
        using var service = _site.StartService();
        try
        {
            await sources.ChangeAsync(PerDay, cancellationToken);
            // Three intervals, so that the last change is stored.
            await Task.Delay(TimeSpan.FromSeconds(30), clock, cancellationToken);
        }
        finally
        {
            service.Kill();
        }
    }

    private async Task FillAsync(RemoteBucket bucket, CancellationToken cancellationToken)
    {
        var (text, directory) = (
            await File.ReadAllTextAsync(_site.Configuration, cancellationToken),
            Path.Join(_memory, "store")
        );
        Directory.CreateDirectory(directory);
        await File.WriteAllTextAsync(
            InDirectory,
            text.Replace(_site.Store, directory, StringComparison.Ordinal),
            cancellationToken
        );
        await new WeekOfSegments(
            DrConfiguration.Read(_site.Configuration, _ => null),
            DrConfiguration.Read(InDirectory, _ => null),
            PerDay,
            ProgramEnvironment.OfProcess()
        ).WriteAsync(cancellationToken);
        Console.Error.WriteLine($"uploading {Sources * WeekOfSegments.Days * PerDay} segments");
        await bucket.StartAsync(directory, cancellationToken);
        await File.WriteAllTextAsync(
            _site.Configuration,
            text.Replace($"file:\n    directory: {_site.Store}", RemoteBucket.Store, StringComparison.Ordinal),
            cancellationToken
        );
    }

    private async Task MeasureCommandsAsync(RemoteBucket bucket, CancellationToken cancellationToken)
    {
        var inventory = Path.Join(settings.Work, "inventory.yaml");
        await File.WriteAllTextAsync(
            inventory,
            FollowedSources.Inventory(settings, Path.Join(settings.Work, "target")),
            cancellationToken
        );
        string[] lines =
        [
            "status",
            "list",
            $"plan latest --at now --inventory {inventory}",
            "history --since 2h",
            $"fetch latest --at now --to {_site.Environment["SCRATCH"]}",
        ];
        foreach (var line in lines)
        {
            var (remote, local, requests) = (new List<double>(), new List<double>(), new RequestCount());
            for (var round = 0; round < settings.Rounds; round++)
            {
                requests = await bucket.CountAsync(
                    async () => remote.Add(await TimeAsync(line, _site.Configuration)),
                    cancellationToken
                );
                local.Add(await TimeAsync(line, InDirectory));
            }

            Add(
                string.Join(' ', line.Split(' ').Take(4)),
                $"{Statistics.Median(remote):0.0} s, from a directory {Statistics.Median(local):0.0} s; {requests}"
            );
        }

        Task<double> TimeAsync(string line, string configuration)
        {
            BenchEnvironment.Empty(Path.Join(settings.Work, "state"));
            _site.ClearScratch();
            return RunAsync(settings.Restore, line, configuration, cancellationToken);
        }
    }

    // A day is its nightly jobs and its windows. It also gets one start of the service, which lists as much as the service does after a prune.
    private async Task CountDayAsync(RemoteBucket bucket, FollowedSources sources, CancellationToken cancellationToken)
    {
        var backup = await CountJobAsync("backup bench");
        await CountJobAsync("prove bench");
        var prune = await CountJobAsync("prune bench");
        using var service = _site.StartService();
        try
        {
            var once = backup.Add(prune).Add(await CountIdleAsync(TimeSpan.FromMinutes(1)));
            AddDay("a day, with the backup and the prune", once, await CountIdleAsync(Window));
            await sources.DisposeAsync();
            AddDay("the same while both sources are down", once, await CountIdleAsync(Window));
        }
        finally
        {
            service.Kill();
        }

        async Task<RequestCount> CountJobAsync(string line)
        {
            var requests = await bucket.CountAsync(
                () => RunAsync(settings.Service, line, _site.Configuration, cancellationToken),
                cancellationToken
            );
            Add(line.Split(' ')[0], $"{requests}");
            return requests;
        }

        Task<RequestCount> CountIdleAsync(TimeSpan time) =>
            bucket.CountAsync(() => Task.Delay(time, clock, cancellationToken), cancellationToken);
    }

    private void AddDay(string what, RequestCount once, RequestCount window)
    {
        var day = once.Add(window, TimeSpan.FromDays(1) / Window);
        Add(what, $"{day}; {day.Total / (Sources * SegmentsPerDay):0.00} for each segment that is due");
    }

    private void Add(string what, string result)
    {
        Console.Error.WriteLine($"{what}: {result}");
        _rows.Add([what, result]);
    }

    /// <returns>Seconds.</returns>
    private async Task<double> RunAsync(
        string program,
        string line,
        string configuration,
        CancellationToken cancellationToken
    )
    {
        // Exit code 3 is a warning: this cluster has no key material, and no service runs while the commands are timed.
        string[] command =
        [
            "/bin/sh",
            "-c",
            "\"$0\" \"$@\" || [ $? = 3 ]",
            program,
            .. line.Split(' '),
            "--config",
            configuration,
        ];
        return (
            await _site.Measured.RunAsync(new Command(line, line, command), _site.Environment, [], cancellationToken)
        ).Wall;
    }
}

using Dr.Application.Configuration;
using Dr.Bench.Comparisons;
using Dr.Bench.Measuring;
using Dr.Bench.Results;
using Dr.Bench.Service;
using Dr.Infrastructure.FileSystem;
using Dr.Pipelines.Age;
using Dr.Proofs;
using Dr.Randomness;
using Dr.Signing;
using Dr.Stores;

namespace Dr.Bench;

/// <summary>The list benchmark: <c>dr-restore list</c> of a directory store, without and with its cache.</summary>
/// <remarks>Every point is a copy of one with etcd, objects, MySQL and keys, and has three proofs: 15 files in all.</remarks>
internal static class ListBench
{
    /// <returns>The path of the page.</returns>
    public static async Task<string> RunAsync(
        BenchSettings settings,
        TimeProvider clock,
        CancellationToken cancellationToken
    )
    {
        var count = settings.IsQuick ? 400 : 4_000;
        var configuration = Prepare(settings);
        await FillAsync(configuration, count, clock, cancellationToken);
        var runs = await MeasureAsync(settings, configuration, clock, cancellationToken);
        var table = MarkdownTable.Of(
            ["run", "wall s", "CPU s", "of that system s", "peak MiB"],
            runs.GroupBy(run => run.Contender).Select(Row)
        );
        var page = Path.Join(Directory.CreateDirectory(settings.Results).FullName, "list.md");
        await File.WriteAllTextAsync(
            page,
            $"# List of {count} points\n\nMedians of {settings.Rounds} rounds. Load at the end: {Machine.Load()}. "
                + $"Target: a second list of 4,000 points takes under 2 s.\n\n{table}",
            cancellationToken
        );
        return page;
    }

    private static IReadOnlyList<string> Row(IGrouping<string, Measurement> runs) =>
        [
            runs.Key,
            $"{Statistics.Median(runs.Select(run => run.Wall)):0.00}",
            $"{Statistics.Median(runs.Select(run => run.Cpu)):0.00}",
            $"{Statistics.Median(runs.Select(run => run.System)):0.00}",
            $"{Statistics.Median(runs.Select(run => run.PeakMiB)):0}",
        ];

    private static async Task<List<Measurement>> MeasureAsync(
        BenchSettings settings,
        DrConfiguration configuration,
        TimeProvider clock,
        CancellationToken cancellationToken
    )
    {
        string[] list = [settings.Restore, "list", "--config", configuration.File];
        Command[] commands =
        [
            new("first list", "with an empty state directory", list),
            new("second list", "with the cache", list),
            new("second list, JSON", "with the cache", [.. list, "--json"]),
        ];
        var log = Path.Join(settings.Work, "contenders.log");
        var runs = new List<Measurement>();
        for (var round = 0; round < settings.Rounds; round++)
        {
            BenchEnvironment.Empty(configuration.State);
            File.Delete(log);
            foreach (var command in commands)
            {
                var process = new MeasuredProcess(log, clock);
                runs.Add(await process.RunAsync(command, new Dictionary<string, string>(), [], cancellationToken));
            }
        }

        return runs;
    }

    private static async Task FillAsync(
        DrConfiguration configuration,
        int count,
        TimeProvider clock,
        CancellationToken cancellationToken
    )
    {
        using var model = await PointModel.ReadAsync(
            configuration,
            ((FileSystemStoreOptions)configuration.Store.Settings).Root,
            cancellationToken
        );
        BenchEnvironment.Empty(((FileSystemStoreOptions)configuration.Store.Settings).Root);
        var layout = new StoreLayout(configuration.Store.Prefix, configuration.Clusters[0].Name);
        for (var age = 1; age <= count; age++)
        {
            var at = clock.GetUtcNow().AddHours(-age);
            var checks = Enum.GetValues<ProofLevel>().Select((level, index) => (level, at.AddMinutes(index + 1)));
            await model.CopyAsync(layout, at, checks, cancellationToken);
        }

        // Sync now, or pending writes would be flushed during the measurement.
        await BenchEnvironment.OutputAsync("sync", [], cancellationToken);
    }

    /// <summary>Copies the store with the template point, and writes keys and a configuration for it.</summary>
    private static DrConfiguration Prepare(BenchSettings settings)
    {
        var (store, keys) = (Path.Join(settings.Work, "store"), Path.Join(settings.Work, "keys"));
        BenchEnvironment.Empty(store);
        BenchEnvironment.Empty(keys);
        var template = Path.Join(settings.Site, "store");
        foreach (var file in Directory.GetFiles(template, "*", SearchOption.AllDirectories))
        {
            var copy = Path.Join(store, Path.GetRelativePath(template, file));
            Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            File.Copy(file, copy);
        }

        using var signing = SigningKey.New(new SystemRandomSource());
        using var identity = Identity.New(new SystemRandomSource());
        var yaml = $"""
            clusters:
              - name: lab
                recipients: [{identity.Recipient}]
            store:
              file:
                directory: {store}
            signing:
              key: {Write("signing.key", signing.ToSecretPem())}
              trusted: [{Write("signing.pub.pem", signing.Public.ToPem())}, {settings.Site}/keys/signing.pub.pem]
            identities: [{Write("identity.age", File.ReadAllText(Path.Join(settings.Site, "keys/identity.age")))}]
            state: {Path.Join(settings.Work, "state")}
            """;
        return DrConfiguration.Read(Write("dr.yaml", yaml), _ => null);

        string Write(string name, string text)
        {
            var path = Path.Join(keys, name);
            File.WriteAllText(path, text);
            File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserWrite);
            return path;
        }
    }
}

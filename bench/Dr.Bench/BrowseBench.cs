using Dr.Bench.Comparisons;
using Dr.Bench.Etcd;
using Dr.Bench.Measuring;
using Dr.Bench.Objects;
using Dr.Bench.Results;

namespace Dr.Bench;

/// <summary>Measures <c>ls</c>, <c>get</c> and <c>diff</c>, and compares them with reading the same object with stock tools.</summary>
internal static class BrowseBench
{
    /// <returns>The table of results.</returns>
    public static async Task<string> RunAsync(
        BenchSettings settings,
        TimeProvider clock,
        CancellationToken cancellationToken
    )
    {
        Directory.CreateDirectory(settings.Work);
        var keyspace = new BenchEnvironment(settings, CapturedMember.Source, new Dictionary<string, string>(), clock);
        await keyspace.PrepareAsync(cancellationToken);
        await using (await CapturedMember.StartAsync(settings, settings.LargeMiB, clock, cancellationToken))
        {
            await BackUpAsync(keyspace, cancellationToken);
        }

        var rows = await MeasureAsync(
            settings,
            keyspace,
            [Dr(settings, keyspace, "ls latest etcd"), Dr(settings, keyspace, "diff latest latest etcd")],
            cancellationToken
        );
        var source = $"    objects:\n      kubeconfig: {KubernetesServer.Kubeconfig(settings)}";
        var objects = new BenchEnvironment(settings, source, new Dictionary<string, string>(), clock);
        await objects.PrepareAsync(cancellationToken);
        await using (await new PreparedObjects(settings, clock).FullAsync(settings.Objects, cancellationToken))
        {
            await BackUpAsync(objects, cancellationToken);
        }

        // The last object of the archive is the slowest to find.
        var last = (await OutputAsync(Dr(settings, objects, "ls latest objects"), cancellationToken)).Split(' ')[^1];
        var stock = objects.Script("unpack-objects", "age, zstd and tar");
        rows.AddRange(
            await MeasureAsync(
                settings,
                objects,
                [Dr(settings, objects, $"get latest {last}"), stock],
                cancellationToken
            )
        );
        objects.Clear();
        return MarkdownTable.Of(["command", "median", "peak memory"], rows);
    }

    private static Command Dr(BenchSettings settings, BenchEnvironment environment, string line) =>
        new($"dr-restore {line}", line, [settings.Restore, .. line.Split(' '), "--config", environment.Configuration]);

    private static Task<string> OutputAsync(Command command, CancellationToken cancellationToken) =>
        BenchEnvironment.OutputAsync(command.Line[0], [.. command.Line.Skip(1)], cancellationToken);

    private static Task<string> BackUpAsync(BenchEnvironment environment, CancellationToken cancellationToken) =>
        OutputAsync(environment.Backup, cancellationToken);

    private static async Task<List<string[]>> MeasureAsync(
        BenchSettings settings,
        BenchEnvironment environment,
        Command[] commands,
        CancellationToken cancellationToken
    )
    {
        var runs = new List<(string Name, Measurement Result)>();
        foreach (var command in Enumerable.Repeat(commands, settings.Rounds).SelectMany(round => round))
        {
            runs.Add(
                (
                    command.Name,
                    await environment.Measured.RunAsync(command, environment.Environment, [], cancellationToken)
                )
            );
        }

        return
        [
            .. from run in runs
            group run.Result by run.Name into results
            select new[]
            {
                results.Key,
                $"{Statistics.Median(results.Select(result => result.Wall)):0.00} s",
                $"{results.Max(result => result.PeakMiB):0} MiB",
            },
        ];
    }
}

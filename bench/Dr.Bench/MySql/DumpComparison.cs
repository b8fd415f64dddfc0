using System.Text.Json;
using Dr.Bench.Comparisons;
using Dr.Bench.Measuring;

namespace Dr.Bench.MySql;

/// <summary>Dumps one database with each contender in turn. The order rotates each round.</summary>
internal sealed class DumpComparison(BenchSettings settings, BenchEnvironment environment)
{
    public const string Pipeline = "mariadb-dump-pipeline";
    public const string Compressed = "mydumper-compressed";
    public const string Plain = "mydumper-plain";

    public IReadOnlyList<Command> Contenders { get; } =
    [
        environment.Script(Pipeline, "mariadb-dump --single-transaction, zstd -3, age, in one pipe into the store"),
        environment.Script(
            Compressed,
            "mydumper with four threads, the large tables split, its own compression; not encrypted"
        ),
        environment.Script(Plain, "the same without compression: the cost of reading alone"),
        environment.Backup with
        {
            What =
                "two connections on one snapshot, digested row by row, sealed, signed, synced to disk, read back and compared",
        },
    ];

    /// <summary>Seconds for which each Dr dump blocked commits.</summary>
    public List<double> SecondsLocked { get; } = [];

    public async Task<IReadOnlyList<Measurement>> RunAsync(CattleServer server, CancellationToken cancellationToken)
    {
        var all = new List<Measurement>();
        for (var round = 0; round <= settings.Rounds; round++)
        {
            for (var turn = 0; turn < Contenders.Count; turn++)
            {
                var contender = Contenders[(round + turn) % Contenders.Count];
                var measured = await OneAsync(contender, round, server, cancellationToken);
                // Warm-up: the first run of each contender has cold files and a cold server.
                if (round > 0)
                {
                    all.Add(measured);
                }
            }
        }

        return all;
    }

    private async Task<Measurement> OneAsync(
        Command contender,
        int round,
        CattleServer server,
        CancellationToken cancellationToken
    )
    {
        environment.Clear();
        var measured = await environment.Measured.RunAsync(
            contender,
            environment.Environment,
            [server.Pid],
            cancellationToken
        );
        if (contender.Name == environment.Backup.Name)
        {
            SecondsLocked.Add(Locked());
        }

        Console.Error.WriteLine(
            $"dump {round}: {contender.Name} {measured.Wall:0.00} s, cpu {measured.Cpu:0.00} + {measured.ServerCpu:0.00} s, {measured.PeakMiB:0} MiB"
        );
        return measured with { Round = round, Bytes = environment.StoredBytes() };
    }

    private double Locked()
    {
        var file = Directory.EnumerateFiles(environment.Store, "manifest.json", SearchOption.AllDirectories).Single();
        using var manifest = JsonDocument.Parse(File.ReadAllText(file));
        return manifest
            .RootElement.GetProperty("sources")
            .GetProperty("mysql")
            .GetProperty("secondsLocked")
            .GetDouble();
    }
}

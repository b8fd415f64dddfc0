using Dr.Bench.Etcd;
using Dr.Bench.Measuring;
using Dr.Recovery.Running;

namespace Dr.Bench.Comparisons;

/// <summary>A plan's estimate and the actual duration, in seconds.</summary>
/// <param name="Round">0 is Dr's first run on these machines, when the plan has no history.</param>
/// <param name="Requests">The estimate for the whole run, or null if there is none.</param>
/// <param name="AtLeast">The sum of the steps that had an estimate.</param>
/// <param name="Took">The actual duration.</param>
internal sealed record Estimate(int Round, double? Requests, double AtLeast, double Took);

/// <summary>Restores a sealed snapshot to five healthy members on five lab machines: with Dr, and manually one host at a time.</summary>
internal sealed class ClusterComparison(BenchSettings settings, BenchEnvironment benchEnvironment, TimeProvider clock)
{
    public const string Ours = "dr-restore run";
    public const string ByHand = "cluster-by-hand";
    public const string Floor = "cluster-floor";

    private readonly string _inventory = Path.Join(settings.Work, "inventory.yaml");
    private readonly string _plain = Path.Join(settings.Work, "plain.db");

    public IReadOnlyList<Command> Contenders { get; } =
    [
        Inside(
            settings,
            benchEnvironment.Script(Floor, "the plain file sent to all five at once and synced to their disks")
        ),
        Inside(
            settings,
            benchEnvironment.Script(
                ByHand,
                "age -d | zstd -d, then on each host in turn scp, sha256sum, etcdutl snapshot restore, systemctl enable --now; equal hashes"
            )
        ),
        Inside(
            settings,
            new(
                Ours,
                "machines measured, five members at once, quorum, equal hashes, hash of the file, canary, old watch refused",
                [
                    settings.Restore,
                    "run",
                    "latest",
                    "--config",
                    benchEnvironment.Configuration,
                    "--quiet",
                    "--json",
                    "--inventory",
                    Path.Join(settings.Work, "inventory.yaml"),
                    "--yes",
                ]
            )
        ),
    ];

    /// <summary>Estimates of all Dr runs, including the first.</summary>
    public List<Estimate> Estimates { get; } = [];

    public async Task<IReadOnlyList<Measurement>> RunAsync(CancellationToken cancellationToken)
    {
        benchEnvironment.Clear();
        await File.WriteAllTextAsync(_inventory, Inventory(), cancellationToken);
        await using (await CapturedMember.StartAsync(settings, settings.LargeMiB, clock, cancellationToken))
        {
            await benchEnvironment.Measured.RunAsync(
                benchEnvironment.Backup,
                benchEnvironment.Environment,
                [],
                cancellationToken
            );
            string[] save = ["--endpoints", $"http://{CapturedMember.Address}:2379", "snapshot", "save", _plain];
            await BenchEnvironment.OutputAsync(settings.Etcdctl, save, cancellationToken);
        }

        var all = new List<Measurement>();
        for (var round = 0; round <= settings.Rounds; round++)
        {
            for (var turn = 0; turn < Contenders.Count; turn++)
            {
                all.Add(await OneAsync(Contenders[(round + turn) % Contenders.Count], round, cancellationToken));
            }
        }

        File.Delete(_plain);
        // Round 0 warms up files, programs and connections.
        return [.. all.Where(measured => measured.Round > 0)];
    }

    private async Task<Measurement> OneAsync(Command contender, int round, CancellationToken cancellationToken)
    {
        var environment = benchEnvironment.Environment;
        environment["LAB_SSH"] = settings.LabSsh;
        environment["XDG_RUNTIME_DIR"] = settings.LabSsh;
        environment["PLAIN"] = _plain;
        environment["SEALED"] = Directory
            .EnumerateFiles(benchEnvironment.Store, "snapshot.db.zst.age", SearchOption.AllDirectories)
            .Single();
        var clear = Inside(settings, benchEnvironment.Script("cluster-clear", ""));
        await benchEnvironment.Measured.RunAsync(clear, environment, [], cancellationToken);
        benchEnvironment.ClearScratch();
        var measured = await benchEnvironment.Measured.RunAsync(contender, environment, [], cancellationToken);
        Console.Error.WriteLine($"cluster {round}: {contender.Name} {measured.Wall:0.00} s, cpu {measured.Cpu:0.00} s");
        if (contender.Name == Ours)
        {
            Estimates.Add(Read(round));
        }

        return measured with
        {
            Round = round,
        };
    }

    private Estimate Read(int round)
    {
        var (plan, report) = RunFolder.Past(Path.Join(settings.Work, "state", "runs"))[0];
        return new Estimate(round, plan.EstimatedSeconds, plan.LeastSeconds, report.Seconds);
    }

    private string Inventory()
    {
        var keys = File.ReadLines(Path.Join(settings.LabSsh, "known_hosts")).Select(line => line.Split(' ', 2));
        // The lab's other machines are not for etcd.
        var hosts = keys.Where(key => key[0][^1] is >= '1' and <= '5')
            .Select(key =>
                $"  - {{name: node{key[0][^1]}, address: {key[0]}, ssh: {{user: root, identityFile: {settings.LabSsh}/id, hostKey: {key[1]}}}}}\n"
            );
        // The five machines share one disk, so a busy disk must not fail the preflight.
        return $"cluster: bench\nhardware: poc\ndefaults: {{kind: ssh}}\nhosts:\n{string.Concat(hosts)}";
    }

    private static Command Inside(BenchSettings settings, Command command) =>
        command with
        {
            Line = ["nsenter", $"--net=/run/netns/{settings.Lab}", .. command.Line],
        };
}

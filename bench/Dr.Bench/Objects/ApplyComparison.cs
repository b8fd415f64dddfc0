using System.Globalization;
using Dr.Bench.Comparisons;
using Dr.Bench.Measuring;
using Dr.Bench.MySql;
using Dr.Sources.Etcd.Client.Wire;
using Google.Protobuf;

namespace Dr.Bench.Objects;

/// <summary>Restores one export with each contender in turn, each into its own new cluster.</summary>
internal sealed class ApplyComparison(
    BenchSettings settings,
    BenchEnvironment benchEnvironment,
    PreparedObjects health,
    ObjectDumps dumps,
    TimeProvider clock
)
{
    public const string Kubectl = "kubectl-apply";
    public const string Floor = "raw creates";
    public const string Ours = "dr-restore run";

    // Other types are not counted because the server creates objects of those types itself, at any time.
    private static readonly string[] s_counted =
    [
        "configmaps",
        "deployments",
        "roles",
        "rolebindings",
        "serviceaccounts",
        "services/specs",
        "horizontalpodautoscalers",
        "shop.example",
    ];

    public IReadOnlyList<Command> Contenders { get; } =
    [
        benchEnvironment.Script(Kubectl, "kubectl apply --server-side of the same objects, namespaces and CRDs first"),
        new(
            Floor,
            "the same objects posted as JSON over 16 connections, namespaces and CRDs first, the rest unordered (the baseline)",
            []
        ),
        new(
            Ours,
            "opened, each object checked against its digest, ordered, some dry-run, written, every object read back and compared field by field",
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
                "--only",
                "objects",
                "--yes",
            ]
        )
        {
            // Points contain no Secrets, so the restore is reported as incomplete.
            ExitCode = 3,
        },
    ];

    public List<Measurement> Measured { get; } = [];

    /// <summary>Per-step costs of Dr's restores.</summary>
    public List<StepCost> Steps { get; } = [];

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        await File.WriteAllTextAsync(
            Path.Join(settings.Work, "inventory.yaml"),
            $"cluster: bench\nobjects:\n  kubeconfig: {KubernetesServer.Kubeconfig(settings)}\n",
            cancellationToken
        );
        long? expected = null;
        for (var round = 0; round <= settings.Rounds; round++)
        {
            for (var turn = 0; turn < Contenders.Count; turn++)
            {
                var contender = Contenders[(round + turn) % Contenders.Count];
                var (measured, count) = await OneAsync(contender, round, cancellationToken);
                expected ??= count;
                if (count != expected)
                {
                    throw new BenchException($"{contender.Name} left {count} objects, expected {expected}");
                }

                // Round 0 warms up files and programs.
                if (round > 0)
                {
                    Measured.Add(measured);
                }
            }
        }
    }

    private async Task<(Measurement Measured, long Count)> OneAsync(
        Command contender,
        int round,
        CancellationToken cancellationToken
    )
    {
        benchEnvironment.ClearScratch();
        await using var server = await health.EmptyAsync(cancellationToken);
        var environment = benchEnvironment.Environment;
        environment["DUMPS"] = dumps.Folder;
        var process = benchEnvironment.Measured;
        var measured =
            contender.Name == Floor
                ? await FloorAsync(server, cancellationToken)
                : await process.RunAsync(contender, environment, server.Pids, cancellationToken);
        if (contender.Name == Ours && round > 0)
        {
            Steps.AddRange(StepCost.Of(Path.Join(settings.Work, "state", "runs"), round, process.Samples));
        }

        Console.Error.WriteLine(
            $"load {round}: {contender.Name} {measured.Wall:0.00} s, cpu {measured.Cpu:0.00} + {measured.ServerCpu:0.00} s, {measured.PeakMiB:0} MiB"
        );
        return (measured with { Round = round }, await CountAsync(server, cancellationToken));
    }

    private async Task<Measurement> FloorAsync(KubernetesServer server, CancellationToken cancellationToken)
    {
        var own = Environment.CpuUsage;
        var before = server.Pids.Sum(ProcStat.CpuSeconds);
        var started = clock.GetTimestamp();
        await ObjectLoader.CreateAsync(server, dumps.First, cancellationToken);
        await ObjectLoader.AwaitTypeAsync(server, ManyObjects.CustomPath, clock, cancellationToken);
        await ObjectLoader.CreateAsync(server, dumps.Rest, cancellationToken);
        var wall = clock.GetElapsedTime(started).TotalSeconds;
        var spent = Environment.CpuUsage;
        var cpu = (spent.TotalTime - own.TotalTime).TotalSeconds;
        var system = (spent.PrivilegedTime - own.PrivilegedTime).TotalSeconds;
        return new Measurement(Floor, 0, wall, cpu, system, server.Pids.Sum(ProcStat.CpuSeconds) - before, 0, 0);
    }

    private async Task<long> CountAsync(KubernetesServer server, CancellationToken cancellationToken)
    {
        using var member = server.Etcd.Connect(clock);
        var count = 0L;
        foreach (var type in s_counted)
        {
            var from = string.Create(CultureInfo.InvariantCulture, $"/registry/{type}/");
            var request = new RangeRequest
            {
                Key = ByteString.CopyFromUtf8(from),
                // In ASCII, 0 follows the slash.
                RangeEnd = ByteString.CopyFromUtf8(from[..^1] + "0"),
                CountOnly = true,
            };
            count += (await member.RangeAsync(request, cancellationToken)).Count;
        }

        return count;
    }
}

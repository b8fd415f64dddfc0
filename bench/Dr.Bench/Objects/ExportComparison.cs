using Dr.Bench.Comparisons;
using Dr.Bench.Measuring;

namespace Dr.Bench.Objects;

/// <summary>Exports one cluster with each contender in turn. The order rotates each round.</summary>
internal sealed class ExportComparison(BenchSettings settings, BenchEnvironment environment)
{
    public const string Kubectl = "kubectl-get";

    public IReadOnlyList<Command> Contenders { get; } =
    [
        environment.Script(Kubectl, "kubectl get of every listable type except Secrets, as YAML into one file"),
        environment.Backup with
        {
            What =
                "listed, stripped, scanned for secrets, split into two trees, digested, sealed, signed, synced to disk, read back and compared",
        },
    ];

    public List<Measurement> Measured { get; } = [];

    public async Task RunAsync(KubernetesServer server, CancellationToken cancellationToken)
    {
        // Round 0 is a warm-up: the files and the server are cold.
        for (var round = 0; round <= settings.Rounds; round++)
        {
            for (var turn = 0; turn < Contenders.Count; turn++)
            {
                var measured = await OneAsync(
                    Contenders[(round + turn) % Contenders.Count],
                    round,
                    server,
                    cancellationToken
                );
                if (round > 0)
                {
                    Measured.Add(measured);
                }
            }
        }
    }

    private async Task<Measurement> OneAsync(
        Command contender,
        int round,
        KubernetesServer server,
        CancellationToken cancellationToken
    )
    {
        environment.Clear();
        var measured = await environment.Measured.RunAsync(
            contender,
            environment.Environment,
            server.Pids,
            cancellationToken
        );
        Console.Error.WriteLine(
            $"export {round}: {contender.Name} {measured.Wall:0.00} s, cpu {measured.Cpu:0.00} + {measured.ServerCpu:0.00} s, {measured.PeakMiB:0} MiB"
        );
        return measured with { Round = round, Bytes = environment.StoredBytes() };
    }
}

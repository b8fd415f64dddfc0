using Dr.Bench.Comparisons;
using Dr.Bench.Measuring;
using Dr.Bench.Objects;
using Dr.Bench.Results;
using Dr.Segments;
using Dr.Sources.Etcd.Client.Wire;
using Google.Protobuf;

namespace Dr.Bench;

/// <summary>Measures <c>history</c> and <c>restore</c> of one namespace, in a large cluster with many changes after its point.</summary>
internal sealed class UndoBench(BenchSettings settings, TimeProvider clock)
{
    private const int NamespaceObjects = 100;

    private readonly BenchEnvironment _site = new(
        settings,
        $$"""
            etcd: {endpoints: ["http://{{KubernetesServer.Address}}:2379"]}
            objects: {kubeconfig: {{KubernetesServer.Kubeconfig(settings)}} }
            keys: {escrow: [{what: all keys, where: nowhere, proven: {{clock.GetUtcNow():yyyy-MM-dd}} }]}
            proof: {binaries: {etcd: {{settings.EtcdPrograms}}, kubernetes: {{Path.GetDirectoryName(
            settings.KubeApiServer
        )}} } }
            continuous: {}
        """,
        new Dictionary<string, string> { ["KUBECONFIG"] = KubernetesServer.Kubeconfig(settings) },
        clock
    )
    {
        More =
            "service: {listen: \"http://127.0.0.1:0\"}\nschedule: {proof: never, prune: never, check: never, drill: never}",
    };

    /// <returns>The table of results.</returns>
    public async Task<string> RunAsync(CancellationToken cancellationToken)
    {
        Directory.CreateDirectory(settings.Work);
        await _site.PrepareAsync(cancellationToken);
        await using var server = await new PreparedObjects(settings, clock).FullAsync(
            settings.Objects,
            cancellationToken
        );
        await BenchEnvironment.OutputAsync(settings.Service, [.. _site.Backup.Line.Skip(1)], cancellationToken);
        using var service = _site.StartService();
        try
        {
            await ChangeAsync(server, cancellationToken);
            await ObjectLoader.CreateAsync(
                server,
                [new("/api/v1/namespaces", """{"apiVersion":"v1","kind":"Namespace","metadata":{"name":"shop"}}""")],
                cancellationToken
            );
            await ObjectLoader.CreateAsync(
                server,
                Enumerable
                    .Range(0, int.MaxValue)
                    .SelectMany(number => new TeamObjects("shop", 100_000 + number).Objects())
                    .Take(NamespaceObjects),
                cancellationToken
            );
            var moment = RestoreMoment.Text(clock.GetUtcNow().AddSeconds(1));
            await Task.Delay(TimeSpan.FromSeconds(25), clock, cancellationToken);
            var rows = new List<string[]>
            {
                await MeasureAsync("history of a namespace", _ => "history namespace/team-07", cancellationToken),
            };
            rows.Add(await MeasureAsync("history of everything", _ => "history", cancellationToken));
            // Each round needs an empty namespace, and no controller runs that could delete one.
            rows.Add(
                await MeasureAsync(
                    $"restore of {NamespaceObjects} objects at a moment",
                    round => $"restore namespace/shop --at {moment} --as shop-{round} --yes",
                    cancellationToken
                )
            );
            return MarkdownTable.Of(["command", "median", "peak memory"], rows);
        }
        finally
        {
            service.Kill();
            _site.Clear();
        }
    }

    // Each event stores an existing object again, in a transaction of its own, as an API server would.
    private async Task ChangeAsync(KubernetesServer server, CancellationToken cancellationToken)
    {
        using var member = server.Etcd.Connect(clock);
        var stored = await member.RangeAsync(
            new RangeRequest
            {
                Key = ByteString.CopyFromUtf8("/registry/deployments/"),
                RangeEnd = ByteString.CopyFromUtf8("/registry/deployments0"),
                Limit = 500,
            },
            cancellationToken
        );
        await Parallel.ForAsync(
            0,
            5 * settings.Objects,
            new ParallelOptions { MaxDegreeOfParallelism = 32, CancellationToken = cancellationToken },
            async (number, stop) =>
            {
                var item = stored.Kvs[number % stored.Kvs.Count];
                await member.PutAsync(new PutRequest { Key = item.Key, Value = item.Value }, stop);
            }
        );
    }

    private async Task<string[]> MeasureAsync(string name, Func<int, string> line, CancellationToken cancellationToken)
    {
        var results = new List<Measurement>();
        for (var round = 0; round < settings.Rounds; round++)
        {
            // A copy of an Ingress is left out, which gives exit code 3.
            string[] command =
            [
                "/bin/sh",
                "-c",
                "\"$0\" \"$@\" || [ $? = 3 ]",
                settings.Restore,
                .. line(round).Split(' '),
                "--config",
                _site.Configuration,
            ];
            results.Add(
                await _site.Measured.RunAsync(
                    new Command(name, name, command),
                    _site.Environment,
                    [],
                    cancellationToken
                )
            );
        }

        return
        [
            name,
            $"{Statistics.Median(results.Select(result => result.Wall)):0.0} s",
            $"{results.Max(result => result.PeakMiB):0} MiB",
        ];
    }
}

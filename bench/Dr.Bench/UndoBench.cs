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
        await BackUpAsync(cancellationToken);
        using var service = _site.StartService();
        try
        {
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
            var rows = await MeasureAllAsync(server, "small", cancellationToken);
            await GrowAsync(server, cancellationToken);
            await BackUpAsync(cancellationToken);
            rows.AddRange(await MeasureAllAsync(server, "large", cancellationToken));
            return MarkdownTable.Of(["command", "median", "peak memory"], rows);
        }
        finally
        {
            service.Kill();
            _site.Clear();
        }
    }

    private Task<string> BackUpAsync(CancellationToken cancellationToken) =>
        BenchEnvironment.OutputAsync(settings.Service, [.. _site.Backup.Line.Skip(1)], cancellationToken);

    private async Task<List<string[]>> MeasureAllAsync(
        KubernetesServer server,
        string size,
        CancellationToken cancellationToken
    )
    {
        await ChangeAsync(server, cancellationToken);
        var moment = RestoreMoment.Text(clock.GetUtcNow().AddSeconds(1));
        await Task.Delay(TimeSpan.FromSeconds(25), clock, cancellationToken);
        // Each round needs an empty namespace, and no controller runs that could delete one.
        return
        [
            await MeasureAsync(
                $"{size} etcd: history of a namespace",
                _ => $"history namespace/team-07 --since {moment}",
                cancellationToken
            ),
            await MeasureAsync(
                $"{size} etcd: history of everything",
                _ => $"history --since {moment}",
                cancellationToken
            ),
            await MeasureAsync(
                $"{size} etcd: restore of {NamespaceObjects} objects at a moment",
                round => $"restore namespace/shop --at {moment} --as shop-{size}-{round} --yes",
                cancellationToken
            ),
        ];
    }

    // Nine more copies of every value, under keys that the API server does not read.
    private async Task GrowAsync(KubernetesServer server, CancellationToken cancellationToken)
    {
        using var member = server.Etcd.Connect(clock);
        var range = new RangeRequest
        {
            Key = ByteString.CopyFromUtf8("/registry/"),
            RangeEnd = ByteString.CopyFromUtf8("/registry0"),
            Limit = 100,
        };
        while ((await member.RangeAsync(range, cancellationToken)).Kvs is { Count: > 0 } page)
        {
            foreach (var copy in Enumerable.Range(1, 9))
            {
                var puts = page.Select(item => new PutRequest
                {
                    Key = ByteString.CopyFromUtf8(
                        $"/copy-{copy}{item.Key.ToStringUtf8()["/registry".Length..]}".Replace(
                            "/shop",
                            "/other",
                            StringComparison.Ordinal
                        )
                    ),
                    Value = item.Value,
                });
                await member.TransactAsync(
                    new TxnRequest { Success = { puts.Select(put => new RequestOp { RequestPut = put }) } },
                    cancellationToken
                );
            }

            range.Key = ByteString.CopyFrom([.. page[^1].Key, 0]);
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

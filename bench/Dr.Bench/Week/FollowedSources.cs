using Dr.Bench.Etcd;
using Dr.Bench.MySql;
using Dr.Sources.Etcd.Client.Wire;
using Google.Protobuf;

namespace Dr.Bench.Week;

/// <summary>A small etcd, and a small MariaDB with a binary log.</summary>
internal sealed class FollowedSources(EtcdServer etcd, CattleServer database, TimeProvider clock) : IAsyncDisposable
{
    private const int MiB = 16;
    private const int ChangesPerSegment = 3;

    private bool _isStopped;

    /// <summary>The lines of dr.yaml that name them.</summary>
    public static string Configuration(BenchSettings settings) =>
        $$"""
            {{CapturedMember.Source}}
                mysql: {host: {{CattleServer.Address}}, user: root, schemas: [{{PreparedCattle.Schema}}]}
                proof: {binaries: {etcd: {{settings.EtcdPrograms}}, mysql: {{settings.MariaDbPrograms}} } }
                continuous: {}
            """;

    /// <summary>Places etcd on this machine, and the schema beside the original.</summary>
    public static string Inventory(BenchSettings settings, string folder) =>
        $$"""
            cluster: bench
            hosts: [{name: m1, address: 127.0.0.31, directory: {{folder}} }]
            etcd: {binaries: {{settings.EtcdPrograms}} }
            mysql: {host: {{CattleServer.Address}}, user: root, schemas: { {{PreparedCattle.Schema}}: restored} }
            """;

    public static async Task<FollowedSources> StartAsync(
        BenchSettings settings,
        TimeProvider clock,
        CancellationToken cancellationToken
    )
    {
        var data = await new PreparedCattle(settings, clock).CopyAsync(MiB, cancellationToken);
        string[] options =
        [
            "--log-bin=binlog",
            "--binlog-format=ROW",
            "--server-id=1",
            "--innodb-flush-log-at-trx-commit=0",
        ];
        var database = await CattleServer.StartAsync(settings, data, options, clock, cancellationToken);
        await database.AskAsync(
            $"CREATE TABLE {PreparedCattle.Schema}.note (id SERIAL PRIMARY KEY, text TEXT)",
            cancellationToken
        );
        return new(await CapturedMember.StartAsync(settings, MiB, clock, cancellationToken), database, clock);
    }

    /// <summary>Makes enough changes in each source for a number of segments, each in its own transaction.</summary>
    public async Task ChangeAsync(int segments, CancellationToken cancellationToken)
    {
        var (count, keys) = (ChangesPerSegment * segments, KubernetesValues.Count(MiB));
        using var member = etcd.Connect(clock);
        await Parallel.ForAsync(
            0,
            count,
            new ParallelOptions { MaxDegreeOfParallelism = 32, CancellationToken = cancellationToken },
            async (number, stop) =>
                await member.PutAsync(
                    new PutRequest
                    {
                        Key = ByteString.CopyFromUtf8(KubernetesValues.Key(number % keys)),
                        Value = ByteString.CopyFrom(KubernetesValues.Value(keys + number)),
                    },
                    stop
                )
        );
        await database.AskAsync(
            $"DELIMITER //\nFOR i IN 1..{count} DO INSERT INTO {PreparedCattle.Schema}.note (text) VALUES (REPEAT(SHA2(i, 512), 8)); END FOR //",
            cancellationToken
        );
    }

    /// <summary>Stops both servers. A second call does nothing.</summary>
    public async ValueTask DisposeAsync()
    {
        if (!_isStopped)
        {
            _isStopped = true;
            await etcd.DisposeAsync();
            await database.DisposeAsync();
        }
    }
}

namespace Dr.Bench.Etcd;

/// <summary>The member that everything is captured from.</summary>
internal static class CapturedMember
{
    public const string Address = "127.0.0.28";

    private const int Few = 4;

    /// <summary>The lines of dr.yaml that name it.</summary>
    public const string Source = $"    etcd:\n      endpoints: [\"http://{Address}:2379\"]\n      callTimeout: 60s";

    /// <summary>Starts it on a fresh copy of the keyspace.</summary>
    public static async Task<EtcdServer> StartAsync(
        BenchSettings settings,
        int mib,
        TimeProvider clock,
        CancellationToken cancellationToken
    )
    {
        var data = await new PreparedKeyspace(settings, clock).CopyAsync(mib, cancellationToken);
        return await EtcdServer.StartAsync(settings, Address, data, [], clock, cancellationToken);
    }

    /// <summary>Starts it with a few keys, for benchmarks whose many captures would otherwise fill the disk.</summary>
    public static async Task<EtcdServer> StartNewAsync(
        BenchSettings settings,
        TimeProvider clock,
        CancellationToken cancellationToken
    )
    {
        var data = Path.Join(settings.Work, "live-new");
        if (Directory.Exists(data))
        {
            Directory.Delete(data, recursive: true);
        }

        var server = await EtcdServer.StartAsync(settings, Address, data, [], clock, cancellationToken);
        try
        {
            using var member = server.Connect(clock);
            await new KeyspaceLoader(member).LoadAsync(Few, cancellationToken);
            return server;
        }
        catch
        {
            await server.DisposeAsync();
            throw;
        }
    }
}

using Dr.Sources.Volumes.Tests.Databases;
using Dr.Testing.Servers;

namespace Dr.Sources.Volumes.Tests.Logs;

/// <summary>The servers of <c>patroni.sh</c>, and <c>writer.py</c> with its own record of commits.</summary>
internal sealed class PatroniPair(VolumeFixture fixture, Workload servers, Workload writer) : IAsyncDisposable
{
    private const string OnPrimary =
        "psql -XAt 'host=/shared,/shared port=5430,5431 user=postgres target_session_attrs=read-write' -c";

    // Dr rounds to a millisecond, and measures the clock of a server within half a round trip.
    private const double Tolerance = 0.005;

    public static async Task<PatroniPair> StartAsync(VolumeFixture fixture, string version, int seed)
    {
        await fixture.ShellAsync(
            $"mkdir -m 777 shared; install -m 644 {Lab.Root}/tests/Dr.Sources.Volumes.Tests/Logs/*.{{py,sh}} shared"
        );
        string[] options =
        [
            $"--volume={fixture.PathOf("shared")}:/shared",
            $"--volume={EtcdVersion.V35.Folder}:/opt/etcd:ro",
            .. version == "15" ? [] : Applications.OtherPostgres(fixture, version),
        ];
        return new PatroniPair(
            fixture,
            await Workload.StartAsync(fixture, ["db-0", "db-1"], "exec sh /shared/patroni.sh", options),
            await Workload.StartAsync(
                fixture,
                ["db-0", "db-1"],
                $"exec /usr/bin/python3 /shared/writer.py {seed} >>/shared/journal",
                options
            )
        );
    }

    /// <summary>Waits for a primary with a replica that has caught up.</summary>
    public Task AwaitAsync() =>
        servers.UntilAsync(
            $"{OnPrimary} \"SELECT state FROM pg_stat_replication WHERE application_name LIKE 'db-%'\" | grep streaming"
        );

    public async Task RestartAsync() =>
        await servers.RunAsync($"patronictl -c /tmp/run/0.yaml restart pair db-{await PrimaryAsync()} --force");

    public async Task SwitchOverAsync()
    {
        var primary = await PrimaryAsync();
        await servers.UntilAsync(
            $"patronictl -c /tmp/run/0.yaml failover pair --candidate db-{1 - primary} --force || true; {IsPrimary(1 - primary)}"
        );
    }

    /// <summary>Kills the primary and its Patroni, and starts them again after the failover.</summary>
    /// <param name="losesCommits">Whether the replica receives nothing for the last seconds.</param>
    public async Task FailOverAsync(bool losesCommits)
    {
        var primary = await PrimaryAsync();
        var sender = await servers.RunAsync($"{OnPrimary} 'SELECT pid FROM pg_stat_replication'");
        await servers.RunAsync(losesCommits ? $"kill -STOP {sender}; sleep 4" : "true");
        await servers.RunAsync(
            $"cd /tmp/run; touch down-{primary}; kill -KILL $(cat {primary}.pid) $(head -n 1 /srv/db-{primary}/pg/postmaster.pid) {sender}"
        );
        await servers.RunAsync("ETCDCTL_API=2 /opt/etcd/etcdctl rm /service/pair/leader");
        await servers.UntilAsync(IsPrimary(1 - primary));
        await servers.RunAsync($"rm /tmp/run/down-{primary}");
    }

    /// <summary>The replica takes over from a primary whose shutdown waits for a suspended process.</summary>
    public async Task HangAsync()
    {
        var primary = await PrimaryAsync();
        var stuck = await servers.RunAsync(
            $"{OnPrimary} \"SELECT pid FROM pg_stat_activity WHERE backend_type = 'checkpointer'\""
        );
        await servers.RunAsync(
            $"kill -STOP $(cat /tmp/run/{primary}.pid) {stuck}; kill -INT $(head -n 1 /srv/db-{primary}/pg/postmaster.pid)"
        );
        await servers.RunAsync("ETCDCTL_API=2 /opt/etcd/etcdctl rm /service/pair/leader");
        await servers.UntilAsync(IsPrimary(1 - primary));
    }

    public Task KillAsync() => servers.KillAsync();

    public Task StartAgainAsync() => servers.DockerAsync("start");

    /// <summary>The states that the table may have had at a time: the last acknowledged one, and one that was being committed.</summary>
    public List<string> StatesAt(DateTimeOffset time)
    {
        var seconds = (time - DateTimeOffset.UnixEpoch).TotalSeconds;
        var journal = File.ReadLines(fixture.PathOf("shared/journal"))
            .Select(line => line.Split(' '))
            .Select(words =>
                (
                    Earliest: double.Parse(words[0], provider: null),
                    Latest: double.Parse(words[1], provider: null),
                    Digest: words[2]
                )
            )
            .ToList();
        return
        [
            .. journal
                .Skip(journal.FindLastIndex(state => state.Latest < seconds - Tolerance))
                .TakeWhile(state => state.Earliest <= seconds + Tolerance)
                .Select(state => state.Digest),
        ];
    }

    /// <summary>Reads the restored primary, while the servers are down.</summary>
    public async Task<string> ReadRestoredAsync()
    {
        const string Script = """
            data=/srv/db-0/pg; [ ! -e $data/standby.signal ] || data=/srv/db-1/pg
            echo "SELECT count(*) || ':' || coalesce(sum(id), 0) FROM item" | postgres --single -D $data postgres | sed -n 's/.* = "\([0-9:]*\)".*/\1/p'
            """;

        // A restore replaces the mounted directories.
        await writer.DockerAsync("restart --time=0");
        return await writer.RunAsync(Script);
    }

    public async ValueTask DisposeAsync()
    {
        TestContext.Current.TestOutputHelper?.WriteLine(await servers.LogAsync());
        await servers.DisposeAsync();
        await writer.DisposeAsync();
    }

    private static string IsPrimary(int member) => $"{OnPrimary} 'SHOW port' | grep 543{member}";

    private async Task<int> PrimaryAsync() => (await servers.RunAsync($"{OnPrimary} 'SHOW port'"))[^1] - '0';
}

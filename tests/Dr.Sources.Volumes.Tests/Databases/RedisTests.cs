using Dr.Testing;
using Dr.Testing.Servers;
using static Dr.Sources.Volumes.Tests.Databases.Applications;
using static Dr.Sources.Volumes.Tests.Databases.CachedServers;

namespace Dr.Sources.Volumes.Tests.Databases;

[Slow]
public sealed class RedisTests(SharedApiServer servers) : IAsyncLifetime
{
    private const string Secret = "two words";

    // A module whose one command writes itself to the append-only file.
    private const string Module = """
        static int (*name)(), (*create)(), (*replicate)(), (*reply)();
        static int note(void *context) { replicate(context); return reply(context); }
        int RedisModule_OnLoad(int (**context)()) {
          (*context)("RedisModule_SetModuleAttribs", &name); (*context)("RedisModule_CreateCommand", &create);
          (*context)("RedisModule_ReplicateVerbatim", &replicate); (*context)("RedisModule_ReplyWithNull", &reply);
          name(context, "shop", 1, 1);
          return create(context, "shop.note", note, "write", 0, 0, 0);
        }
        """;

    private VolumeFixture _lab = null!;

    public async ValueTask InitializeAsync()
    {
        _lab = await VolumeFixture.StartAsync(servers);
        await _lab.AddAsync("data");
    }

    [Fact]
    public async Task A_new_server_with_default_settings_is_restored_with_its_data_and_checked_by_its_own_program()
    {
        // As Debian installs it.
        const string Link =
            "cd /opt/server/bin; mv valkey-server valkey-check-rdb; ln -s valkey-check-rdb valkey-server";
        await using var server = await StartOwnAsync(_lab, Valkey, Link, "exec valkey-server");
        await FillAsync(server);
        await server.RunAsync("touch /tmp/watch.conf; valkey-server /tmp/watch.conf --sentinel --daemonize yes");

        Assert.Contains("Valkey 9.0.3 is copied after a BGSAVE", (await _lab.RunAsync(0, "dr-service check")).Out);
        await _lab.BackUpAsync();

        Assert.Equal(["Valkey  database"], (await ConsistencyAsync(_lab))[1..]);
        (await _lab.ProveAsync(0)).AssertDatabases("data:/ compared");
        await _lab.RunAsync(0, "dr-service status");
        await AssertRestoredAsync(server, "1000");

        await server.KillAsync();
        await _lab.DamageAsync("data/dump.rdb", 2000);
        await _lab.BackUpAsync();
        (await _lab.ProveAsync(3)).AssertDatabases("data:/ failed");
    }

    [Fact]
    public async Task A_save_does_not_hide_that_the_volume_has_lost_its_files()
    {
        await using var server = await StartInstalledAsync(_lab, Valkey, "exec valkey-server");
        await server.UntilAsync("valkey-cli PING");
        await _lab.BackUpAsync();
        (await _lab.ProveAsync(0)).AssertDatabases("data:/ empty");
        await FillAsync(server);
        await _lab.BackUpAsync();
        await server.RunAsync("valkey-cli FLUSHDB; rm /srv/data/*");

        var backup = await _lab.RunAsync(3, "dr-service backup production --json");

        Assert.Equal([$"volumes.abnormal {_lab.Space}/data"], VolumeFixture.Codes(backup.Json));
    }

    [Fact]
    public async Task A_save_that_began_before_the_backup_does_not_count_and_a_drained_server_is_not_damaged()
    {
        await using var server = await StartInstalledAsync(_lab, OldRedis, "exec redis-server --dbfilename queue");
        await FillAsync(server);
        await server.RunAsync(
            "printf '%s\n' 'CONFIG SET rdb-key-save-delay 15000' BGSAVE 'CONFIG SET rdb-key-save-delay 0' 'SET late 1' | redis-cli"
        );

        await _lab.BackUpAsync();

        (await _lab.ProveAsync(0)).AssertDatabases("data:/ compared");
        await AssertRestoredAsync(server, "1001");
        await server.RunAsync("redis-cli FLUSHDB");
        await _lab.BackUpAsync();
        (await _lab.ProveAsync(0)).AssertDatabases("data:/ empty");
        await _lab.RunAsync(0, "dr-service status");
    }

    [Theory]
    [InlineData(
        "exec redis-server --port 7000 --bind 127.0.0.2 --requirepass \"$OTHER\"",
        "-h 127.0.0.2 -p 7000",
        "--user=0"
    )]
    [InlineData(
        "echo $OTHER >/tmp/p; exec redis-server --port 0 --unixsocket /tmp/s --requirepass \"$(cat /tmp/p)\"",
        "-s /tmp/s",
        "--env=REDIS_PASSWORD_FILE=/tmp/p"
    )]
    [InlineData(
        "exec redis-server /conf/main.conf",
        "--tls --insecure --cert /conf/cert --key /conf/key",
        "--read-only"
    )]
    public async Task The_endpoint_and_the_password_are_found_in_the_container(
        string script,
        string client,
        string option
    )
    {
        await _lab.ShellAsync(
            $"""
            mkdir conf; cd conf; openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=cache -keyout key -out cert
            printf '%s\n' 'port 0' 'tls-port 6379' 'tls-cert-file /conf/cert' 'tls-ca-cert-file /conf/cert' 'tls-key-file /conf/key' \
              'rename-command CONFIG ""' 'rename-command BGSAVE hidden' 'include /conf/login' >main.conf
            echo 'requirepass "{Secret}"' >login; chmod -R a+rX .
            """
        );
        await using var server = await StartInstalledAsync(
            _lab,
            Valkey,
            script,
            option,
            $"--env=OTHER={Secret}",
            $"--volume={_lab.PathOf("conf")}:/conf"
        );
        await FillAsync(server, $"-a '{Secret}' {client}");

        await _lab.BackUpAsync();

        Assert.Equal(["Valkey  database"], (await ConsistencyAsync(_lab))[1..]);
        Assert.DoesNotContain(Secret, $"{await SnapshotsAsync(_lab)}");
        await server.RunAsync("grep -q key1000 dump.rdb");
    }

    [Theory]
    [InlineData(OldRedis, "data/appendonly.aof", "")]
    [InlineData(Redis, "data/appendonlydir/appendonly.aof.1.incr.aof", "unknown")]
    public async Task An_append_only_file_needs_no_dump_and_no_login_and_may_end_within_a_command(
        string package,
        string file,
        string password
    )
    {
        await using var server = await StartInstalledAsync(
            _lab,
            package,
            "exec redis-server --appendonly yes --save '3600 1'"
        );
        await FillAsync(server);
        await server.RunAsync($"redis-cli CONFIG SET requirepass '{password}'");
        await _lab.ShellAsync($@"printf '*3\r\n$3\r\nSE' >>{file}");

        await _lab.RunAsync(0, "dr-service check");
        await _lab.BackUpAsync();

        Assert.False(File.Exists(_lab.PathOf("data/dump.rdb")));
        (await _lab.ProveAsync(0)).AssertDatabases("data:/ compared");
        await AssertRestoredAsync(server, "1000");

        await _lab.DamageAsync(file, 2000);
        await _lab.BackUpAsync();
        (await _lab.ProveAsync(3)).AssertDatabases("data:/ failed");
    }

    // An earlier release has recorded the directory of the parts as the database.
    [Fact]
    public async Task The_parts_of_an_append_only_file_are_checked_without_their_parent_and_need_their_manifest()
    {
        await using var server = await StartInstalledAsync(_lab, Valkey, "exec valkey-server --appendonly yes");
        await FillAsync(server);
        await server.KillAsync();
        await _lab.ShellAsync("mv data/appendonlydir/* data");
        await _lab.BackUpAsync();
        (await _lab.ProveAsync(0)).AssertDatabases("data:/ compared");

        await _lab.ShellAsync("rm data/*.manifest");
        await _lab.BackUpAsync();
        (await _lab.ProveAsync(3)).AssertDatabases("data:/ failed");
    }

    [Theory]
    [InlineData("")]
    [InlineData("--rename-command CONFIG ''")]
    public async Task A_cache_writes_no_dump(string options)
    {
        await using var server = await StartInstalledAsync(_lab, Redis, $"exec redis-server --save '' {options}");
        await FillAsync(server);

        await _lab.BackUpAsync();

        Assert.False(File.Exists(_lab.PathOf("data/dump.rdb")));
        (await _lab.ProveAsync(0)).AssertDatabases("data:/ empty");
        await _lab.RunAsync(0, "dr-service status");
    }

    [Theory]
    [InlineData("chmod 555 .", "may not write")]
    [InlineData("redis-cli SETRANGE large 30000000 x", "its volume has")]
    [InlineData("redis-cli SETRANGE large 500000000 x", "of memory")]
    [InlineData("redis-cli ACL SETUSER default -bgsave", "refused or cancelled")]
    [InlineData("redis-cli ACL SETUSER default -info", "accepts no password")]
    public async Task A_save_that_cannot_succeed_is_a_warning_and_the_server_still_takes_writes(
        string cause,
        string reason
    )
    {
        await _lab.ShellAsync("mount -t tmpfs -o size=20m none data; echo log >data/log");
        try
        {
            await using var server = await StartInstalledAsync(_lab, Valkey, "exec valkey-server", "--memory=520m");
            await FillAsync(server);
            await server.RunAsync(cause);

            Assert.Contains(reason, (await _lab.RunAsync(3, "dr-service backup production --json")).Out);

            Assert.Equal("OK", await server.RunAsync("redis-cli SET later 1"));
        }
        finally
        {
            await _lab.ShellAsync("umount -l data");
        }
    }

    [Fact]
    public async Task A_save_that_fails_is_a_warning()
    {
        await using var server = await StartInstalledAsync(_lab, Valkey, "exec valkey-server");
        await FillAsync(server);
        await server.RunAsync("mkdir dump.rdb");

        Assert.Contains("BGSAVE has failed", (await _lab.RunAsync(3, "dr-service backup production --json")).Out);
    }

    [Fact]
    public async Task A_replica_saves_its_own_dump()
    {
        const string Script = """
            redis-server --dir /tmp --daemonize yes --repl-diskless-sync-delay 0
            redis-server --port 7000 --replicaof 127.0.0.1 6379 & wait
            """;
        await using var server = await StartInstalledAsync(_lab, Redis, Script);
        await server.UntilAsync("redis-cli -p 7000 INFO | grep link_status:up");
        await FillAsync(server);
        await server.UntilAsync("redis-cli -p 7000 DBSIZE | grep 1000");

        await _lab.BackUpAsync();

        (await _lab.ProveAsync(0)).AssertDatabases("data:/ compared");
    }

    [Fact]
    public async Task Data_of_a_module_is_checked_with_the_module_of_its_image()
    {
        _lab.Programs.Write("shop.c", Module);
        await _lab.ShellAsync("gcc -std=c17 -shared -fPIC -o data/shop.so shop.c");
        await using var server = await StartOwnAsync(
            _lab,
            Redis,
            "mv shop.so /opt",
            "exec redis-server --appendonly yes --loadmodule /opt/shop.so"
        );
        await FillAsync(server);
        await server.RunAsync("redis-cli shop.note; grep -rq shop.note appendonlydir");
        await _lab.BackUpAsync();
        (await _lab.ProveAsync(0)).AssertDatabases("data:/ compared");

        await server.RunAsRootAsync("rm /opt/shop.so");
        await _lab.BackUpAsync();
        (await _lab.ProveAsync(0)).AssertDatabases("data:/ onlyRead");
    }

    public ValueTask DisposeAsync()
    {
        _lab.Dispose();
        return ValueTask.CompletedTask;
    }

    private static async Task FillAsync(Workload server, string options = "")
    {
        await server.UntilAsync($"redis-cli {options} PING | grep PONG");
        await server.RunAsync($"seq 1000 | sed 's/.*/SET key& value&/' | redis-cli {options}");
    }

    private static async Task AssertRestoredAsync(Workload server, string keys)
    {
        await server.LoseAndRestoreAsync("data");
        await server.UntilAsync("redis-cli PING | grep PONG");
        Assert.Equal(keys, await server.RunAsync("redis-cli DBSIZE"));
    }
}

using Dr.Testing;
using Dr.Testing.Servers;
using static Dr.Sources.Volumes.Tests.Databases.Applications;

namespace Dr.Sources.Volumes.Tests.Databases;

[Slow]
public sealed class PostgreSqlTests(SharedApiServer servers) : IAsyncLifetime
{
    private VolumeFixture _lab = null!;

    public async ValueTask InitializeAsync()
    {
        _lab = await VolumeFixture.StartAsync(servers);
        await _lab.AddAsync("data");
    }

    [Fact]
    public async Task A_busy_server_with_its_log_and_a_tablespace_on_another_claim_comes_back_whole()
    {
        await _lab.AddAsync("other");
        await using var server = await StartPostgresAsync(_lab, ["data", "other"], "--waldir=/srv/other/wal");
        await server.RunAsync(
            $"mkdir /srv/other/space; {Psql} \"CREATE TABLESPACE space LOCATION '/srv/other/space'\""
        );
        await server.RunAsync($"{Psql} \"SELECT pg_create_physical_replication_slot('standby')\"");
        await LoadPostgresAsync(server, "--index-tablespace=space");

        var check = await _lab.RunAsync(0, "dr-service check --json");
        var backup = await _lab.RunAsync(0, "dr-service backup production --json");

        Assert.Contains("is copied in backup mode", check.Out, StringComparison.Ordinal);
        Assert.DoesNotContain("$ecret", $"{check}{backup}", StringComparison.Ordinal);
        Assert.Equal(
            [
                "PostgreSQL pg database",
                "PostgreSQL space database",
                "PostgreSQL wal database",
                "data database",
                "other database",
            ],
            (await ConsistencyAsync(_lab)).Order(StringComparer.Ordinal)
        );
        var restored = await StockRestic.RestoreAsync(_lab, $"{backup.Json["id"]}");
        var snapshot = (await SnapshotsAsync(_lab))[0]!;
        Assert.Equal(
            $"{snapshot["files"]} {snapshot["bytes"]}",
            await _lab.ShellAsync(
                $"find {restored} -type f -printf '%s\\n' | awk '{{ sum += $1 }} END {{ print NR, sum }}'"
            )
        );
        (await _lab.ProveAsync(0)).AssertDatabases("data:/pg compared");
        await server.KillAsync();
        Assert.Equal([$"{_lab.Space}/other notChecked"], VolumeFixture.Rows(await _lab.RestoreAsync(3, "other")));
        await server.LoseAndRestoreAsync("data", "other");
        await AssertPostgresWorksAsync(server);
        Assert.Equal("standby", await server.RunAsync($"{Psql} 'SELECT slot_name FROM pg_replication_slots'"));
    }

    [Fact]
    public async Task A_replica_follows_its_primary_after_both_are_restored()
    {
        await _lab.AddAsync("replica");
        await _lab.ShellAsync("mkdir -m 777 socket");
        var socket = $"--volume={_lab.PathOf("socket")}";
        await using var primary = await StartPostgresAsync(_lab, ["data"], "", $"{socket}:/tmp");
        await _lab.ShellAsync(
            $"printf '%s\\n' \"{Password.Replace("$", "\\$", StringComparison.Ordinal)}\" >socket/password; chmod 644 socket/password"
        );

        // As Bitnami's image has it.
        await using var replica = await Workload.StartAsync(
            _lab,
            ["replica"],
            """
            [ -d /srv/replica/pg ] || PGPASSWORD=$(cat /primary/password) pg_basebackup -h /primary -U owner -D /srv/replica/pg -R -C -S standby -c fast --no-sync
            exec postgres -D /srv/replica/pg -k /tmp -c listen_addresses= -c shared_buffers=4MB -c max_wal_size=8MB -c min_wal_size=2MB -c fsync=off
            """,
            $"{socket}:/primary",
            "--env=POSTGRESQL_USERNAME=owner",
            "--env=POSTGRESQL_PASSWORD_FILE=/primary/password"
        );
        await replica.UntilAsync("pg_isready -h /tmp");
        await LoadPostgresAsync(primary);

        await _lab.BackUpAsync();
        Assert.Equal(
            ["compared", "compared"],
            (await _lab.ProveAsync(0)).DatabaseRows().Select(row => $"{row["state"]}")
        );

        await replica.KillAsync();
        await primary.LoseAndRestoreAsync("data", "replica");
        await AssertPostgresWorksAsync(primary);
        await replica.DockerAsync("start");
        const string Sum = "'SELECT sum(abalance) FROM pgbench_accounts'";
        await replica.UntilAsync(
            $"[ $(PGPASSWORD=$(cat /primary/password) psql -h /tmp -U owner -d postgres -XAtc {Sum}) = {await primary.RunAsync($"{Psql} {Sum}")} ]"
        );
    }

    [Fact]
    public async Task A_tablespace_that_is_created_during_the_copy_is_in_the_second_attempt()
    {
        await using var server = await StartPostgresAsync(_lab, ["data"]);
        await LoadPostgresAsync(server);
        await _lab.ShellAsync("head -c 150M /dev/urandom >data/z");
        _lab.Programs.Reconfigure("store:", "store:\n  bandwidth: 10MiB");

        // restic has listed the volume's root when it stores its first pack.
        var backup = _lab.BackUpAsync();
        await _lab.ShellAsync($"timeout 200 sh -c 'until ls {_lab.Stored}/data/*/*; do sleep 0.05; done'");
        await server.RunAsync($"mkdir /srv/data/late; {Psql} \"CREATE TABLESPACE late LOCATION '/srv/data/late'\"");
        await backup;

        Assert.Contains("PostgreSQL late database", await ConsistencyAsync(_lab));
        await server.LoseAndRestoreAsync("data");
        await AssertPostgresWorksAsync(server);
    }

    [Fact]
    public async Task A_superuser_that_no_variable_names_logs_in_through_the_socket()
    {
        await using var server = await Workload.StartAsync(
            _lab,
            ["data"],
            "initdb -U nobody --auth-local=peer --auth-host=reject --no-sync /srv/data/pg; exec postgres -D /srv/data/pg -k /tmp"
        );
        await server.UntilAsync("pg_isready -h /tmp");

        await _lab.BackUpAsync();

        Assert.Equal(["data database", "PostgreSQL pg database"], await ConsistencyAsync(_lab));
    }

    [Fact]
    public async Task Without_a_login_a_busy_server_is_a_warning_everywhere_and_its_last_good_point_is_kept()
    {
        await using var server = await StartPostgresAsync(_lab, ["data"]);
        await LoadPostgresAsync(server);
        var good = await _lab.BackUpAsync();
        await server.RunAsync($"{Psql} \"ALTER USER owner PASSWORD 'other'\"");
        await StartRestlessAsync(server, "pg/restless");
        string[] warning = [$"volumes.inconsistent {_lab.Space}/data"];

        Assert.Contains(warning[0], VolumeFixture.Codes((await _lab.RunAsync(3, "dr-service check --json")).Json));
        await _lab.RunAsync(3, "dr-service backup production");
        var backup = await _lab.RunAsync(3, "dr-service backup production --json");
        var proof = await _lab.RunAsync(3, "dr-service prove production --json");
        var status = await _lab.RunAsync(3, "dr-restore status --json");
        await _lab.RunAsync(0, "dr-service prune production");

        Assert.Equal(warning, VolumeFixture.Codes(backup.Json));
        Assert.Contains(good, backup.Out, StringComparison.Ordinal);
        Assert.Contains("volumes.inconsistent", proof.Out, StringComparison.Ordinal);
        Assert.Contains("volumes.inconsistent", status.Out, StringComparison.Ordinal);
        Assert.Equal(["data changed", "PostgreSQL pg changed"], await ConsistencyAsync(_lab));
        Assert.Equal("proven stored", await _lab.StatesAsync());
        await server.KillAsync();
        var restore = await _lab.RestoreAsync(3, "data", "latest-proven");
        Assert.Equal([$"{_lab.Space}/data notChecked"], VolumeFixture.Rows(restore));
        await _lab.RestoreAsync(0, "data", good);
        await server.DockerAsync("start");
        await AssertPostgresWorksAsync(server);
    }

    [Fact]
    public async Task Dr_gives_up_before_the_log_fills_the_disk()
    {
        await _lab.AddAsync("wal");
        await using var disk = await Mount.TmpfsAsync(_lab.PathOf("wal"), "96m", VolumeFixture.Cancellation);
        await using var server = await StartPostgresAsync(_lab, ["data", "wal"], "--waldir=/srv/wal/wal");

        // Fills the log only while a slot keeps it. The limit on bandwidth makes each attempt last until then.
        await server.SpawnAsync(
            "while :; do head -c 30M /dev/urandom >/tmp/new; cp /tmp/new /srv/data/new; mv /srv/data/new /srv/data/large; sleep 2; done"
        );
        await server.UntilAsync("test -e /srv/data/large");
        _lab.Programs.Reconfigure("store:", "store:\n  bandwidth: 2MiB");
        await server.SpawnAsync(
            $"""while :; do {Psql} "SELECT pg_logical_emit_message(false, 'x', repeat('x', 2000000)) FROM pg_replication_slots"; sleep 0.1; done"""
        );

        var backup = await _lab.RunAsync(0, "dr-service backup production --json");

        Assert.Contains("needs more space", backup.Out, StringComparison.Ordinal);
        (await _lab.ProveAsync(0)).AssertDatabases("data:/pg empty");
        Assert.Equal("0", await server.RunAsync($"{Psql} 'SELECT count(*) FROM pg_replication_slots'"));
        Assert.DoesNotContain("No space left", await server.LogAsync(), StringComparison.Ordinal);
    }

    public ValueTask DisposeAsync()
    {
        _lab.Dispose();
        return ValueTask.CompletedTask;
    }
}

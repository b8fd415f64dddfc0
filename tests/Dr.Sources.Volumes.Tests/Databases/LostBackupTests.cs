using System.Diagnostics;
using Dr.Testing;
using Dr.Testing.Servers;
using static Dr.Sources.Volumes.Tests.Databases.Applications;

namespace Dr.Sources.Volumes.Tests.Databases;

/// <summary>The real program, over a real sshd, is killed or stops sending while it holds something on the node.</summary>
[Slow]
public sealed class LostBackupTests(SharedApiServer servers) : IAsyncLifetime
{
    private const string Sessions = $"{Psql} \"SELECT count(*) FROM pg_stat_activity WHERE application_name = 'dr'\"";

    private VolumeFixture _lab = null!;
    private SshNode _node = null!;
    private Process? _backup;

    public async ValueTask InitializeAsync()
    {
        _lab = await VolumeFixture.StartAsync(servers);
        await _lab.AddAsync("data");
        _node = await SshNode.WithContainersAsync();
        _node.Join(_lab);
        await _node.ShellAsync("true");
        _lab.Programs.Write(
            "ssh",
            $"#!/bin/sh\nexec /usr/bin/ssh -oHostKeyAlias=node -oUserKnownHostsFile={_node.PathOf("known_hosts")} \"$@\"\n"
        );
        await _lab.ShellAsync("chmod +x ssh");

        // The backup is slow enough to be caught at each step.
        _lab.Programs.Reconfigure("store:", "store:\n  bandwidth: 2MiB");
    }

    [Theory]
    [InlineData(Signals.Kill)]
    [InlineData(Signals.Stop)]
    public async Task PostgreSQL_is_left_without_a_session_or_a_slot(int signal)
    {
        await using var server = await StartPostgresAsync(_lab, ["data"]);
        await LoadPostgresAsync(server);
        await _lab.ShellAsync("head -c 100M /dev/urandom >data/large");

        await InterruptAsync(
            server.UntilAsync($"{Psql} 'SELECT slot_name FROM pg_replication_slots' | grep -q dr_"),
            signal
        );

        await server.UntilAsync($"[ $({Sessions}) = 0 ]");
        Assert.Equal("0", await server.RunAsync($"{Psql} 'SELECT count(*) FROM pg_replication_slots'"));
        Assert.DoesNotContain("reinitializing", await server.LogAsync(), StringComparison.Ordinal);
        await AssertPostgresWorksAsync(server);
    }

    [Theory]
    [InlineData("MariaDB")]
    [InlineData("MySQL")]
    public async Task A_MySQL_server_is_left_without_a_lock_a_plugin_or_a_temporary_file(string engine)
    {
        var client = engine == "MySQL" ? MySqlClient : MariaDbClient;
        await using var server = engine == "MySQL" ? await StartMySqlAsync(_lab) : await StartMariaDbAsync(_lab);

        await InterruptAsync(server.UntilAsync("until ls -d /tmp/.dr-copy-*/data; do sleep 0.01; done"), Signals.Kill);

        await server.UntilAsync("! ls -d /tmp/.dr-copy-*");
        Assert.Equal(
            "",
            await server.RunAsync($"{client} -e 'SELECT name FROM mysql.plugin; CREATE TABLE shop.later (id INT)'")
        );
        Assert.Equal("", await server.RunAsync("grep -ls -e '^mariadb-backup' /proc/[0-9]*/comm || true"));
        await AssertAccountsAddUpAsync(server, client);
    }

    [Fact]
    public async Task A_copy_on_the_disk_of_the_node_is_unmounted_and_removed()
    {
        await using var claim = await LoopDisk.MountAsync(_lab, "data", "512M");
        await using var disk = await LoopDisk.MountAsync(_lab, "node", "1G");

        // The node has a mount namespace of its own. mount uses the same loop devices again.
        await _node.ShellAsync(
            $"for name in {_lab.PathOf("data")} {_lab.PathOf("node")}; do sudo mount $name.img $name; done"
        );
        await using var server = await StartMariaDbAsync(_lab, "--tmpfs=/tmp");
        await claim.LeaveFreeAsync(100 << 20);

        await InterruptAsync(
            UntilAsync("until ls -d node/.dr-copy-*/.dr-copy-*/data; do sleep 0.01; done"),
            Signals.Kill
        );

        await UntilAsync("! ls -d node/.dr-copy-*");
        Assert.Equal("", await server.RunAsync("ls -A /tmp | grep dr-copy - /proc/1/mountinfo || true"));
        await server.RunAsync($"{MariaDbClient} -e 'CREATE TABLE shop.later (id INT)'");
        await AssertAccountsAddUpAsync(server, MariaDbClient);
    }

    [Fact]
    public async Task SQLite_is_left_without_a_lock_or_a_temporary_file()
    {
        await using var app = await StartIdleAsync(_lab);
        await LoadSqliteAsync(app, "app.db", $"{Large}; PRAGMA journal_mode=DELETE");

        await InterruptAsync(UntilAsync("until ls node/.dr-copy-*/0; do sleep 0.01; done"), Signals.Kill);

        await UntilAsync(VolumeFixture.NodeHasOnlyPrograms);
        await app.RunAsync("rm /tmp/app.db.ready");
        await app.UntilAsync("test -e /tmp/app.db.ready");
    }

    [Fact]
    public async Task A_paused_pod_is_thawed()
    {
        await using var app = await StartIdleAsync(_lab);
        await _lab.UseAsync("data");
        await app.JoinAsync();
        // The pause lasts until this file is read.
        await app.RunAsync("truncate -s 2G /srv/data/counter");
        await StartRestlessAsync(app, "counter");
        _lab.Configure("pause: [{claim: data, timeout: 1h}]");
        var frozen =
            $"grep -qxE 'FROZEN|1' $(find /sys/fs/cgroup -path '*{await app.IdAsync()}*' -name freezer.state -o -path '*{await app.IdAsync()}*' -name cgroup.freeze)";

        await InterruptAsync(UntilAsync($"until {frozen}; do sleep 0.01; done"), Signals.Kill);

        await UntilAsync($"! {frozen}");
        await app.RunAsync("truncate -s 0 /srv/data/counter");
        await app.UntilAsync("test -s /srv/data/counter");
    }

    public async ValueTask DisposeAsync()
    {
        _backup?.Kill(entireProcessTree: true);
        _backup?.Dispose();
        await _node.DisposeAsync();
        _lab.Dispose();
    }

    private Task UntilAsync(string script) =>
        Waiting.UntilAsync(
            script,
            Waiting.WaitTimeout,
            async stop =>
                (
                    await StockTools.RunAsync(
                        "timeout",
                        ["20", "sh", "-c", script],
                        folder: _lab.Programs.Folder,
                        cancellationToken: stop
                    )
                ).ExitCode == 0,
            VolumeFixture.Cancellation
        );

    private async Task InterruptAsync(Task moment, int signal)
    {
        var program = Path.Combine(AppContext.BaseDirectory, "dr-service");
        _backup = Process.Start(
            new ProcessStartInfo(program, ["backup", "production", "--config", _lab.PathOf("dr.yaml")])
            {
                RedirectStandardOutput = true,
                RedirectStandardError = true,
                Environment =
                {
                    ["PATH"] = $"{_lab.Programs.Folder}:{Path.GetDirectoryName(StockTools.Restic)}:/usr/bin",
                },
            }
        )!;
        var log = _backup.StandardError.ReadToEndAsync(VolumeFixture.Cancellation);
        if (await Task.WhenAny(moment, _backup.WaitForExitAsync(VolumeFixture.Cancellation)) != moment)
        {
            var report = await _backup.StandardOutput.ReadToEndAsync(VolumeFixture.Cancellation);
            Assert.Fail($"the backup ended first: {await log}{report}");
        }

        await moment;
        Assert.True(Signals.Send(_backup.Id, signal));
    }
}

using System.Diagnostics;
using Dr.Testing;
using Dr.Testing.Servers;
using static Dr.Sources.Volumes.Tests.Databases.Applications;

namespace Dr.Sources.Volumes.Tests.Databases;

/// <summary>Checks that take too long or too much space, and a proof that is killed.</summary>
[Slow]
public sealed class DatabaseBudgetTests(SharedApiServer servers) : IAsyncLifetime
{
    private VolumeFixture _lab = null!;

    public async ValueTask InitializeAsync()
    {
        _lab = await VolumeFixture.StartAsync(servers);
        await _lab.AddAsync("data");
    }

    [Fact]
    public async Task A_check_that_never_ends_does_not_keep_the_others_from_their_turn()
    {
        await _lab.ShellAsync(
            """
            sqlite3 data/a.db 'CREATE TABLE t (x CHECK (length(randomblob(x)) > 0))' 'PRAGMA ignore_check_constraints = on' \
              'INSERT INTO t SELECT 50000000 FROM generate_series(1, 50000)'
            sqlite3 data/b.db 'CREATE TABLE t AS SELECT zeroblob(2000000)'
            """
        );
        _lab.Programs.Reconfigure("databaseServers: [", "deadline: 1m, databaseServers: [");
        await _lab.BackUpAsync();

        (await _lab.ProveAsync(0)).AssertDatabases("data:/a.db onlyRead", "data:/b.db onlyRead");
        var second = await _lab.ProveAsync(0);

        second.AssertDatabases("data:/a.db onlyRead", "data:/b.db compared");
        Assert.Contains("did not end within", second.FindingAbout("data:/a.db"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_database_that_needs_most_of_the_free_space_is_only_read()
    {
        await _lab.ShellAsync(
            "sqlite3 data/large.db 'CREATE TABLE t AS SELECT zeroblob(400000000)'; mkdir small; mount -t tmpfs -o size=700m none small"
        );
        try
        {
            _lab.Programs.Reconfigure("databaseServers:", "directory: small, databaseServers:");
            await _lab.BackUpAsync();

            var proof = await _lab.ProveAsync(0);

            proof.AssertDatabases("data:/large.db onlyRead");
            Assert.Contains("free space", proof.FindingAbout("data:/large.db"), StringComparison.Ordinal);
        }
        finally
        {
            await _lab.ShellAsync("umount small");
        }
    }

    [Fact]
    public async Task The_server_ends_if_Dr_is_killed()
    {
        const string Running =
            "find /proc/[0-9]*/cwd -maxdepth 0 -lname \"$PWD/*volume-database*\" 2>/dev/null || true";
        await using (var server = await StartPostgresAsync(_lab, ["data"]))
        {
            // Its check takes ten minutes.
            await server.RunAsync(
                """
                psql -X -v ON_ERROR_STOP=1 <<'SQL'
                CREATE FUNCTION slower(x int) RETURNS int VOLATILE LANGUAGE plpgsql
                  AS 'BEGIN IF session_user <> ''owner'' THEN COPY (SELECT) TO PROGRAM ''touch $HOME/started; sleep 600''; END IF; RETURN x; END';
                CREATE FUNCTION slow(x int) RETURNS int IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN public.slower(x); END';
                CREATE TABLE t AS SELECT 1 AS x; CREATE INDEX ON t (slow(x));
                SQL
                """
            );
            await _lab.BackUpAsync();
        }

        var start = new ProcessStartInfo(
            Path.Combine(AppContext.BaseDirectory, "dr-service"),
            ["prove", "production", "--verbose", "--config", _lab.PathOf("dr.yaml")]
        )
        {
            RedirectStandardError = true,
            Environment = { ["PATH"] = $"{Path.GetDirectoryName(StockTools.Restic)}:/usr/bin" },
        };
        using var proof = Process.Start(start)!;
        await UntilAsync("find . -path '*/volume-database*/started' 2>/dev/null || true", found: true);
        Assert.NotEmpty(await _lab.ShellAsync(Running));

        proof.Kill();

        await UntilAsync(Running, found: false);
    }

    public ValueTask DisposeAsync()
    {
        _lab.Dispose();
        return ValueTask.CompletedTask;
    }

    private Task UntilAsync(string script, bool found) =>
        Waiting.UntilAsync(
            script,
            TimeSpan.FromMinutes(2),
            async _ => (await _lab.ShellAsync(script)).Length > 0 == found,
            VolumeFixture.Cancellation
        );
}

using System.Net;
using System.Net.Sockets;
using Dr.Testing;
using Dr.Testing.Servers;
using static Dr.Sources.Volumes.Tests.Databases.Applications;

namespace Dr.Sources.Volumes.Tests.Databases;

/// <summary>What a restored PostgreSQL brings with it must neither take effect, nor be taken for damage.</summary>
[Slow]
public sealed class UntrustedDatabaseTests(SharedApiServer servers) : IAsyncLifetime
{
    private VolumeFixture _lab = null!;
    private Workload _server = null!;

    public async ValueTask InitializeAsync()
    {
        _lab = await VolumeFixture.StartAsync(servers);
        await _lab.AddAsync("data");
        _server = await StartPostgresAsync(_lab, ["data"], "--encoding=UTF8");
        await SqlAsync(
            "CREATE TABLE word (name text COLLATE \"C\" PRIMARY KEY); INSERT INTO word VALUES ('a'), ('B'), ('c')"
        );
    }

    [Fact]
    public async Task The_configuration_of_the_backup_has_no_effect()
    {
        using var production = new TcpListener(IPAddress.Loopback, 0);
        production.Start();
        var port = ((IPEndPoint)production.LocalEndpoint).Port;
        await SqlAsync("CREATE DATABASE \"host=x 'ü\"");
        await SqlAsync(
            "ALTER DATABASE postgres SET default_transaction_read_only = on; ALTER ROLE ALL SET session_preload_libraries = 'missing'"
        );
        await _server.KillAsync();

        // The confinement would hide a command that ran, so this one ends the server. So do the libraries.
        await _lab.ShellAsync(
            $"""
            touch data/pg/standby.signal; tee -a data/pg/postgresql.auto.conf >>data/pg/postgresql.conf <<'END'
            archive_mode = always
            archive_command = 'kill -KILL 0'
            restore_command = 'kill -KILL 0'
            primary_conninfo = 'host=127.0.0.1 port={port}'
            shared_preload_libraries = 'missing'
            END
            """
        );
        await _lab.BackUpAsync();

        (await _lab.ProveAsync(0)).AssertDatabases("data:/pg compared");
        Assert.False(production.Pending());
    }

    [Theory]
    [InlineData(
        "UPDATE pg_extension SET extname = 'postgis' WHERE extname = 'plpgsql'",
        "the extension postgis is missing"
    )]
    [InlineData(
        "UPDATE pg_database SET datcollate = 'tlh_QO.UTF-8' WHERE datname = 'template1'",
        "lacks one of its collations"
    )]
    [InlineData(
        "CREATE EXTENSION citext; CREATE TABLE mail (x citext PRIMARY KEY); INSERT INTO mail VALUES ('a'), ('b'); UPDATE pg_proc SET probin = '$libdir/missing' WHERE probin LIKE '%citext'",
        "lacks one of its extensions"
    )]
    [InlineData(
        "UPDATE pg_index SET indcollation = (SELECT oid::text::oidvector FROM pg_collation WHERE collname = 'und-x-icu') WHERE indexrelid = 'word_pkey'::regclass; UPDATE pg_collation SET collversion = '1' WHERE collname = 'und-x-icu'",
        "sorts one of its collations differently"
    )]
    public async Task What_this_machine_lacks_is_not_damage(string change, string reason)
    {
        await SqlAsync(change);
        await _lab.BackUpAsync();

        var proof = await _lab.ProveAsync(0);

        proof.AssertDatabases("data:/pg onlyRead");
        Assert.Contains(reason, proof.FindingAbout("data:/pg"), StringComparison.Ordinal);
        Assert.EndsWith("; 1 database only read", $"{proof.Json["headline"]}", StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_missing_server_is_named_by_check_tools_and_the_proof()
    {
        await _server.KillAsync();
        await _lab.ShellAsync("echo 99 >data/pg/PG_VERSION");
        _lab.Programs.Variables["PATH"] = Path.GetDirectoryName(StockTools.Restic)!;
        var check = await _lab.RunAsync(0, "dr-service check");
        await _lab.BackUpAsync();

        var (tools, proof) = (await _lab.RunAsync(0, "dr-service tools"), await _lab.ProveAsync(0));

        proof.AssertDatabases("data:/pg onlyRead");
        Assert.All(
            [check.Out, tools.Out, proof.FindingAbout("data:/pg")],
            text => Assert.Matches("(?s)PostgreSQL 99.*postgresql-99", text)
        );
    }

    [Fact]
    public async Task A_page_that_only_its_checksum_covers_is_checked()
    {
        await SqlAsync("CREATE INDEX hashed ON word USING hash (name)");
        var file = await SqlAsync("CHECKPOINT; SELECT pg_relation_filepath('hashed')");
        await _lab.DamageAsync($"data/pg/{file}", 9000);
        await _lab.BackUpAsync();

        var proof = await _lab.ProveAsync(3);

        proof.AssertDatabases("data:/pg failed");
        Assert.Contains("checksum verification failed", proof.FindingAbout("data:/pg"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("--data-checksums", "checksum verification failed")]
    [InlineData("", "invalid page")]
    public async Task Damage_is_found_without_the_locale_of_the_database(string option, string problem)
    {
        await using var shell = await StartIdleAsync(_lab, "--env=PGHOST=/tmp", "--env=PGDATABASE=postgres");
        var file = await shell.RunAsync(
            $"""
            cd /srv/data; initdb -N {option} other >/dev/null; pg_ctl -s -D other -l /tmp/log -o '-k /tmp -h ""' start
            psql -XAtq -c "CREATE TABLE t AS SELECT 1; UPDATE pg_database SET datcollate = 'tlh_QO.UTF-8'; SELECT pg_relation_filepath('t')"
            pg_ctl -s -D other stop; cp -a other sound
            """
        );
        await _lab.DamageAsync($"data/other/{file}", 0);
        await _lab.BackUpAsync();

        var proof = await _lab.ProveAsync(3);

        proof.AssertDatabases("data:/other failed", "data:/pg compared", "data:/sound onlyRead");
        Assert.Contains(problem, proof.FindingAbout("data:/other"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Damage_that_pg_amcheck_passes_is_found_and_a_healthy_server_is_not_blamed()
    {
        var files = await SqlAsync(
            """
            CREATE TABLE item (id serial PRIMARY KEY, tags text[]); INSERT INTO item SELECT n FROM generate_series(1, 5000) n; VACUUM item;
            CREATE INDEX tagged ON item USING gin (tags); CREATE EXTENSION unaccent;
            CREATE FUNCTION plain(text) RETURNS text LANGUAGE sql IMMUTABLE AS 'SELECT unaccent($1)'; CREATE INDEX ON word (plain(name));
            SELECT FROM pg_create_physical_replication_slot('standby'); ALTER SYSTEM SET max_prepared_transactions = 1;
            SELECT pg_relation_filepath(name) FROM unnest('{item,tagged,item_id_seq}'::regclass[]) name
            """
        );
        await _server.DockerAsync("restart");
        await _server.UntilAsync("pg_isready");
        await SqlAsync("BEGIN; ALTER TABLE word ADD x int; PREPARE TRANSACTION 'migration'; CHECKPOINT");
        await _server.KillAsync();
        var (table, index, sequence) = (files.Split('\n')[^3], files.Split('\n')[^2], files.Split('\n')[^1]);
        await _lab.ShellAsync(
            $"""
            cd data; for copy in index sequence slot table wal; do cp -a pg $copy; done
            rm index/{index} wal/pg_wal/0*; true >sequence/{sequence}; true >slot/pg_replslot/standby/state; truncate -s 8192 table/{table}
            """
        );
        await _lab.BackUpAsync();

        (await _lab.ProveAsync(3)).AssertDatabases(
            "data:/index failed",
            "data:/pg compared",
            "data:/sequence failed",
            "data:/slot failed",
            "data:/table failed",
            "data:/wal failed"
        );
    }

    [Fact]
    public async Task A_link_out_of_the_volume_is_not_followed()
    {
        await _server.KillAsync();
        await _lab.ShellAsync("mv data/pg/pg_wal outside; ln -s $PWD/outside data/pg/pg_wal");
        var before = await _lab.DigestAsync("outside");
        await _lab.BackUpAsync();

        (await _lab.ProveAsync(0)).AssertDatabases("data:/pg onlyRead");
        Assert.Equal(before, await _lab.DigestAsync("outside"));
    }

    public async ValueTask DisposeAsync()
    {
        await _server.DisposeAsync();
        _lab.Dispose();
    }

    private Task<string> SqlAsync(string statements) =>
        _server.RunAsync($"psql -XAtq -v ON_ERROR_STOP=1 <<'SQL'\n{statements}\nSQL");
}

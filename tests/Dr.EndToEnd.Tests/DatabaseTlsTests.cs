using Dr.EndToEnd.Tests.Kit;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests;

/// <summary>Servers that require TLS and a client certificate. Both programs verify the server, or report why they cannot.</summary>
[Collection(Lanes.Databases)]
[Slow]
public sealed class DatabaseTlsTests(TlsServers servers) : IClassFixture<TlsServers>
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_backup_of_MariaDB_and_its_restore_onto_MySQL_go_through_TLS_verified_on_both_sides() =>
        await CrossAsync(servers.MariaDb, servers.MySql);

    [Fact]
    public async Task A_backup_of_MySQL_and_its_restore_onto_MariaDB_go_through_TLS_verified_on_both_sides() =>
        await CrossAsync(servers.MySql, servers.MariaDb);

    [Fact]
    public async Task A_backup_and_its_restore_through_the_servers_sockets_need_neither_TLS_nor_a_password() =>
        await CrossAsync(servers.MariaDb, servers.MySql, server => server.ThroughSocket());

    /// <summary>Self-generated server certificates have such a name.</summary>
    [Fact]
    public async Task A_certificate_with_another_name_is_accepted_if_only_the_CA_is_verified()
    {
        await using var maria = FaultProxy.Before(servers.MariaDb.Server.Address, SqlServer.Port);
        await using var my = FaultProxy.Before(servers.MySql.Server.Address, SqlServer.Port);
        await CrossAsync(servers.MariaDb, servers.MySql, Nameless);

        string[] Nameless(TlsServer server) =>
            [
                .. server
                    .Access("127.0.0.1", server.Server is MySqlServer ? my.Port : maria.Port)
                    .Select(line => line.StartsWith("tls: ") ? line.Replace(" }", ", verifyName: false }") : line),
            ];
    }

    [Fact]
    public async Task A_failed_TLS_verification_with_MariaDB_is_reported_with_the_reason_and_no_password() =>
        await AreRefusedAsync(servers.MariaDb);

    [Fact]
    public async Task A_failed_TLS_verification_with_MySQL_is_reported_with_the_reason_and_no_password() =>
        await AreRefusedAsync(servers.MySql);

    private static Task CrossAsync(TlsServer source, TlsServer target) =>
        CrossAsync(source, target, server => server.Access());

    private static async Task CrossAsync(TlsServer source, TlsServer target, Func<TlsServer, string[]> access)
    {
        await using var stage = await StageAsync(source, access(source));
        (await stage.BackUpAsync(Cancellation)).AssertExitCode(0);
        Aim(stage, access(target));
        var schema = (string)
            (await stage.RunOf().RunAsync(Cancellation)).AssertExitCode(0).Json["mySql"]!["schemas"]![0]!;
        Assert.Equal("3", await target.Server.ScalarAsync("SELECT SUM(id) FROM t WHERE v = 'é'", schema, Cancellation));
    }

    private static async Task AreRefusedAsync(TlsServer server)
    {
        await using var stage = await StageAsync(server, server.Access());
        (await stage.BackUpAsync(Cancellation)).AssertExitCode(0);
        var schemas = stage.Settings.MySql[^1];
        var folder = Directory.CreateDirectory(stage.File("foreign")).FullName;
        var foreign = TestCertificates.Create(folder, [server.Server.Address]);
        // why: the same server under a name that is not in its certificate
        await using var elsewhere = FaultProxy.Before(server.Server.Address, SqlServer.Port);
        (string[] Access, string Reason)[] ways =
        [
            (server.Access(authority: foreign.AuthorityFile), "tls.ca"),
            (server.Access("127.0.0.1", elsewhere.Port), "the name in it"),
            (server.Access(encrypts: false), "tls.ca"),
            (server.Access(shows: false), "tls.certificate"),
        ];
        foreach (var (access, reason) in ways)
        {
            stage.Configure(settings => settings with { MySql = [.. access, schemas] });
            Aim(stage, access);
            var backup = await stage.Service("backup", Stage.Cluster).RunAsync(Cancellation);
            var restore = await stage.RunOf().RunAsync(Cancellation);
            var host = access[0]["host: ".Length..];
            backup.AssertError(1, host, reason);
            restore.AssertError(1, host, reason);
            var message = string.Concat(backup.Output, backup.Error, restore.Output, restore.Error);
            Assert.DoesNotContain(server.Account.Password, message, StringComparison.Ordinal);
        }

        Assert.Single(await StoreProof.HoldsOnlyWholePointsAsync(stage, Cancellation));
    }

    private static async Task<Stage> StageAsync(TlsServer source, string[] access)
    {
        var schema = await source.Server.CreateSchemaAsync(
            "CHARACTER SET utf8mb4 COLLATE utf8mb4_general_ci",
            Cancellation
        );
        await source.Server.ExecuteAsync(
            "CREATE TABLE t (id INT PRIMARY KEY, v VARCHAR(20)); INSERT INTO t VALUES (1, 'é'), (2, 'é')",
            schema,
            Cancellation
        );
        var stage = Stage.Create([]);
        stage.Configure(settings => settings with { MySql = [.. access, $"schemas: [{schema}]"] });
        stage.Machines.HasHosts = false;
        return stage;
    }

    private static void Aim(Stage stage, string[] access)
    {
        stage.Machines.Database = access;
        stage.Machines.Write();
    }
}

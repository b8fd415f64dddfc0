using Dr.Application.InputFiles;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.Sources.MySql.Tests.Recovery;

/// <summary>A dump in MySQL 5.7 syntax, on a server that interprets some of it differently.</summary>
[Collection(nameof(DatabaseCollection))]
[Slow]
public sealed class OldDumpTests(SharedMySql mySql) : IDisposable
{
    private readonly DatabaseFixture _fixture = new();

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task An_old_dump_keeps_its_collations()
    {
        var server = await mySql.GetAsync();
        var schema = server.UnusedSchema();
        var file = _fixture.File("old.sql");
        await File.WriteAllTextAsync(
            file,
            $"""
            -- MySQL dump 10.13  Distrib 5.7.44, for Linux (x86_64)
            /*!40101 SET NAMES utf8 */;
            CREATE DATABASE /*!32312 IF NOT EXISTS*/ `{schema}` /*!40100 DEFAULT CHARACTER SET utf8mb4 */;
            USE `{schema}`;
            CREATE TABLE `t` (
              `a` varchar(9) DEFAULT NULL,
              `b` varchar(9) CHARACTER SET utf8 DEFAULT NULL,
              `c` varchar(9) CHARACTER SET latin1 DEFAULT NULL,
              UNIQUE KEY `u` (`a`)
            ) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4;
            CREATE TABLE `v` (
              `d` varchar(9) CHARACTER SET utf8mb4 DEFAULT NULL
            ) ENGINE=InnoDB DEFAULT CHARSET=utf8;
            INSERT INTO `t` VALUES ('a','b','c');
            -- Dump completed on 2026-12-01  1:00:00

            """,
            Cancellation
        );

        await _fixture.RunAsync(_fixture.Inventory(server), PlainFile.Recognise(file), Cancellation);

        Assert.Equal(
            "utf8mb4_general_ci",
            await server.ScalarAsync("SELECT @@collation_database", schema, Cancellation)
        );
        Assert.Equal(
            "a utf8mb4_general_ci, b utf8mb3_general_ci, c latin1_swedish_ci, d utf8mb4_general_ci",
            await server.ScalarAsync(
                $"""
                SELECT GROUP_CONCAT(column_name, ' ', collation_name ORDER BY column_name SEPARATOR ', ')
                FROM information_schema.columns WHERE table_schema = '{schema}' AND table_name IN ('t', 'v')
                """,
                null,
                Cancellation
            )
        );
    }

    public void Dispose() => _fixture.Dispose();
}

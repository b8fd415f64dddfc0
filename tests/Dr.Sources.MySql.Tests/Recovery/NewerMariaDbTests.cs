using Dr.Errors;
using Dr.Testing;
using Dr.Testing.Datasets;
using Dr.Testing.Servers;

namespace Dr.Sources.MySql.Tests.Recovery;

/// <summary>
/// MariaDB 11.8 has different defaults from 10.11. Data restored between them is unchanged, and incompatibilities are reported.
/// </summary>
[Collection(nameof(DatabaseCollection))]
[Slow]
public sealed class NewerMariaDbTests(NewerMariaDb newer, SharedMariaDb mariaDb, SharedMySql mySql)
    : IClassFixture<NewerMariaDb>,
        IDisposable
{
    private readonly DatabaseFixture _fixture = new();

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Rancher_s_database_moves_from_10_11_to_11_8_and_from_there_back_and_on_to_MySQL()
    {
        var version = await newer.Server.ScalarAsync("SELECT VERSION()", null, Cancellation);
        Assert.StartsWith("11.8.", version, StringComparison.Ordinal);
        var older = await mariaDb.GetAsync();
        var schema = await older.CreateSchemaAsync("CHARACTER SET utf8mb3", Cancellation);
        await Dataset.FilledCattle.LoadAsync(older, schema, Cancellation);

        await MoveAsync(older, newer.Server, schema, schema);
        await MoveAsync(newer.Server, older, schema, older.UnusedSchema());
        await MoveAsync(newer.Server, await mySql.GetAsync(), schema, schema);
    }

    [Fact]
    public async Task Defaults_of_11_8_are_restored_on_10_11_and_refused_by_MySQL_before_anything_is_created()
    {
        var schema = await newer.Server.CreateSchemaAsync("CHARACTER SET utf8mb4", Cancellation);
        await Samples.FillAsync(newer.Server, schema, Cancellation);
        var target = await mySql.GetAsync();

        await MoveAsync(newer.Server, await mariaDb.GetAsync(), schema, schema);
        var error = await Assert.ThrowsAnyAsync<DrException>(() => MoveAsync(newer.Server, target, schema, schema));

        Assert.Contains(
            $"{schema}: the collation utf8mb4_uca1400_ai_ci is unknown to MySQL",
            error.Message,
            StringComparison.Ordinal
        );
        Assert.NotEmpty(error.Hint);
        Assert.Empty(await target.RowsAsync($"SHOW DATABASES LIKE '{schema}'", null, Cancellation));
    }

    [Fact]
    public async Task A_timestamp_that_only_11_8_can_store_is_reported_as_damage_on_10_11()
    {
        var schema = await newer.Server.CreateSchemaAsync("CHARACTER SET utf8mb4", Cancellation);
        await newer.Server.ExecuteAsync(
            "CREATE TABLE late (id INT PRIMARY KEY, at TIMESTAMP NULL); INSERT INTO late VALUES (1, '2100-01-01 00:00:00')",
            schema,
            Cancellation
        );
        var source = await _fixture.CaptureAsync(newer.Server, 1 << 20, schema);

        var report = await _fixture.RunAsync(_fixture.Inventory(await mariaDb.GetAsync()), source, Cancellation);

        var damage = Assert.Single(report.Findings, finding => finding.IsDamage);
        Assert.Equal(("mysql.rows-differ", $"{schema}.late"), (damage.Code, damage.Subject));
    }

    [Fact]
    public async Task A_type_that_only_11_8_has_is_refused_by_10_11_before_anything_is_created()
    {
        var schema = await newer.Server.CreateSchemaAsync("CHARACTER SET utf8mb4", Cancellation);
        await newer.Server.ExecuteAsync("CREATE TABLE t (id INT PRIMARY KEY, v VECTOR(3))", schema, Cancellation);
        var target = await mariaDb.GetAsync();

        var error = await Assert.ThrowsAnyAsync<DrException>(() => MoveAsync(newer.Server, target, schema, schema));

        Assert.Contains($"{schema}.t: has the type vector (column v)", error.Message, StringComparison.Ordinal);
        Assert.Empty(await target.RowsAsync($"SHOW DATABASES LIKE '{schema}'", null, Cancellation));
    }

    public void Dispose() => _fixture.Dispose();

    /// <summary>Like <see cref="DatabaseFixture.MoveAsync"/>, but also fails if any collation has changed.</summary>
    private async Task MoveAsync(SqlServer from, SqlServer to, string schema, string name)
    {
        await _fixture.MoveAsync(from, to, schema, name, Cancellation);

        Assert.Equal(await CollationsAsync(from, schema), await CollationsAsync(to, name));
    }

    /// <summary>The default collation of the schema, and the collation of every column.</summary>
    private static async Task<IReadOnlyList<string?>> CollationsAsync(SqlServer server, string schema)
    {
        var columns = await server.RowsAsync(
            $"SELECT TABLE_NAME, COLUMN_NAME, COLLATION_NAME FROM information_schema.COLUMNS WHERE TABLE_SCHEMA = '{schema}'",
            null,
            Cancellation
        );
        return
        [
            await server.ScalarAsync("SELECT @@collation_database", schema, Cancellation),
            .. columns.Select(column => string.Join(' ', column)).Order(StringComparer.Ordinal),
        ];
    }
}

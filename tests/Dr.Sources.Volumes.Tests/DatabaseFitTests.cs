using Dr.Sources.Volumes.Engines;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Recovery;

namespace Dr.Sources.Volumes.Tests;

public sealed class DatabaseFitTests
{
    [Theory]
    [InlineData("PostgreSQL 15 data", "PostgreSQL 15 data", null)]
    [InlineData("PostgreSQL 15 data", "PostgreSQL 16 data", "cannot open")]
    [InlineData("PostgreSQL 15 data", "PostgreSQL 15 pgdata", "would create an empty database")]
    [InlineData("MariaDB 10.11.8 data", "MariaDB 10.11.2 data", null)]
    [InlineData("MariaDB 10.11.8 data", "MariaDB 11.4.2 data", null)]
    [InlineData("MariaDB 11.4.2 data", "MariaDB 10.11.8 data", "cannot open")]
    [InlineData("MySQL 8.0.36 data", "MariaDB 11.4.2 data", "cannot open")]
    [InlineData("MongoDB 5.0.1 data", "MongoDB 7.0.1 data", "cannot open")]
    public void A_server_gets_only_files_that_it_opens(string stored, string server, string? refusal)
    {
        var found = DatabaseFit.FindMisfit(BuiltInEngines.Catalog, "shop/data", [Database(stored)], Database(server));

        Assert.Equal(refusal is null, found is null);
        Assert.Contains(refusal ?? "", found?.Why ?? "", StringComparison.Ordinal);
    }

    private static SnapshotDatabase Database(string text) =>
        text.Split(' ') is [var engine, var version, var path]
            ? new(engine, path, Consistency.Database) { Version = version }
            : throw new FormatException(text);
}

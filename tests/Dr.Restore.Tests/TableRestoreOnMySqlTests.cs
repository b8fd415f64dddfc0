using Dr.Testing;
using Dr.Testing.Datasets;
using Dr.Testing.Servers;

namespace Dr.Restore.Tests;

[Slow]
public sealed class TableRestoreOnMySqlTests(TableRestoreOnMySqlTests.MySql8 mySql)
    : TableRestoreTests(() => Task.FromResult(mySql.Server)),
        IClassFixture<TableRestoreOnMySqlTests.MySql8>
{
    public sealed class MySql8 : IAsyncLifetime
    {
        public SqlServer Server { get; private set; } = null!;

        public async ValueTask InitializeAsync() =>
            Server = await MySqlServer.StartAsync(MySqlVersion.V84, Dataset.Roomy);

        public ValueTask DisposeAsync() => Server.DisposeAsync();
    }
}

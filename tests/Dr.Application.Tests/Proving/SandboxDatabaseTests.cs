using Dr.Modules.Sandboxes;
using Dr.Sources.MySql.Format;
using Dr.Sources.MySql.Recovery;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.Application.Tests.Proving;

/// <summary>For some minutes each night, the sandbox database holds all of Rancher's data.</summary>
[Slow]
public sealed class SandboxDatabaseTests : IDisposable
{
    private static readonly MySqlFacts s_source = new()
    {
        Flavour = "mysql",
        ServerVersion = "8.4.2",
        Endpoint = "db:3306",
        Role = "standalone",
        LockStrategy = "read-lock",
        SecondsLocked = 0,
        Connections = 1,
        Schemas = [],
        Tables = 0,
        Rows = 0,
        LargestStatement = 0,
        SqlMode = "",
        CharacterSet = "utf8mb4",
        Collation = "utf8mb4_general_ci",
        Settings = new Dictionary<string, string>(),
        SnapshotAt = DateTimeOffset.UnixEpoch,
        StartedAt = DateTimeOffset.UnixEpoch,
        EndedAt = DateTimeOffset.UnixEpoch,
    };

    private readonly TestFolder _folder = TestFolder.Create("sandbox-database");

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_MySQL_server_opens_no_second_listener_for_other_users_of_the_machine()
    {
        var server = TestCache.Require(Path.Combine("mysql", "8.4.2", "bin", "mysqld"), "eng/mysql.sh");
        await using var sandbox = await Sandbox.OpenAsync(_folder.File("sandbox"), TimeProvider.System);

        var place = await new SandboxDatabase(sandbox, new DatabasePrograms(server, null)).StartAsync(
            s_source,
            Cancellation
        );

        await using var session = await new TargetServer(place).OpenAsync(Cancellation);
        const string Status = "SELECT plugin_status FROM information_schema.plugins WHERE plugin_name = 'mysqlx'";
        Assert.NotEqual("ACTIVE", await session.ValueAsync(Status, "look at its plugins", Cancellation));
    }

    public void Dispose() => _folder.Dispose();
}

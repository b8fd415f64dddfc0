using Dr.Sources.Volumes.Tests.Databases;
using Dr.Testing.Servers;

namespace Dr.Sources.Volumes.Tests.Replication;

/// <summary>Servers of MariaDB or MySQL on the claims <c>db-0</c>, <c>db-1</c> and so on. They share one container and its loopback interface.</summary>
internal sealed class MySqlServers(VolumeFixture lab, Workload container, bool isMariaDb, IReadOnlyList<string> options)
    : IAsyncDisposable
{
    public const string MariaDb = "MariaDB";
    public const string MySql = "MySQL";

    private const string OfMariaDb = """
        set -- "$@" --innodb-log-file-size=16M
        [ -d $data ] || mariadb-install-db --no-defaults --datadir=$data --innodb-log-file-size=16M --auth-root-authentication-method=normal --skip-test-db
        exec mariadbd "$@"
        """;

    private const string OfMySql = """
        [ -d $data ] || mysqld --no-defaults --basedir=/opt/mysql --datadir=$data --initialize-insecure
        exec mysqld "$@" --basedir=/opt/mysql --plugin-dir=/opt/mysql/lib/plugin --mysqlx=OFF --innodb-redo-log-capacity=16M
        """;

    public Workload Container => container;

    private IEnumerable<int> All => Enumerable.Range(0, options.Count);

    /// <param name="image">One of MariaDB, or <see cref="MariaDb"/> or <see cref="MySql"/> for the cached programs.</param>
    /// <param name="options">For each server.</param>
    public static async Task<MySqlServers> CreateAsync(VolumeFixture lab, string image, params string[] options)
    {
        var claims = options.Select((_, number) => $"db-{number}").ToList();
        foreach (var claim in claims)
        {
            await lab.AddAsync(claim);
        }

        var container = await StartContainerAsync(lab, image, claims);
        var servers = new MySqlServers(lab, container, image != MySql, options);
        await servers.StartAsync();
        return servers;
    }

    public string Client(int server) =>
        $"{(isMariaDb ? "mariadb" : "mysql")} --no-defaults -uroot -S /tmp/socket{server} -NB";

    public Task<string> QueryAsync(int server, string sql) => container.RunAsync($"{Client(server)} -e \"{sql}\"");

    /// <param name="setting">In the words of MariaDB.</param>
    public Task FollowAsync(int replica, int primary, string setting)
    {
        var settings =
            $"MASTER_HOST='127.0.0.1', MASTER_PORT=330{primary}, MASTER_USER='root', MASTER_CONNECT_RETRY=3, {setting}";
        var change = isMariaDb
            ? $"MASTER TO {settings}"
            : $"REPLICATION SOURCE TO {settings.Replace("MASTER", "SOURCE", StringComparison.Ordinal)}";
        return QueryAsync(replica, $"CHANGE {change}; START REPLICA");
    }

    /// <summary>Writes until the restore. The table has no key, so a transaction that is applied twice shows in its rows.</summary>
    public async Task LoadAsync(int primary, params IEnumerable<int> replicas)
    {
        await QueryAsync(primary, "CREATE DATABASE shop; CREATE TABLE shop.orders (amount INT)");
        await AssertFollowAsync(primary, replicas);
        await container.SpawnAsync(
            $"yes 'INSERT INTO shop.orders VALUES (RAND() * 1000); DO SLEEP(0.02);' | {Client(primary)}"
        );
    }

    public async Task AssertFollowAsync(int primary, params IEnumerable<int> replicas)
    {
        const string Rows = "SELECT COUNT(*), SUM(amount) FROM shop.orders";
        var mark = Random.Shared.Next(1000, int.MaxValue);
        await QueryAsync(primary, $"INSERT INTO shop.orders VALUES ({mark})");
        foreach (var replica in replicas)
        {
            await container.UntilAsync(
                $"{Client(replica)} -e 'SELECT 1 FROM shop.orders WHERE amount = {mark}' | grep -q 1"
            );
            Assert.Equal(await QueryAsync(primary, Rows), await QueryAsync(replica, Rows));
        }
    }

    /// <summary>Kills all servers, restores their claims from the newest point, and starts them.</summary>
    /// <returns>The report.</returns>
    public async Task<string> RestoreAsync(int exitCode)
    {
        await container.KillAsync();
        var claims = string.Join($" --select PersistentVolumeClaim/{lab.Space}/", All.Select(number => $"db-{number}"));
        var run = await lab.RestoreAsync(exitCode, claims);
        await container.DockerAsync("start");
        await StartAsync();
        return run.Out;
    }

    public async ValueTask DisposeAsync()
    {
        TestContext.Current.TestOutputHelper?.WriteLine(await lab.ShellAsync("tail -n 8 db-*/output"));
        await container.DisposeAsync();
    }

    private static async Task<Workload> StartContainerAsync(VolumeFixture lab, string image, List<string> claims)
    {
        if (image == MariaDb)
        {
            return await Workload.StartAsync(lab, claims, "exec sleep infinity");
        }

        var container = await Workload.StartImageAsync(
            lab,
            image == MySql ? NamedContainer.Image : image,
            claims,
            "exec sleep infinity",
            "--env=PATH=/opt/mysql/bin:/usr/sbin:/usr/bin"
        );
        if (image == MySql)
        {
            // Dr does not store programs that are mounted.
            var folder = TestCache.Require("mysql/8.4.2/bin/mysqld", "eng/mysql.sh 8.4.2")[..^"/bin/mysqld".Length];
            await lab.ShellAsync($"docker cp {folder} {await container.IdAsync()}:/opt/mysql");
        }

        return container;
    }

    // The logs are small, so that a backup spans several.
    private async Task StartAsync()
    {
        foreach (var number in All)
        {
            await container.SpawnAsync(
                $"""
                exec >/srv/db-{number}/output 2>&1; data=/srv/db-{number}/db; rm -f /tmp/socket{number}*; mkdir -p /srv/db-{number}/logs
                set -- --no-defaults --datadir=$data --socket=/tmp/socket{number} --bind-address=127.0.0.1 --port=330{number} --server-id={number
                    + 1} \
                  --log-bin=binlog --max-binlog-size=32K --sync-binlog=0 --innodb-flush-log-at-trx-commit=2 {options[
                    number
                ]}
                {(isMariaDb ? OfMariaDb : OfMySql)}
                """
            );
            await container.UntilAsync($"{Client(number)} -e 'SELECT 1'");
        }
    }
}

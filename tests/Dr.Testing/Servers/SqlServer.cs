using System.Globalization;
using MySqlConnector;

namespace Dr.Testing.Servers;

/// <summary>
/// A real MariaDB or MySQL in a container, on port 3306 of its own loopback address and on a socket. Its data survives a stop or a kill,
/// and is deleted on disposal. Reads and writes through this class do not use Dr's code.
/// </summary>
public abstract class SqlServer : IAsyncDisposable
{
    public const int Port = 3306;
    public const string RootUser = "root";
    public const string RootPassword = "root-password-of-no-value";
    private static int s_schemas;
    private readonly ContainerRunner _container;
    private readonly SqlPlace _place;
    private readonly IReadOnlyList<IDisposable> _owned;

    private protected SqlServer(ContainerRunner container, SqlPlace place, params IReadOnlyList<IDisposable> owned)
    {
        _container = container;
        _place = place;
        _owned = owned;
    }

    public string Address => _place.Address;

    /// <summary>root may log in there without a password.</summary>
    public string Socket => _place.Socket;

    /// <summary>A folder that the server sees under the same path.</summary>
    public string Folder => _place.Folder;

    /// <summary>The TLS files that a client needs, or null if TLS was not requested.</summary>
    public TestCertificates? Certificates => _place.Certificates;

    /// <summary>The table that lists its sessions.</summary>
    public virtual string Sessions => "information_schema.processlist";

    /// <summary>Its stock client, inside the container.</summary>
    private protected abstract string Client { get; }

    /// <summary>The root account, with its password in a file as Dr requires.</summary>
    public SqlAccount Root => AccountOf(RootUser, RootPassword);

    /// <summary>Opens a plain driver connection, as root unless another account is given.</summary>
    public async Task<MySqlConnection> OpenAsync(
        string? schema = null,
        SqlAccount? account = null,
        CancellationToken cancellationToken = default
    )
    {
        var connection = new MySqlConnection(ConnectionString(schema, account));
        try
        {
            await connection.OpenAsync(cancellationToken);
            return connection;
        }
        catch
        {
            await connection.DisposeAsync();
            throw;
        }
    }

    /// <summary>Runs one or more statements, separated by semicolons.</summary>
    public async Task ExecuteAsync(string sql, string? schema = null, CancellationToken cancellationToken = default)
    {
        await using var connection = await OpenAsync(schema, cancellationToken: cancellationToken);
        await using var command = Command(connection, sql);
        await command.ExecuteNonQueryAsync(cancellationToken);
    }

    /// <summary>The first value of the first row as text, or null if it is NULL or there is no row.</summary>
    public async Task<string?> ScalarAsync(
        string sql,
        string? schema = null,
        CancellationToken cancellationToken = default
    ) => (await RowsAsync(sql, schema, cancellationToken)).FirstOrDefault()?[0];

    /// <summary>All rows as text. The caller's SQL must cast values that .NET cannot represent (zero dates, large decimals).</summary>
    public async Task<IReadOnlyList<IReadOnlyList<string?>>> RowsAsync(
        string sql,
        string? schema = null,
        CancellationToken cancellationToken = default
    )
    {
        await using var connection = await OpenAsync(schema, cancellationToken: cancellationToken);
        await using var command = Command(connection, sql);
        await using var reader = await command.ExecuteReaderAsync(cancellationToken);
        var rows = new List<IReadOnlyList<string?>>();
        while (await reader.ReadAsync(cancellationToken))
        {
            rows.Add([.. Enumerable.Range(0, reader.FieldCount).Select(column => Text(reader.GetValue(column)))]);
        }

        return rows;
    }

    /// <summary>
    /// Creates an empty schema and returns its name. Options such as <c>CHARACTER SET utf8mb3</c> override the server's defaults.
    /// </summary>
    public async Task<string> CreateSchemaAsync(string options = "", CancellationToken cancellationToken = default)
    {
        var name = UnusedSchema();
        await ExecuteAsync($"CREATE DATABASE {name} {options}", cancellationToken: cancellationToken);
        return name;
    }

    /// <summary>A schema name that is unused on all test servers, because a captured schema may be restored on another server.</summary>
    public string UnusedSchema() => $"test_{Interlocked.Increment(ref s_schemas)}";

    /// <summary>
    /// Creates an account that can connect from any host, with its own password and grants such as <c>"SELECT ON test_1.*"</c>.
    /// </summary>
    public async Task<SqlAccount> CreateUserAsync(
        string name,
        IEnumerable<string> grants,
        CancellationToken cancellationToken = default
    )
    {
        var account = AccountOf(name, $"pw-{name}-{ProcessIdentity.Current}");
        List<string> statements = [$"CREATE USER '{name}'@'%' IDENTIFIED BY '{account.Password}'"];
        statements.AddRange(grants.Select(grant => $"GRANT {grant} TO '{name}'@'%'"));
        await ExecuteAsync(string.Join(";\n", statements), cancellationToken: cancellationToken);
        return account;
    }

    /// <summary>Loads an SQL file as root with the server's stock client, so <c>DELIMITER</c> is supported.</summary>
    public async Task LoadAsync(string file, string? schema = null, CancellationToken cancellationToken = default)
    {
        // why: only the server's folder is visible inside the container
        var copy = Path.Combine(Folder, $"load-{Path.GetFileName(Path.GetRandomFileName())}.sql");
        File.Copy(file, copy);
        try
        {
            (
                await ClientAsync($"--default-character-set=utf8mb4 {schema ?? ""} <'{copy}'", cancellationToken)
            ).Succeeded();
        }
        finally
        {
            File.Delete(copy);
        }
    }

    /// <summary>Kills all connections of one account and returns their number.</summary>
    public async Task<int> KillConnectionsAsync(string user, CancellationToken cancellationToken = default)
    {
        var found = await RowsAsync(
            $"SELECT id FROM {Sessions} WHERE user = '{user}' AND id <> CONNECTION_ID()",
            cancellationToken: cancellationToken
        );
        foreach (var row in found)
        {
            await ExecuteAsync($"KILL {row[0]}", cancellationToken: cancellationToken);
        }

        return found.Count;
    }

    /// <summary>Stops the server gracefully.</summary>
    public Task StopAsync(CancellationToken cancellationToken = default) => _container.StopAsync(cancellationToken);

    /// <summary>Kills the server, like <c>kill -9</c>.</summary>
    public Task KillAsync(CancellationToken cancellationToken = default) => _container.KillAsync(cancellationToken);

    /// <summary>Freezes the server. Its connections stay open but it does not respond.</summary>
    public Task PauseAsync(CancellationToken cancellationToken = default) => _container.PauseAsync(cancellationToken);

    public Task UnpauseAsync(CancellationToken cancellationToken = default) =>
        _container.UnpauseAsync(cancellationToken);

    /// <summary>Starts the server on its existing data and waits until it responds.</summary>
    public async Task StartAgainAsync(CancellationToken cancellationToken = default)
    {
        await _container.StartAsync(cancellationToken);
        try
        {
            await AwaitAsync(cancellationToken);
        }
        // why: after a kill, MariaDB may crash at startup, and its systemd unit would restart it
        catch (InvalidOperationException) when (Client == "mariadb")
        {
            await _container.StartAsync(cancellationToken);
            await AwaitAsync(cancellationToken);
        }
    }

    /// <summary>Stop and start.</summary>
    public async Task RestartAsync(CancellationToken cancellationToken = default)
    {
        await StopAsync(cancellationToken);
        await StartAgainAsync(cancellationToken);
    }

    /// <summary>The last lines that it logged.</summary>
    public Task<string> LogAsync(CancellationToken cancellationToken = default) =>
        _container.LogAsync(cancellationToken);

    public async ValueTask DisposeAsync()
    {
        await _container.DisposeAsync();
        foreach (var owned in _owned)
        {
            owned.Dispose();
        }

        GC.SuppressFinalize(this);
    }

    /// <summary>
    /// Runs the stock client with a shell command line: options, a schema, and redirections of files in <see cref="Folder"/>.
    /// </summary>
    public Task<ToolResult> ClientAsync(string line, CancellationToken cancellationToken = default) =>
        _container.RunAsync(
            ["sh", "-c", $"exec {Client} --no-defaults -uroot --socket='{Socket}' {line}"],
            cancellationToken
        );

    internal async Task AwaitAsync(CancellationToken cancellationToken)
    {
        try
        {
            await Waiting.UntilAsync(
                $"the server on {Address} answers",
                Waiting.WaitTimeout,
                AnswersAsync,
                cancellationToken
            );
        }
        catch (TimeoutException late)
        {
            throw new TimeoutException($"{late.Message}; its log ends: {await LogAsync(cancellationToken)}", late);
        }
    }

    // why: a server left by a killed test may respond on the address that this server now uses
    private async Task<bool> AnswersAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await ScalarAsync("SELECT @@socket", null, cancellationToken) == Socket
                || await HasEndedAsync(cancellationToken);
        }
        catch (MySqlException)
        {
            return await HasEndedAsync(cancellationToken);
        }
    }

    private async Task<bool> HasEndedAsync(CancellationToken cancellationToken) =>
        await _container.HasEndedAsync(cancellationToken)
            ? throw new InvalidOperationException(
                $"the server on {Address} has ended; its log ends: {await LogAsync(cancellationToken)}"
            )
            : false;

    /// <summary>A connection string for the plain driver. Pooling is off, so closing a connection really closes it.</summary>
    public string ConnectionString(string? schema = null, SqlAccount? account = null) =>
        new MySqlConnectionStringBuilder
        {
            Server = Address,
            Port = Port,
            UserID = account?.User ?? RootUser,
            Password = account?.Password ?? RootPassword,
            Database = schema ?? "",
            Pooling = false,
            AllowUserVariables = true,
            AllowZeroDateTime = true,
            DefaultCommandTimeout = 600,
        }.ConnectionString;

    private SqlAccount AccountOf(string name, string password)
    {
        var file = Path.Combine(Folder, $"password-{name}");
        if (!File.Exists(file))
        {
            File.WriteAllText(file, password + "\n");
            File.SetUnixFileMode(file, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        }

        return new SqlAccount(name, password, file);
    }

    private static MySqlCommand Command(MySqlConnection connection, string sql)
    {
        var command = connection.CreateCommand();
        command.CommandText = sql;
        return command;
    }

    private static string? Text(object value) =>
        value switch
        {
            DBNull => null,
            byte[] bytes => Convert.ToHexString(bytes),
            _ => Convert.ToString(value, CultureInfo.InvariantCulture),
        };
}

using System.Data;
using System.Text;
using Dr.Sources.Volumes.Databases;
using Npgsql;

namespace Dr.Sources.Volumes.Engines.PostgreSql;

/// <summary>A connection to one database of a confined server.</summary>
/// <remarks>Each character of its texts is one byte of the server's, because a name need not be valid in any encoding.</remarks>
internal sealed class CheckSession(NpgsqlDataSource source, NpgsqlConnection connection) : IAsyncDisposable
{
    /// <summary>The superuser that <c>recover.sh</c> creates.</summary>
    public const string Role = "dr_proof_of_restore";

    private List<KeyValuePair<string, string>> _applied = [];

    /// <summary>False if the server has refused a setting, such as a time zone that this machine lacks.</summary>
    public bool HasAllSettings { get; private set; } = true;

    public static async Task<CheckSession> OpenAsync(
        string sockets,
        string database,
        CancellationToken cancellationToken
    )
    {
        // Whatever is left out would come from Dr's own variables and files, and the server could ask for it.
        var options = new NpgsqlConnectionStringBuilder
        {
            Host = sockets,
            Database = database,
            Username = Role,
            Password = "none",
            RequireAuth = "None",
            SslMode = SslMode.Disable,
            SslNegotiation = SslNegotiation.Postgres,
            GssEncryptionMode = GssEncryptionMode.Disable,
            Options = "-c search_path=pg_catalog -c client_min_messages=error",
            Timezone = "GMT",
            ClientEncoding = "SQL_ASCII",
            Encoding = Encoding.Latin1.WebName,
            IncludeErrorDetail = true,
            Pooling = false,
            Timeout = 0,
            CommandTimeout = 0,
            CancellationTimeout = -1,
        };
        var source = new NpgsqlSlimDataSourceBuilder(options.ConnectionString)
            .ConfigureTypeLoading(loading => loading.EnableTypeLoading(false))
            .Build();
        try
        {
            return new CheckSession(source, await source.OpenConnectionAsync(cancellationToken));
        }
        catch
        {
            await source.DisposeAsync();
            throw;
        }
    }

    /// <summary>A text of the server, for people.</summary>
    public static string Readable(string text) => Encoding.UTF8.GetString(Encoding.Latin1.GetBytes(text));

    public static string Describe(PostgresException error) => $"{error.MessageText} {error.Detail}".TrimEnd();

    /// <summary>Whether the session continues after an error.</summary>
    public static bool IsOfStatement(PostgresException error) => error.InvariantSeverity == "ERROR";

    public Task<List<string[]>> QueryAsync(string sql, CancellationToken cancellationToken) =>
        QueryAsync(sql, [], cancellationToken);

    public async Task<List<string[]>> QueryAsync(string sql, string[] parameters, CancellationToken cancellationToken)
    {
        // Npgsql closes the connection after an error about damage or a missing file.
        if (connection.State != ConnectionState.Open)
        {
            await connection.OpenAsync(cancellationToken);
            await ApplyAsync(_applied, cancellationToken);
        }

        await using var command = new NpgsqlCommand(sql, connection) { AllResultTypesAreUnknown = true };
        command.Parameters.AddRange(Array.ConvertAll(parameters, value => new NpgsqlParameter { Value = value }));
        return await ConfinedServer.ReadAsync(command, cancellationToken);
    }

    /// <summary>Replaces the settings of the session.</summary>
    public async Task ApplyAsync(
        IEnumerable<KeyValuePair<string, string>> settings,
        CancellationToken cancellationToken
    )
    {
        await QueryAsync("RESET ALL", cancellationToken);
        _applied = [];
        foreach (var (name, value) in settings.Where(setting => PostgreSqlSettings.IsOfSession(setting.Key)))
        {
            try
            {
                await QueryAsync("SELECT set_config($1, $2, false)", [name, Ascii(value)], cancellationToken);
                _applied.Add(new(name, value));
            }
            catch (PostgresException error) when (IsOfStatement(error))
            {
                HasAllSettings = false;
            }
        }
    }

    /// <summary>For a value from a file, whose encoding is unknown.</summary>
    public static string Ascii(string value) => Encoding.ASCII.GetString(Encoding.ASCII.GetBytes(value));

    public async ValueTask DisposeAsync()
    {
        await connection.DisposeAsync();
        await source.DisposeAsync();
    }
}

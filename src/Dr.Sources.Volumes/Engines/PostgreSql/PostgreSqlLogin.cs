using System.Text;
using System.Text.RegularExpressions;
using Dr.Errors;
using Dr.Infrastructure.Hosts;
using Dr.Sources.Volumes.Databases;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Engines.PostgreSql;

/// <summary>A way into a PostgreSQL server as a superuser, with the <c>psql</c> of its container.</summary>
/// <param name="variables">See <see cref="ServerProcess.Variables"/>.</param>
/// <param name="version">As <c>server_version_num</c>.</param>
internal sealed partial class PostgreSqlLogin(DatabaseServer server, string variables, int version) : IServerLogin
{
    // why exec: a child that outlives its shell is adopted by the container's first process, and PostgreSQL takes its exit for a crash
    public const string Psql =
        "exec psql --no-psqlrc --no-password --quiet --no-align --tuples-only -v ON_ERROR_STOP=1";

    private static readonly string s_probe = $"""
         -c "SELECT current_setting('is_superuser'), current_setting('server_version_num'), current_setting('wal_level')" \
         -c "{PostgreSqlSettings.Query}"
        """;

    private static readonly string s_state = $"{Psql} -c {SshCommandLine.Quote(ServerState.Query)}";

    // Limits of the server or the role would end the session while restic reads the files.
    private const string Options = "-c statement_timeout=0 -c lock_timeout=0 -c search_path=pg_catalog";

    private const string AddressScript = "exec cat postmaster.pid";

    // The first page of this file, which is pg_authid, has the superuser that initdb created.
    private const string RolesFile = "1260";
    private const int PageSize = 8192;

    // The first with temporary replication slots.
    private const int Oldest = 10;

    /// <summary>Of Bitnami, Patroni, Spilo, the official image and libpq. CloudNativePG needs no password on its socket.</summary>
    private static readonly ServerCredentials.Convention[] s_conventions =
    [
        new([], ["POSTGRESQL_POSTGRES_PASSWORD", "POSTGRES_POSTGRES_PASSWORD"]),
        new(["PATRONI_SUPERUSER_USERNAME"], ["PATRONI_SUPERUSER_PASSWORD"]),
        new(["PGUSER_SUPERUSER"], ["PGPASSWORD_SUPERUSER"]),
        new(["POSTGRES_USER", "POSTGRESQL_USERNAME"], ["POSTGRES_PASSWORD", "POSTGRESQL_PASSWORD"]),
        new(["PGUSER"], ["PGPASSWORD"]),
    ];

    public DatabaseServer Server => server;

    public string Variables => variables;

    public int MajorVersion => version / 1_00_00;

    public string Version => $"{MajorVersion}";

    public DatabaseEngine Engine => server.Engine;

    public required IReadOnlyDictionary<string, string> DataSettings { get; init; }

    /// <summary>At the time of the login; null if the server has not reported it.</summary>
    public ServerState? State { get; init; }

    public string Method => $"PostgreSQL {MajorVersion} is copied in backup mode, with its WAL";

    /// <exception cref="DrException">No login works, or the server cannot be copied while it runs.</exception>
    public static async Task<PostgreSqlLogin> FindAsync(DatabaseServer server, CancellationToken cancellationToken)
    {
        var process = server.Process;
        var environment = await process.ReadEnvironmentAsync(cancellationToken);
        var accounts = await new ServerCredentials(process, environment).ReadAsync(
            s_conventions,
            ["postgres", .. await ReadFirstSuperuserAsync(server, cancellationToken)],
            cancellationToken
        );
        var addresses = await process.RunAsync(AddressScript, process.Variables(environment), cancellationToken);
        string? refusal = null;
        foreach (var (host, port) in AddressesIn(addresses.Output))
        {
            foreach (var account in accounts)
            {
                var variables = process.Variables(
                    environment,
                    ("PGHOST", host),
                    ("PGPORT", port),
                    ("PGUSER", account.User),
                    ("PGPASSWORD", account.Password),
                    ("PGPASSFILE", environment.GetValueOrDefault("PGPASSFILE")),
                    ("PGDATABASE", "postgres"),
                    ("PGOPTIONS", Options),
                    ("PGAPPNAME", "dr"),
                    ("PGCONNECT_TIMEOUT", "10")
                );
                var result = await process.RunAsync(Psql + s_probe, variables, cancellationToken);
                var lines = result.Output.Split('\n');
                if (result.Succeeded && lines[0].Split('|') is ["on", var number, var level])
                {
                    var login = new PostgreSqlLogin(server, variables, int.Parse(number, provider: null))
                    {
                        DataSettings = PostgreSqlSettings.Parse(lines),
                    };
                    return Checked(await login.RefreshAsync(cancellationToken), level);
                }

                refusal ??= result.Succeeded ? $"{account} is not a superuser" : result.Error.Split('\n')[0];
            }
        }

        throw new SourceUnavailableException(
            $"Dr cannot log in as a superuser\n{refusal ?? addresses.LastLine}",
            "allow the superuser on the local socket in pg_hba.conf, or give its container POSTGRES_USER and POSTGRES_PASSWORD; its image needs psql"
        );
    }

    /// <summary>The same login, with the present state.</summary>
    public async Task<PostgreSqlLogin> RefreshAsync(CancellationToken cancellationToken) =>
        new(server, variables, version)
        {
            DataSettings = DataSettings,
            State = ServerState.Parse((await server.Process.RunAsync(s_state, variables, cancellationToken)).Output),
        };

    public DatabaseMember? MemberAmong(IReadOnlyList<IServerLogin> group) => State?.ToMember();

    public async Task<IServerCopy?> StartAsync(SessionHost node, CancellationToken cancellationToken) =>
        await PostgreSqlCopy.StartAsync(this, node, cancellationToken);

    public async Task<IServerCopy> StartMarkAsync(SessionHost node, CancellationToken cancellationToken) =>
        new PostgreSqlMark(this, await CopyConnection.OpenAsync(this, node, cancellationToken));

    private static PostgreSqlLogin Checked(PostgreSqlLogin login, string level) =>
        login.MajorVersion < Oldest || level == "minimal" || !login.Server.Parts.ContainsKey("pg_wal")
            ? throw new SourceUnavailableException(
                $"an online backup needs PostgreSQL 10 or later with wal_level replica, and this is {login.MajorVersion} with {level}",
                "change the server, or list the volume under volumes.pause in dr.yaml"
            )
            : login;

    // Lines 4 to 6 of postmaster.pid: the port, the first socket directory, and the first listen address.
    private static IEnumerable<(string Host, string Port)> AddressesIn(string pidFile) =>
        pidFile.Split('\n') is [_, _, _, var port, var socket, var address, ..]
            ? new[] { socket, address is "*" or "0.0.0.0" or "::" ? "localhost" : address }
                .Where(host => host.Length > 0)
                .Select(host => (host, port))
            : [];

    private static async Task<IEnumerable<string>> ReadFirstSuperuserAsync(
        DatabaseServer server,
        CancellationToken cancellationToken
    )
    {
        var path = PostgreSqlServer.GlobalFile(server, RolesFile);
        var page = await server.Process.ReadFileAsync(path, PageSize, cancellationToken);
        return RoleWithOid10().Matches(Encoding.Latin1.GetString(page)).Select(match => match.Groups[1].Value);
    }

    [GeneratedRegex(@"\n\0\0\0([A-Za-z_][\w.@-]{0,62})\0{8}")]
    private static partial Regex RoleWithOid10();
}

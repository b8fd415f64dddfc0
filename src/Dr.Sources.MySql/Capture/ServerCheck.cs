using Dr.Errors;
using Dr.Findings;
using Dr.Sources.MySql.Client;
using Dr.Sources.MySql.Schemas;

namespace Dr.Sources.MySql.Capture;

/// <summary>Runs a capture's checks on a server without taking locks.</summary>
public static class ServerCheck
{
    /// <exception cref="DrException">A capture would fail, with the reason.</exception>
    public static async Task<ServerInspection> RunAsync(
        MySqlConnectionOptions connection,
        MySqlCaptureOptions options,
        Func<string, string?> variable,
        CancellationToken cancellationToken
    )
    {
        var dialer = new MySqlDialer(connection, variable);
        await using var session = await dialer.OpenAsync(cancellationToken);
        var survey = await SurveyAsync(session, connection.User, options, cancellationToken);
        var schemas = new List<SchemaInspection>();
        var findings = SurveyFindings.Of(survey, options, connection).ToList();
        foreach (var schema in options.Schemas)
        {
            var row = await InspectAsync(session, schema, cancellationToken);
            schemas.Add(new SchemaInspection(schema, row?.Number("tables") ?? 0, row?.Number("size") ?? 0));
            findings.AddRange(Uncovered(schema, row?.Number("uncovered") ?? 0));
            var characterSet = await CharacterSetAsync(session, schema, cancellationToken);
            findings.AddRange(RancherRequirements.OfSchema(schema, characterSet));
            if (await JournalTable.OwnerAsync(session, schema, cancellationToken) is { } run)
            {
                findings.Add(ModelFindings.Unfinished(schema, run));
            }
        }

        if (
            survey.Galera is { Desynced: true }
            && await new GaleraDesync(session, dialer).ExplainAsync(cancellationToken) is { } desynced
        )
        {
            findings.Add(desynced);
        }

        var strategy = LockStrategy.For(survey, options.Schemas, [.. options.Schemas.Select(Sql.Name)])[0];
        findings.AddRange(SurveyFindings.OfLock(strategy, connection.Endpoint));
        findings.AddRange(WantedRights(survey, connection.Endpoint));
        findings.AddRange(
            SurveyFindings.OfFreeSpace(survey.FreeBytes(), schemas.Sum(schema => schema.Size), connection.Endpoint)
        );
        return new ServerInspection(survey, schemas, strategy.Name, findings);
    }

    /// <exception cref="DrException">The server or the account is not suitable for a capture.</exception>
    internal static async Task<ServerSurvey> SurveyAsync(
        MySqlSession session,
        string user,
        MySqlCaptureOptions options,
        CancellationToken cancellationToken
    )
    {
        if (!session.Flavour.IsSupported)
        {
            throw new DrException(
                ErrorCode.Failed,
                $"cannot capture {session.Endpoint}: it runs {session.Flavour.VersionText}",
                "capture MySQL 5.7 or later, or MariaDB 10.2 or later"
            );
        }

        var survey = await ServerSurvey.ReadAsync(session, cancellationToken);
        PrivilegeCheck.Refuse(survey, options.Schemas, user, session.Endpoint);
        SurveyFindings.RefuseUnfit(survey, session.Endpoint);
        return survey with
        {
            IsRenamingHidden = await IsRenamingHiddenAsync(session, cancellationToken),
            Rancher = await RancherInstallation.ReadAsync(session, options.Schemas, cancellationToken),
        };
    }

    // MariaDB only: a MySQL 8 dump blocks DDL or reports that it cannot. On older servers, every table stays open until the dump ends,
    // which prevents renames.
    private static async Task<bool> IsRenamingHiddenAsync(MySqlSession session, CancellationToken cancellationToken) =>
        session.Flavour is { IsMariaDb: true, RefusesEmptied: true }
        && (await new TableNumberReader(session).ReadAsync("mysql", cancellationToken)).Count == 0;

    private static async Task<SqlRow?> InspectAsync(
        MySqlSession session,
        string schema,
        CancellationToken cancellationToken
    )
    {
        await session.ExecuteAsync($"USE {Sql.Name(schema)}", $"use the schema {schema}", cancellationToken);
        var elsewhere = Sql.Texts(TableModel.Elsewhere);
        return await session.FirstAsync(
            $"""
            SELECT COUNT(*) AS tables, SUM(t.DATA_LENGTH) AS size, SUM(COALESCE(e.TRANSACTIONS, '') <> 'YES' AND t.ENGINE NOT IN ({elsewhere})) AS uncovered
            FROM information_schema.TABLES t LEFT JOIN information_schema.ENGINES e ON e.ENGINE = t.ENGINE
            WHERE t.TABLE_SCHEMA = {Sql.Text(schema)} AND t.TABLE_TYPE IN ('BASE TABLE', 'SYSTEM VERSIONED')
            """,
            $"inspect the tables of {schema}",
            cancellationToken
        );
    }

    private static Task<string?> CharacterSetAsync(
        MySqlSession session,
        string schema,
        CancellationToken cancellationToken
    ) =>
        session.ValueAsync(
            $"SELECT DEFAULT_CHARACTER_SET_NAME FROM information_schema.SCHEMATA WHERE SCHEMA_NAME = {Sql.Text(schema)}",
            $"inspect the schema {schema}",
            cancellationToken
        );

    private static IEnumerable<Finding> Uncovered(string schema, long tables) =>
        tables == 0
            ? []
            :
            [
                new Finding(
                    Severity.Notice,
                    Codes.Mysql.NotTransactional,
                    Sql.Name(schema),
                    $"has {tables} non-transactional tables: writes to them are blocked until they are captured",
                    "convert them: ALTER TABLE … ENGINE = InnoDB"
                ),
            ];

    // A backup reports the same findings when the server denies these privileges.
    private static IEnumerable<Finding> WantedRights(ServerSurvey survey, string endpoint)
    {
        var grants = survey.Grants;
        var position = survey.Flavour.IsMariaDb ? "BINLOG MONITOR" : "REPLICATION CLIENT";
        if (survey["log_bin"] == "ON" && !grants.HasGlobal(position, "REPLICATION CLIENT", "SUPER"))
        {
            yield return Lacks(position, Codes.Mysql.NoPosition, "the position of the binary log will not be known");
        }

        if (survey.Flavour.HasInstanceLock && !grants.HasGlobal("BACKUP_ADMIN"))
        {
            const string Without =
                "DDL is not blocked and makes a backup fail; "
                + "if two tables with the same definition swap names, Dr cannot detect it";
            yield return Lacks("BACKUP_ADMIN", Codes.Mysql.NoInstanceLock, Without);
        }

        if (survey.Galera is { IsWriter: false } && !grants.HasGlobal("SUPER"))
        {
            const string Without = "the node cannot be desynced, and a slow backup may stall the cluster";
            yield return Lacks("SUPER", Codes.Mysql.NoDesync, Without);
        }

        Finding Lacks(string right, string code, string without) =>
            new(Severity.Notice, code, endpoint, $"the account lacks {right}: {without}", $"GRANT {right} ON *.*");
    }
}

/// <summary>The result of a server check.</summary>
/// <param name="Strategy">The lock strategy that a backup would use.</param>
public sealed record ServerInspection(
    ServerSurvey Survey,
    IReadOnlyList<SchemaInspection> Schemas,
    string Strategy,
    IReadOnlyList<Finding> Findings
);

/// <param name="Size">Bytes, as estimated by the server.</param>
public sealed record SchemaInspection(string Name, long Tables, long Size);

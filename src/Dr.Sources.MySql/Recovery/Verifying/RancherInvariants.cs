using Dr.Findings;
using Dr.Sources.MySql.Client;
using Dr.Sources.MySql.Format;
using Dr.Sources.MySql.Schemas;
using MySqlConnector;

namespace Dr.Sources.MySql.Recovery.Verifying;

/// <summary>Checks what must be true of a Rancher database before Rancher starts on it. Ignores other databases.</summary>
/// <remarks>The schema has no version number. At startup, Rancher applies the change sets missing from Liquibase's log and trusts the rest.</remarks>
internal sealed class RancherInvariants(MySqlSession session, SchemaModel model)
{
    private const string Looking = "inspect Rancher's tables";
    private const string HostUrl = RancherInstallation.HostUrl;
    private const string Settings = "setting";
    private static readonly string[] s_ofRancher = [Settings, "agent", "host"];

    /// <param name="captured">Liquibase's state at capture; null if it was not recorded.</param>
    public async Task<IReadOnlyList<Finding>> FindAsync(LiquibaseFacts? captured, CancellationToken cancellationToken)
    {
        var findings = new List<Finding?>();
        if (LiquibaseTables.LockOf(model) is { } locks)
        {
            var holder = await LiquibaseTables.HolderAsync(session, model.Name, locks, cancellationToken);
            findings.Add(Held(locks, captured, holder));
        }

        if (LiquibaseTables.LogOf(model) is { } log)
        {
            findings.Add(await ChangeSetsAsync(log, captured, cancellationToken));
        }

        // Many applications have a setting table; only Rancher 1.x also has agent and host.
        if (s_ofRancher.All(Has))
        {
            findings.Add(await HostUrlAsync(cancellationToken));
            findings.Add(await HistoryAsync(cancellationToken));
        }

        return [.. findings.OfType<Finding>()];
    }

    /// <summary>Sets Rancher's host registration URL. Returns false, and changes nothing, if the schema is not Rancher's.</summary>
    public static async Task<bool> MoveAsync(
        MySqlSession session,
        string schema,
        Uri url,
        CancellationToken cancellationToken
    )
    {
        const string moving = "set Rancher's host registration URL";
        var found = await session.FirstAsync(
            $"SELECT COUNT(*) AS tables FROM information_schema.TABLES WHERE TABLE_SCHEMA = {Sql.Text(schema)} AND TABLE_NAME IN ({Sql.Texts(s_ofRancher)})",
            moving,
            cancellationToken
        );
        if (found!.Number("tables") != s_ofRancher.Length)
        {
            return false;
        }

        var table = Sql.Name(schema, Settings);
        var value = Sql.Text(url.OriginalString);
        await session.ExecuteAsync($"DELETE FROM {table} WHERE name = {Sql.Text(HostUrl)}", moving, cancellationToken);
        await session.ExecuteAsync(
            $"INSERT INTO {table} (name, value) VALUES ({Sql.Text(HostUrl)}, {value})",
            moving,
            cancellationToken
        );
        return true;
    }

    private bool Has(string table) => model.Tables.Any(known => known.Name == table);

    private Finding? Held(string locks, LiquibaseFacts? captured, SqlRow? holder) =>
        holder is null && captured is not { Locked: true }
            ? null
            : new Finding(
                Severity.Warning,
                Codes.Mysql.LiquibaseLocked,
                $"{model.Name}.{locks}",
                $"the lock was held at capture by {captured?.LockedBy ?? holder?["LOCKEDBY"] ?? "an unknown client"}: Rancher was changing its schema; the run clears it",
                "start the same Rancher version that was changing the schema, and check its log"
            );

    private async Task<Finding?> ChangeSetsAsync(
        string log,
        LiquibaseFacts? captured,
        CancellationToken cancellationToken
    )
    {
        var row = await session.FirstAsync(
            $"SELECT COUNT(*) AS changes, COUNT(DISTINCT ID, AUTHOR, FILENAME) AS different FROM {Sql.Name(model.Name, log)}",
            Looking,
            cancellationToken
        );
        var changes = row!.Number("changes");
        var different = row.Number("different");
        return changes != different
                ? Schema(
                    log,
                    $"{changes} change sets are recorded, and only {different} are distinct: two Rancher servers changed the schema at the same time"
                )
            : captured?.ChangeSets is { } then && then != changes
                ? Schema(log, $"{changes} change sets are recorded, and {then} were captured")
            : null;
    }

    private async Task<Finding?> HistoryAsync(CancellationToken cancellationToken)
    {
        if (await IsFoundAsync(cancellationToken))
        {
            return null;
        }

        // A case-insensitive server may lowercase all table names, and so does a dump from that server.
        var other = LiquibaseTables.LogOf(model);
        return Schema(
            LiquibaseTables.Log,
            "Rancher will find no change sets there: it would try to create every table again, and fail on the first one",
            other is null or LiquibaseTables.Log
                ? "restore from a point or a dump that has this table with its rows"
                : $"RENAME TABLE {Sql.Name(model.Name, other)} TO {Sql.Name(model.Name, LiquibaseTables.Log)}"
        );
    }

    /// <summary>Whether the log has a row, when queried by the exact name that Rancher uses.</summary>
    private async Task<bool> IsFoundAsync(CancellationToken cancellationToken)
    {
        try
        {
            var any = $"SELECT 1 FROM {Sql.Name(model.Name, LiquibaseTables.Log)} LIMIT 1";
            return await session.FirstAsync(any, Looking, cancellationToken) is not null;
        }
        catch (DatabaseException exception) when (exception.Number == MySqlErrorCode.NoSuchTable)
        {
            return false;
        }
    }

    private Finding Schema(
        string log,
        string message,
        string hint = "do not start Rancher on this database until you know its schema version"
    ) => new(Severity.Critical, Codes.Mysql.RancherSchema, $"{model.Name}.{log}", message, hint);

    private async Task<Finding?> HostUrlAsync(CancellationToken cancellationToken)
    {
        var url = await session.ValueAsync(
            $"SELECT value FROM {Sql.Name(model.Name, Settings)} WHERE name = {Sql.Text(HostUrl)}",
            Looking,
            cancellationToken
        );
        return string.IsNullOrWhiteSpace(url)
            ? new Finding(
                Severity.Warning,
                Codes.Mysql.RancherHostUrl,
                $"{model.Name}.setting",
                $"the host registration URL ({HostUrl}) is not set: hosts cannot register, and agents cannot find Rancher",
                "set it in Rancher under Admin, Settings before hosts are added"
            )
            : null;
    }
}

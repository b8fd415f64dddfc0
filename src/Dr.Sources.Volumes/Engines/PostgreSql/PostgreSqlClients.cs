using System.Text;
using Dr.Sources.Volumes.Databases;
using Npgsql;

namespace Dr.Sources.Volumes.Engines.PostgreSql;

/// <summary>psql and pg_dump.</summary>
internal sealed class PostgreSqlClients : IEngineClient
{
    // One row for each table and each of its partitions, which pg_dump would leave out. It does not dump the tables of extensions.
    private const string Tables = """
        WITH RECURSIVE tree(root, member) AS (
          SELECT oid, oid FROM pg_class
          WHERE relkind IN ('r', 'p') AND relpersistence <> 't' AND oid >= 16384
            AND oid NOT IN (SELECT objid FROM pg_depend WHERE classid = 'pg_class'::regclass AND deptype = 'e')
          UNION
          SELECT root, inhrelid FROM tree JOIN pg_inherits ON inhparent = member)
        SELECT encode(convert_to(n.nspname, e), 'hex'), encode(convert_to(t.relname, e), 'hex'),
          encode(convert_to(member::regclass::text, e), 'hex'), m.relpersistence, member
        FROM tree JOIN pg_class t ON t.oid = root JOIN pg_namespace n ON n.oid = t.relnamespace JOIN pg_class m ON m.oid = member,
          CAST(CASE getdatabaseencoding() WHEN 'SQL_ASCII' THEN 'SQL_ASCII' ELSE 'UTF8' END AS name) AS e
        """;

    private const string TimeZone = "timezone";

    private const string KeepTimeZone = """
        INSERT INTO pg_db_role_setting
        SELECT d.oid, r.oid, ARRAY['TimeZone=' || current_setting('timezone')]
        FROM pg_database d, pg_roles r WHERE datname = current_database() AND rolname = current_user
        """;

    public IReadOnlyList<string> Tools => ["psql", "pg_dump"];

    public Task<EngineVerdict> ServeAsync(
        RestoredDatabase database,
        Func<ServedDatabase, Task> use,
        CancellationToken cancellationToken
    )
    {
        var cluster = new ClusterCheck(database);
        return cluster.OpenAsync(UseAsync, cancellationToken);

        async Task UseAsync(string sockets, List<string> names, CancellationToken stop)
        {
            var tables = new List<ServedTable>();
            foreach (var name in names)
            {
                try
                {
                    tables.AddRange(await ListAsync(cluster, sockets, name, stop));
                }
                catch (PostgresException error)
                {
                    cluster.AddUnopened(name, error);
                }
            }

            var main = tables.GroupBy(table => table.Name[0]).MaxBy(same => same.Count())?.Key ?? "template0";
            string[] shell =
            [
                .. Login(main),
                "PGCLIENTENCODING=UTF8",
                "psql",
                "--no-psqlrc",
                "--pset=pager=off",
                "--set=ON_ERROR_STOP=1",
            ];
            await use(new(new(database.Folder, $"{sockets}/.s.PGSQL.5432", database.Clock), shell, tables));
        }
    }

    private static async Task<IEnumerable<ServedTable>> ListAsync(
        ClusterCheck cluster,
        string sockets,
        string database,
        CancellationToken cancellationToken
    )
    {
        await using var session = await CheckSession.OpenAsync(sockets, database, cancellationToken);
        foreach (var rollback in await session.QueryAsync(CheckStatements.Rollbacks, cancellationToken))
        {
            await session.QueryAsync(rollback[0], cancellationToken);
        }

        await ApplyTimeZoneAsync(cluster, session, cancellationToken);

        return from row in await session.QueryAsync(Tables, cancellationToken)
            group new PostgreSqlDump.Member(row[4], Text(row[2]), IsUnlogged: row[3] == "u") by (
                Schema: Text(row[0]),
                Table: Text(row[1])
            ) into members
            select new ServedTable(
                [database, members.Key.Schema, members.Key.Table],
                dump => PostgreSqlDump.WriteAsync(dump, sockets, database, Login(database), [.. members])
            );

        static string Text(string hex) => Encoding.UTF8.GetString(Convert.FromHexString(hex));
    }

    // The sessions of the user get the zone of the server, or that of the database.
    private static async Task ApplyTimeZoneAsync(
        ClusterCheck cluster,
        CheckSession session,
        CancellationToken cancellationToken
    )
    {
        var rows = await session.QueryAsync(CheckStatements.Settings, cancellationToken);
        var zone =
            PostgreSqlSettings.Parse(rows.Where(row => row[0] == "").Select(row => row[1])).GetValueOrDefault(TimeZone)
            ?? cluster.Settings.OfServer.GetValueOrDefault(TimeZone, "GMT");
        await session.ApplyAsync([new(TimeZone, zone)], cancellationToken);
        await session.QueryAsync(KeepTimeZone, cancellationToken);
    }

    // As variables, so that the user's arguments can name others. Any socket leads to the server.
    private static string[] Login(string database) =>
        ["env", "PGHOST=/sandbox", $"PGUSER={CheckSession.Role}", $"PGDATABASE={database}"];
}

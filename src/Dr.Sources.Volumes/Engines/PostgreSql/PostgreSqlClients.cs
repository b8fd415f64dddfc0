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
          encode(convert_to(member::regclass::text, e), 'hex'), m.relpersistence
        FROM tree JOIN pg_class t ON t.oid = root JOIN pg_namespace n ON n.oid = t.relnamespace JOIN pg_class m ON m.oid = member,
          CAST(CASE getdatabaseencoding() WHEN 'SQL_ASCII' THEN 'SQL_ASCII' ELSE 'UTF8' END AS name) AS e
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
                    tables.AddRange(await ListAsync(sockets, name, stop));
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

        // The names in the arguments are UTF-8, so the dump is too. The text of SQL_ASCII cannot be converted.
        var encoding = await session.QueryAsync("SHOW server_encoding", cancellationToken) is [["SQL_ASCII"]]
            ? "SQL_ASCII"
            : "UTF8";
        return from row in await session.QueryAsync(Tables, cancellationToken)
            group row by (Schema: Text(row[0]), Table: Text(row[1])) into members
            let selection = members.Select(member => $"--table={Text(member[2])}")
            select new ServedTable(
                [database, members.Key.Schema, members.Key.Table],
                [.. Login(database), "pg_dump", "--strict-names", $"--encoding={encoding}", .. selection]
            )
            {
                Gap = members.Any(member => member[3] == "u") ? "no backup has those of an unlogged table" : null,
            };

        static string Text(string hex) => Encoding.UTF8.GetString(Convert.FromHexString(hex));
    }

    // As variables, so that the user's arguments can name others. Any socket leads to the server.
    private static string[] Login(string database) =>
        ["env", "PGHOST=/sandbox", $"PGUSER={CheckSession.Role}", $"PGDATABASE={database}"];
}

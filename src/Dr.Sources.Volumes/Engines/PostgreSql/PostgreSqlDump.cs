using System.Text;
using Dr.Sources.Volumes.Databases;
using Npgsql;

namespace Dr.Sources.Volumes.Engines.PostgreSql;

/// <summary>Writes one table of a temporary copy with pg_dump, and adds what was dropped with it. It changes that copy.</summary>
/// <param name="session">Each character of its texts is one byte of the dump.</param>
/// <param name="program">The command of pg_dump, without its tables.</param>
internal sealed class PostgreSqlDump(TableDump dump, CheckSession session, string[] program)
{
    // pg_dump prints money in the locale of the copy, and does not say so.
    private const string Header = "SET lc_monetary = 'C';\n";

    /// <param name="login">Begins the command of a client.</param>
    /// <param name="members">The table and its partitions.</param>
    public static async Task WriteAsync(
        TableDump dump,
        string sockets,
        string database,
        string[] login,
        IReadOnlyList<Member> members
    )
    {
        await using var session = await CheckSession.OpenAsync(sockets, database, dump.Cancellation);

        // The names in the arguments are UTF-8, so the dump is too. The text of SQL_ASCII cannot be converted.
        var isAscii = await session.QueryAsync("SHOW server_encoding", dump.Cancellation) is [["SQL_ASCII"]];
        var encoding = isAscii ? "SQL_ASCII" : "UTF8";
        await session.QueryAsync($"SET client_encoding = '{encoding}'", dump.Cancellation);
        string[] program = [.. login, "pg_dump", "--strict-names", $"--encoding={encoding}"];
        await new PostgreSqlDump(dump, session, program).WriteAsync(members);
    }

    private async Task WriteAsync(IReadOnlyList<Member> members)
    {
        if (members.Any(member => member.IsUnlogged))
        {
            dump.Warn("may lack rows: no backup has those of an unlogged table");
        }

        var ids = $"{{{string.Join(',', members.Select(member => member.Id))}}}";
        var detached = await DetachAsync(ids);
        var dependents = await TableDependent.ListAsync(session, ids, dump.Cancellation);
        foreach (var row in await QueryAsync(DumpStatements.DropForeignKeys, ids))
        {
            await session.QueryAsync(row[0], dump.Cancellation);
        }

        await dump.WriteAsync(Header);
        await WriteRelationsAsync(members.Select(member => member.Name), ids);
        foreach (var dependent in dependents)
        {
            await WriteAsync(dependent);
        }

        foreach (var row in detached)
        {
            await WriteIfAsync(row[1], () => WriteLineAsync(row[2]));
        }
    }

    private async Task<List<string[]>> DetachAsync(string ids)
    {
        var rows = await QueryAsync(DumpStatements.Partitions, ids);
        if (rows.Count == 0)
        {
            return rows;
        }

        foreach (var key in await QueryAsync(DumpStatements.KeysToParents, ids))
        {
            WarnOfMissing(key[0]);
        }

        try
        {
            await session.QueryAsync(string.Join(';', rows.Select(row => row[0])), dump.Cancellation);
            return rows;
        }
        catch (PostgresException error) when (CheckSession.IsOfStatement(error))
        {
            dump.Warn($"may not load without its parent: {CheckSession.Readable(error.MessageText)}");
            return [];
        }
    }

    private async Task WriteAsync(TableDependent dependent)
    {
        if (dependent.IsMissing.Length == 0)
        {
            WarnOfMissing(dependent.Description);
            return;
        }

        await WriteIfAsync(
            dependent.IsMissing,
            () =>
                dependent.View.Length == 0
                    ? WriteLineAsync(dependent.Statement)
                    : WriteRelationsAsync([CheckSession.Readable(dependent.View)], $"{{{dependent.Id}}}")
        );
    }

    private void WarnOfMissing(string description) =>
        dump.Warn($"is printed without {CheckSession.Readable(description)}, which DROP TABLE … CASCADE also removes");

    private async Task WriteRelationsAsync(IEnumerable<string> names, string ids)
    {
        await dump.RunAsync([.. program, .. names.Select(name => $"--table={name}")]);
        foreach (var row in await QueryAsync(DumpStatements.RevokeOthers, ids))
        {
            await WriteLineAsync(row[0]);
        }
    }

    // The output must also load where the object still exists, and into a new database.
    private async Task WriteIfAsync(string condition, Func<Task> writeAsync)
    {
        await WriteLineAsync($"\nSELECT {condition} AS dr_needed \\gset\n\\if :dr_needed");
        await writeAsync();
        await WriteLineAsync("\\endif");
    }

    private Task WriteLineAsync(string text) => dump.WriteAsync(Encoding.Latin1.GetBytes($"{text}\n"));

    private Task<List<string[]>> QueryAsync(string query, string ids) =>
        session.QueryAsync(query, [ids], dump.Cancellation);

    /// <param name="Name">With its schema, and quoted.</param>
    public sealed record Member(string Id, string Name, bool IsUnlogged);
}

using System.Text;
using Dr.Sources.Volumes.Databases;

namespace Dr.Sources.Volumes.Engines.PostgreSql;

/// <summary>Writes tables of one database with pg_dump, and adds what was dropped with them.</summary>
/// <param name="login">Begins the command of a client.</param>
/// <param name="encoding">Of the dump.</param>
internal sealed class PostgreSqlDump(string sockets, string database, string[] login, string encoding)
{
    // pg_dump prints money in the locale of the copy, and does not say so.
    private const string Header = "SET lc_monetary = 'C';\n";

    /// <param name="members">The table and its partitions.</param>
    public async Task WriteAsync(TableDump dump, IReadOnlyList<Member> members)
    {
        if (members.Any(member => member.IsUnlogged))
        {
            dump.Warn("may lack rows: no backup has those of an unlogged table");
        }

        await dump.WriteAsync(Header);
        await dump.RunAsync(CommandFor(members.Select(member => member.Name)));

        await using var session = await CheckSession.OpenAsync(sockets, database, dump.Cancellation);
        var ids = members.Select(member => member.Id);
        foreach (var dependent in await TableDependent.ListAsync(session, ids, encoding, dump.Cancellation))
        {
            await WriteAsync(dump, dependent);
        }
    }

    // The output must also load where the dependent still exists, and into a new database.
    private async Task WriteAsync(TableDump dump, TableDependent dependent)
    {
        if (dependent.IsMissing.Length == 0)
        {
            var description = CheckSession.Readable(dependent.Description);
            dump.Warn($"is printed without {description}, which DROP TABLE … CASCADE also removes");
            return;
        }

        await WriteBytesAsync($"\nSELECT {dependent.IsMissing} AS dr_missing \\gset\n\\if :dr_missing\n");
        await (
            dependent.View.Length == 0
                ? WriteBytesAsync(dependent.Statement)
                : dump.RunAsync(CommandFor([CheckSession.Readable(dependent.View)]))
        );
        await WriteBytesAsync("\n\\endif\n");

        Task WriteBytesAsync(string text) => dump.WriteAsync(Encoding.Latin1.GetBytes(text));
    }

    private string[] CommandFor(IEnumerable<string> names) =>
        [.. login, "pg_dump", "--strict-names", $"--encoding={encoding}", .. names.Select(name => $"--table={name}")];

    /// <param name="Name">With its schema, and quoted.</param>
    public sealed record Member(string Id, string Name, bool IsUnlogged);
}

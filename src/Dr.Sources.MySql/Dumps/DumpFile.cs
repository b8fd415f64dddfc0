using System.Text;
using System.Text.RegularExpressions;
using Dr.Errors;
using Dr.Sources.MySql.Client;
using Dr.Sources.MySql.Planning;
using Dr.Sources.MySql.Schemas;

namespace Dr.Sources.MySql.Dumps;

/// <summary>Reads a file of <c>mariadb-dump</c> or <c>mysqldump</c> once, to find what it creates and whether it is complete.</summary>
internal sealed partial class DumpFile
{
    private const int HeadSize = 4096;
    private const string Completed = "-- Dump completed";
    private static readonly string[] s_systemSchemas = ["mysql", "sys", "information_schema", "performance_schema"];
    private readonly string _name;
    private readonly Dictionary<(string Schema, string Object), int> _created = [];
    private readonly DumpBrackets _brackets = new();
    private string? _current;
    private bool _hasRows;

    private DumpFile(string name, string? schema) => (_name, _current) = (name, schema);

    /// <param name="path">The plain SQL.</param>
    /// <param name="name">The file as the user named it, for messages.</param>
    /// <exception cref="IntegrityException">It is truncated.</exception>
    /// <exception cref="DrException">It creates no table, does not name its schema, or holds only system schemas.</exception>
    public static async Task<MySqlSourceFacts> ReadAsync(string path, string name, CancellationToken cancellationToken)
    {
        try
        {
            await using var file = File.OpenRead(path);
            var head = await TextAsync(file, 0, cancellationToken);
            var tail = await TextAsync(file, Math.Max(0, file.Length - HeadSize), cancellationToken);
            if (IsStockDump().IsMatch(head) && !tail.Contains(Completed, StringComparison.Ordinal))
            {
                throw Truncated(name, $"its last line is not '{Completed}'");
            }

            file.Position = 0;
            var dump = new DumpFile(
                name,
                Database().Match(head) is { Success: true } named ? named.Groups["v"].Value : null
            );
            return await dump.ReadAsync(file, head, cancellationToken);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new DrException(
                ErrorCode.Failed,
                $"cannot read the dump {name}: {exception.Message}",
                "check the path and its permissions",
                exception
            );
        }
    }

    /// <summary>Opens the file from which a plan was made.</summary>
    /// <exception cref="IntegrityException">It has changed since.</exception>
    public static FileStream Open(string path, MySqlRestorePlan plan)
    {
        var file = File.OpenRead(path);
        var size = file.Length;
        var planned = plan.Source.PlainSize;
        if (Math.Abs(size - planned) < plan.Schemas.Count)
        {
            return file;
        }

        file.Dispose();
        throw new IntegrityException(
            $"{path} has {size} bytes now; it had {planned} when the plan was made",
            "start a new run with a file that does not change"
        );
    }

    private async Task<MySqlSourceFacts> ReadAsync(FileStream file, string head, CancellationToken cancellationToken)
    {
        var largest = 0L;
        await foreach (var (statement, line, bytes) in DumpStatements.ReadAsync(file, cancellationToken))
        {
            largest = Math.Max(largest, bytes);
            _brackets.Visit(statement, line);
            Count(statement);
        }

        if (_brackets.CutDump is { } cut)
        {
            throw Truncated(_name, $"the dump that saves SQL_MODE at line {cut} ends without restoring it");
        }

        var schemas = Schemas();
        return new MySqlSourceFacts(
            [
                .. schemas.Select(schema => new SourceSchema(
                    schema,
                    file.Length / schemas.Count,
                    _created[(schema, "TABLE")],
                    Events: _created.GetValueOrDefault((schema, "EVENT"))
                )),
            ],
            Version().Match(head) is { Success: true } version
                ? $"{ServerFlavour.Parse(version.Groups["v"].Value, "")}"
                : null,
            LargestStatement: largest
        )
        {
            MayBeTruncated = !_brackets.IsComplete,
        };
    }

    private void Count(DumpStatement statement)
    {
        _current = statement.Verb == "USE" ? statement.Schema : _current;
        _hasRows |= statement.Verb is "INSERT" or "REPLACE";
        if (statement is not { Verb: "CREATE", Object: "TABLE" or "EVENT" } || JournalTable.IsNamedBy(statement.Text))
        {
            return;
        }

        var schema =
            statement.ObjectSchema
            ?? _current
            ?? throw new DrException(
                ErrorCode.Usage,
                $"{_name} does not say which schema it belongs to",
                "dump it with `mariadb-dump --databases NAME`, or write USE `NAME`; before its first statement"
            );
        _created[(schema, statement.Object)] = _created.GetValueOrDefault((schema, statement.Object)) + 1;
    }

    /// <summary>The schemas with tables. System schemas in a dump of a whole server are left out.</summary>
    private List<string> Schemas()
    {
        var all = _created.Keys.Where(key => key.Object == "TABLE").Select(key => key.Schema).ToList();
        var wanted = all.FindAll(schema => !s_systemSchemas.Contains(schema.ToLowerInvariant()));
        if (wanted.Count > 0)
        {
            return wanted;
        }

        var why =
            all.Count > 0
                ? $"holds nothing but {string.Join(" and ", all)}, which is the server's own: restoring it would replace accounts and settings"
            : _hasRows ? "holds rows but no CREATE TABLE, as a dump made with --no-create-info does"
            : "holds no table";
        throw new DrException(
            ErrorCode.Usage,
            $"{_name} {why}",
            "dump the schemas with their definitions and rows: `mariadb-dump --databases NAME`"
        );
    }

    private static async Task<string> TextAsync(FileStream file, long at, CancellationToken cancellationToken)
    {
        file.Position = at;
        var bytes = new byte[HeadSize];
        var read = await file.ReadAtLeastAsync(bytes, HeadSize, throwOnEndOfStream: false, cancellationToken);
        return Encoding.UTF8.GetString(bytes, 0, read);
    }

    private static IntegrityException Truncated(string name, string why) =>
        new(
            $"{name} is not a complete dump: {why}",
            "make the dump again, and check that the dump tool exits with code 0"
        );

    private const RegexOptions Lines = RegexOptions.Multiline | RegexOptions.ExplicitCapture;
    private const int Timeout = 10_000;

    [GeneratedRegex(@"^-- (MariaDB|MySQL) dump ", Lines, Timeout)]
    private static partial Regex IsStockDump();

    [GeneratedRegex(@"^-- Host: .*\bDatabase: (?<v>\S.*?)\s*$", Lines, Timeout)]
    private static partial Regex Database();

    [GeneratedRegex(@"^-- Server version\s+(?<v>\S+)", Lines, Timeout)]
    private static partial Regex Version();
}

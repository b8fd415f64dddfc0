using System.Globalization;
using System.Text;

namespace Dr.Sources.Volumes.Tests.Databases;

/// <summary>A table with a random name, random types and random values, in the SQL of one engine.</summary>
internal sealed class RandomTable
{
    private const int Rows = 40;

    private static readonly string[] s_inNames =
    [
        "a",
        "B",
        "ä",
        "語",
        "_",
        "%",
        "*",
        ".",
        "'",
        "\"",
        "`",
        "\\",
        "-",
        "?",
        ";",
        "$",
    ];
    private static readonly string[] s_inTexts =
    [
        .. s_inNames,
        .. "😀|𝔘| |\t|\n|\r\n|\u001a|\u007f|\\.|\\N|NULL|--|/*|\n.quit\n|\ngo\n".Split('|'),
    ];

    private readonly Random _random;

    private RandomTable(Random random, char quote)
    {
        _random = random;
        Name = $"t{Text(s_inNames)}{random.Next(1000)}";
        Quoted = Quote(Name, quote);
    }

    public string Name { get; }

    public string Quoted { get; }

    public List<string> Columns { get; } = [];

    /// <summary>Creates and fills it. Its key is <c>id</c>, and its last row is deleted.</summary>
    public string Sql { get; private set; } = "";

    public static RandomTable OfPostgreSql(Random random)
    {
        var table = new RandomTable(random, '"');
        string Text() => $"convert_from('\\x{table.Utf8(s_inTexts)}', 'UTF8')";
        return table.Fill(
            '"',
            "serial PRIMARY KEY",
            "",
            ("text", Text),
            ("text[]", () => $"ARRAY[{Text()}, NULL]"),
            ("jsonb", () => $"jsonb_build_object('a', {Text()})"),
            ("bytea", () => $"'\\x{table.Bytes()}'"),
            ("int8", () => $"{random.NextInt64(long.MinValue + 1, long.MaxValue)}"),
            (
                "float8",
                () => $"'{table.Pick("NaN", "-Infinity", "-0", table.Double(), table.Double(), table.Double())}'"
            ),
            ("float4", () => $"'{table.Single()}'"),
            ("numeric", () => $"{random.NextInt64()}.{random.NextInt64()}0"),
            ("money", () => $"{random.Next()}"),
            ("timestamptz", () => $"to_timestamp({random.NextInt64(-90_000_000_000, 90_000_000_000)}.{random.Next()})"),
            ("interval", () => $"'{random.Next(-9, 9)} months {random.Next(-9, 9)} days -{random.Next()} microseconds'")
        );
    }

    public static RandomTable OfMariaDb(Random random)
    {
        var table = new RandomTable(random, '`');
        string Text() => $"X'{table.Utf8([.. s_inTexts, "\0"])}'";
        return table.Fill(
            '`',
            "int AUTO_INCREMENT PRIMARY KEY",
            "CHARSET utf8mb4 COLLATE utf8mb4_bin",
            ("text", Text),
            ("varchar(99) DEFAULT 'it''s 😀'", () => table.Pick(Text(), "DEFAULT")),
            ("enum('?', '😀', 'a''b', '😁') DEFAULT '😁'", () => table.Pick("1", "2", "3", "DEFAULT")),
            ("set('x', '😀', '\\\\𝔘')", () => $"{random.Next(8)}"),
            ("varchar(20) CHARSET latin1", () => $"X'{table.Bytes()}'"),
            ("varbinary(20) DEFAULT X'FF00'", () => $"X'{table.Bytes()}'"),
            ("bit(9)", () => $"{random.Next(512)}"),
            ("bigint unsigned", () => $"{(ulong)random.NextInt64() * 2}"),
            ("double", table.Double),
            ("float", table.Single),
            ("decimal(40, 20)", () => $"{random.NextInt64()}.{random.NextInt64()}"),
            ("timestamp(6) NULL", () => $"FROM_UNIXTIME({random.Next(1, 2_000_000_000)}.{random.Next(999_999)})"),
            ("date", () => table.Pick("'0000-00-00'", "'2024-02-29'"))
        );
    }

    public static RandomTable OfSqlite(Random random)
    {
        var table = new RandomTable(random, '"');
        string Any() =>
            table.Pick(
                $"CAST(X'{table.Utf8([.. s_inTexts, "\0"])}' AS TEXT)",
                $"CAST(X'{table.Bytes()}' AS TEXT)",
                $"X'{table.Bytes()}'",
                $"{random.NextInt64(long.MinValue + 1, long.MaxValue)}",
                table.Pick("9e999", "-9e999", "0.1", "1.0"),
                table.Double()
            );
        var (key, options) = table.Pick(
            ("INTEGER PRIMARY KEY AUTOINCREMENT", ""),
            ("INT PRIMARY KEY", "WITHOUT ROWID"),
            ("INT UNIQUE", "")
        );
        return table.Fill('"', key, options, ("TEXT", Any), ("BLOB", Any), ("REAL", Any), ("NUMERIC", Any), ("", Any));
    }

    private static string Quote(string name, char mark) =>
        $"{mark}{name.Replace($"{mark}", $"{mark}{mark}", StringComparison.Ordinal)}{mark}";

    private RandomTable Fill(char quote, string key, string options, params (string Type, Func<string> Value)[] types)
    {
        var chosen = types.Where(_ => _random.Next(4) > 0).Append(types[0]).ToArray();
        _random.Shuffle(chosen);
        Columns.AddRange(chosen.Select((_, index) => Quote($"c{Text(s_inNames)}{index}", quote)));
        var definitions = Columns.Zip(chosen, (name, column) => $"{name} {column.Type}");
        var rows =
            from id in Enumerable.Range(1, Rows)
            let values = chosen.Select(column => _random.Next(10) == 0 ? "NULL" : column.Value())
            select $"INSERT INTO {Quoted} VALUES ({3 * id}, {string.Join(", ", values)});";
        Sql = $"""
            CREATE TABLE {Quoted} (id {key}, {string.Join(", ", definitions)}) {options};
            {string.Join('\n', rows)}
            DELETE FROM {Quoted} WHERE id IN (6, {3 * Rows});

            """;
        return this;
    }

    private T Pick<T>(params T[] values) => values[_random.Next(values.Length)];

    private string Text(string[] parts) => string.Concat(_random.GetItems(parts, _random.Next(6)));

    private string Utf8(string[] parts) => Convert.ToHexString(Encoding.UTF8.GetBytes(Text(parts)));

    private string Bytes() =>
        string.Concat(Enumerable.Range(0, _random.Next(9)).Select(_ => $"{_random.Next(256):X2}"));

    private string Double() =>
        ((_random.NextDouble() - 0.5) * Math.Pow(10, _random.Next(-300, 300))).ToString(
            "E16",
            CultureInfo.InvariantCulture
        );

    private string Single() =>
        ((_random.NextSingle() - 0.5f) * MathF.Pow(10, _random.Next(-30, 30))).ToString(
            "E8",
            CultureInfo.InvariantCulture
        );
}

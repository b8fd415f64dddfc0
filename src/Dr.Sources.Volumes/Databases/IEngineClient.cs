using System.Text.RegularExpressions;
using Dr.Infrastructure.Confinement;

namespace Dr.Sources.Volumes.Databases;

/// <summary>The part of a <see cref="DatabaseEngine"/> that lets the user read a restored database with its own clients.</summary>
internal interface IEngineClient
{
    /// <summary>The programs that its commands name.</summary>
    IReadOnlyList<string> Tools { get; }

    /// <summary>Recovers the database, and serves it until it has been used.</summary>
    /// <param name="use">Not called if the database does not start. It does not throw.</param>
    Task<EngineVerdict> ServeAsync(
        RestoredDatabase database,
        Func<ServedDatabase, Task> use,
        CancellationToken cancellationToken
    );
}

/// <param name="Shell">The command of the interactive client.</param>
/// <param name="Tables">Those of its users.</param>
internal sealed record ServedDatabase(
    ConfinedClient Client,
    IReadOnlyList<string> Shell,
    IReadOnlyList<ServedTable> Tables
);

/// <param name="Name">Its parts, such as the database, the schema and the table.</param>
/// <param name="WriteAsync">Prints it as SQL.</param>
internal sealed record ServedTable(string[] Name, Func<TableDump, Task> WriteAsync)
{
    /// <summary>Whether a text is its name, with or without the parts that qualify it. Each part may be quoted.</summary>
    public bool Matches(string text)
    {
        var forms = Enumerable.Range(0, Name.Length).Select(start => Name[start..]).Append([Name[0], Name[^1]]);
        var patterns = forms.Select(parts => string.Join(@"\.", parts.Select(PatternOf)));
        return Regex.IsMatch(
            text,
            $@"^({string.Join('|', patterns)})\z",
            RegexOptions.None,
            Regex.InfiniteMatchTimeout
        );
    }

    public override string ToString() =>
        string.Join('.', Name.Select(part => part.Contains('.') ? Quote(part, "\"") : part));

    private static string PatternOf(string part) =>
        $"({string.Join('|', new[] { part, Quote(part, "\""), Quote(part, "`") }.Select(Regex.Escape))})";

    private static string Quote(string part, string mark) =>
        mark + part.Replace(mark, mark + mark, StringComparison.Ordinal) + mark;
}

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
/// <param name="Dump">The commands that print it as SQL, one after another.</param>
internal sealed record ServedTable(string[] Name, params IReadOnlyList<string>[] Dump)
{
    /// <summary>Why the dump may lack rows; null if it has all.</summary>
    public string? Gap { get; init; }

    /// <summary>Whether a text is its name, with or without the parts that qualify it.</summary>
    public bool Matches(string text) =>
        text == $"{Name[0]}.{Name[^1]}"
        || Enumerable.Range(0, Name.Length).Any(start => text == string.Join('.', Name[start..]));

    public override string ToString() => string.Join('.', Name);
}

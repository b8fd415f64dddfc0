namespace Dr.Sources.MySql.Binlog;

/// <summary>DDL as it is sent to the target.</summary>
/// <param name="Use">Selects its default schema.</param>
/// <param name="Settings">Sets up its session.</param>
/// <param name="Reset">Sets up the session for rows again.</param>
internal sealed record ReplayedDefinition(
    LoggedStatement Logged,
    string Use,
    string Settings,
    string Text,
    string Reset
)
{
    // DDL commits anyway, and MySQL refuses some of the settings inside a transaction.
    public IReadOnlyList<string> Statements => Logged.IsUncommitted ? [] : ["COMMIT", Use, Settings, Text, Reset];
}

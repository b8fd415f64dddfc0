using Dr.Sources.MySql.Client;
using Dr.Sources.MySql.Schemas;

namespace Dr.Sources.MySql.Recovery.Tables;

internal static class SessionDefinitions
{
    /// <summary>Runs DDL statements with the settings of the point's scripts.</summary>
    public static async Task DefineAsync(
        this MySqlSession session,
        IEnumerable<string> statements,
        string attempted,
        CancellationToken cancellationToken
    )
    {
        foreach (var statement in statements.Prepend(SessionHeader.Settings("utf8mb4").TrimEnd()))
        {
            await session.ExecuteAsync(statement, attempted, cancellationToken);
        }
    }
}

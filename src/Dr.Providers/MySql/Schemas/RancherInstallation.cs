using Dr.Providers.MySql.Client;

namespace Dr.Providers.MySql.Schemas;

/// <summary>
/// By what a database of Rancher 1.6 is known: the id that Rancher gave itself at its first start. It lies among the rows, so it outlives a
/// failover and a restore; the ids of a server, of its binary log and of a Galera cluster do not.
/// </summary>
internal static class RancherInstallation
{
    /// <summary>Of the first schema that has one; null where none does.</summary>
    /// <exception cref="DatabaseException">The connection is gone.</exception>
    public static async Task<string?> ReadAsync(
        MySqlSession session,
        IReadOnlyList<string> schemas,
        CancellationToken cancellationToken
    )
    {
        foreach (var schema in schemas)
        {
            // why: it stands in the open manifest, where no other text of somebody's table may come
            if (Guid.TryParse(await FindAsync(session, schema, cancellationToken), out var id))
            {
                return id.ToString();
            }
        }

        return null;
    }

    private static async Task<string?> FindAsync(
        MySqlSession session,
        string schema,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return await session.ValueAsync(
                $"SELECT value FROM {Sql.Name(schema, "setting")} WHERE name = {Sql.Text("install.uuid")}",
                $"read which installation of Rancher {schema} is of",
                cancellationToken
            );
        }
        catch (DatabaseException exception) when (!exception.IsLost)
        {
            // why: other schemas have no such table, or one of another kind. What is wrong with Rancher's own the dump tells
            return null;
        }
    }
}

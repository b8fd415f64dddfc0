using Dr.Modules.Sandboxes;
using Dr.Sources.MySql.Client;

namespace Dr.Sources.MySql.Recovery;

/// <summary>Local database server binaries that can be started alongside any running server.</summary>
/// <param name="Server"><c>mariadbd</c> or <c>mysqld</c>.</param>
/// <param name="Installer">The program that initializes a data directory; null if the server does that itself.</param>
internal sealed record DatabasePrograms(string Server, string? Installer)
{
    public const string Hint =
        "install one on this machine (`apt-get install mariadb-server-core mariadb-client-core`; it need not run), or name its folder under clusters[].proof.binaries.mysql in dr.yaml";

    /// <summary>Null if none is installed.</summary>
    public static DatabasePrograms? Find(ProofOptions options, ServerPrograms programs)
    {
        string? Program(string name) => programs.Find(options.FolderOf(MySqlPrograms.Key), name);
        return (Program("mariadbd"), Program("mariadb-install-db")) is ({ } server, { } installer)
                ? new DatabasePrograms(server, installer)
            : Program("mysqld") is { } mysql && Program("mariadb-install-db") is null
                ? new DatabasePrograms(mysql, null)
            : null;
    }
}

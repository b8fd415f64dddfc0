using Dr.Errors;
using Dr.Sources.Volumes.Databases;

namespace Dr.Sources.Volumes.Engines.PostgreSql;

/// <summary>Finds the directories of a running PostgreSQL server, and the servers that it replicates with.</summary>
internal sealed class PostgreSqlServer : IServerEngine
{
    // A directory may be a link or a mount point, and lead to another claim. Prints the name and the real path of each.
    private const string PartsScript = """
        for part in base global pg_xact pg_multixact pg_wal base/* pg_tblspc/*; do
          [ ! -d "$part" ] || { printf '%s ' "$part"; (cd -P "$part" && pwd -P) || exit 1; }
        done
        """;

    // The first field of pg_control, which a primary and its replicas share.
    private const int SystemIdentifierSize = 8;

    public IReadOnlyList<string> Programs => ["postgres", "postmaster"];

    // Links lead there: to the locales in Spilo, and to the dictionaries in Debian.
    public IReadOnlyList<string> OtherImagePaths => ["run/locale-archive", "var/cache/postgresql"];

    /// <summary>The path of a file in <c>global</c>, as the server sees it and without links.</summary>
    public static string GlobalFile(DatabaseServer server, string name) =>
        Path.Join(server.Parts.GetValueOrDefault("global")?.Seen ?? $"{server.Data.Seen}/global", name);

    public async Task<DatabaseServer> DescribeAsync(
        DatabaseServer server,
        Func<string, VolumePlace?> placeOf,
        CancellationToken cancellationToken
    )
    {
        var result = await server.Process.RunAsync(PartsScript, "", cancellationToken);
        var parts = server.Parts.ToDictionary();
        string? outside = null;
        foreach (var line in result.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries))
        {
            var words = line.Split(' ', 2);
            if (placeOf(words[^1]) is { } place)
            {
                parts.TryAdd(words[0], place);
            }
            else
            {
                outside ??= words[0];
            }
        }

        var described = server with { Parts = parts };
        return described with
        {
            Family = await FamilyOfAsync(described, cancellationToken),
            HasDataElsewhere = outside is not null,
            Problem = result.Succeeded ? ProblemOf(outside) : NoShell(result.LastLine),
        };
    }

    public async Task<IServerLogin> LogInAsync(DatabaseServer server, CancellationToken cancellationToken) =>
        await PostgreSqlLogin.FindAsync(server, cancellationToken);

    private static async Task<string?> FamilyOfAsync(DatabaseServer server, CancellationToken cancellationToken)
    {
        var control = GlobalFile(server, PostgreSqlEngine.Control);
        var identifier = await server.Process.ReadFileAsync(control, SystemIdentifierSize, cancellationToken);
        return identifier.Length == 0 ? null : $"{server.Data.Volume.Namespace} {Convert.ToHexString(identifier)}";
    }

    private static SourceUnavailableException NoShell(string why) =>
        new(
            $"Dr cannot run a shell in its container\n{why}",
            "check that Dr logs in as root or with sudo, and that the image has sh; or list the volume under volumes.pause in dr.yaml"
        );

    /// <param name="outside">A directory that is on no volume; null if there is none.</param>
    private static SourceUnavailableException? ProblemOf(string? outside) =>
        outside is null
            ? null
            : new(
                $"its directory {outside} is not on a volume that is backed up",
                "put that directory on a claim, and do not exclude that claim in dr.yaml"
            );
}

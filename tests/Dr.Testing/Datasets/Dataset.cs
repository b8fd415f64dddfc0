using Dr.Testing.Servers;

namespace Dr.Testing.Datasets;

/// <summary>SQL files that fill a schema, loaded by the server's own stock client.</summary>
public sealed class Dataset
{
    private const string Newer = "edge-cases-newer.sql";
    private readonly IReadOnlyList<string> _files;

    private Dataset(params IReadOnlyList<string> files) => _files = files;

    /// <summary>
    /// Edge values of every type, and every kind of key, reference, view, routine, trigger and event that both flavours support.
    /// </summary>
    public static Dataset EdgeCases { get; } =
        new("edge-cases.sql", "edge-cases-keys.sql", Newer, "edge-cases-code.sql");

    /// <summary>Tables only: no views, routines, triggers or events.</summary>
    public static Dataset EdgeCaseTables { get; } = new("edge-cases.sql", "edge-cases-keys.sql", Newer);

    /// <summary>Adds flavour-specific features: sequences, INET6 and packages, or native JSON, SRIDs and functional indexes.</summary>
    public static Dataset EdgeCasesOf(SqlServer server) =>
        new([.. EdgeCases._files, server is MySqlServer ? "edge-cases-mysql.sql" : "edge-cases-mariadb.sql"]);

    /// <summary>Server options for <see cref="EdgeCases"/>, which has rows of 16 MiB and statements more than twice that size.</summary>
    public static SqlServerOptions Roomy { get; } =
        new() { Variables = new Dictionary<string, string> { ["max_allowed_packet"] = "64M" } };

    /// <summary>The schema of Rancher 1.6, with no rows except those of Liquibase and the settings.</summary>
    public static Dataset Cattle { get; } = new("cattle.sql");

    /// <summary>The same schema with about 12,000 rows in total.</summary>
    public static Dataset FilledCattle { get; } = new("cattle.sql", "cattle-rows.sql");

    /// <summary>Loads the dataset into an empty schema.</summary>
    public async Task LoadAsync(SqlServer server, string schema, CancellationToken cancellationToken)
    {
        foreach (var name in _files.Where(name => name != Newer || !IsOld(server)))
        {
            var file = Path.Combine(server.Folder, $"dataset-{name}");
            await using (var content = Open(name))
            await using (var copy = File.Create(file))
            {
                await content.CopyToAsync(copy, cancellationToken);
            }

            await server.LoadAsync(file, schema, cancellationToken);
        }
    }

    private static bool IsOld(SqlServer server) => server is MySqlServer mySql && mySql.Version == MySqlVersion.V57;

    private static Stream Open(string name) =>
        typeof(Dataset).Assembly.GetManifestResourceStream(name)
        ?? throw new FileNotFoundException($"no dataset is called {name}");
}

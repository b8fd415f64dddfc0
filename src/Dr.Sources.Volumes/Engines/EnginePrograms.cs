using System.Text.RegularExpressions;
using Dr.Infrastructure.Hosts;
using Dr.Modules.Sandboxes;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Engines;

/// <summary>Finds the programs on this machine that can check a database.</summary>
internal sealed partial class EnginePrograms(ProofOptions options, ServerPrograms programs, TimeProvider clock)
{
    // The first with pg_amcheck.
    private const int OldestPostgreSql = 14;

    private const string OrList =
        "it need not run. If it is in a folder of its own, list that under clusters[].proof.databaseServers in dr.yaml";

    private readonly Dictionary<string, string> _banners = [];

    /// <summary>One for each server that these databases need. Of several entries for a name, the first counts.</summary>
    public async Task<List<RequiredServer>> FindAllAsync(
        IEnumerable<(string Name, string Engine, string? Version)> databases,
        CancellationToken cancellationToken
    )
    {
        var servers = new List<RequiredServer>();
        foreach (
            var same in databases
                .DistinctBy(database => database.Name)
                .GroupBy(database => (database.Engine, Series: SeriesOf(database.Engine, database.Version)))
        )
        {
            if (await FindAsync(same.Key.Engine, same.Key.Series, cancellationToken) is { } server)
            {
                servers.Add(
                    server with
                    {
                        Purpose =
                            $"the proof of {same.First().Name}{(same.Count() > 1 ? $" and {same.Count() - 1} more" : "")}",
                    }
                );
            }
        }

        return servers;
    }

    /// <returns>Null for a database that no program can check.</returns>
    public async Task<RequiredServer?> FindAsync(string engine, string? version, CancellationToken cancellationToken)
    {
        var series = SeriesOf(engine, version);
        return (engine, series) switch
        {
            (SnapshotDatabase.Sqlite, _) => new("sqlite3", "install the package sqlite3")
            {
                Path = Find("sqlite3").FirstOrDefault(),
            },
            (_, null) => null,
            (SnapshotDatabase.PostgreSql, _) when int.TryParse(series, out var major) && major >= OldestPostgreSql =>
                new(
                    $"PostgreSQL {series}",
                    $"install the package postgresql-{series} (RPM: postgresql{series}-server and -contrib) from the distribution or from postgresql.org; {OrList}"
                )
                {
                    Path = await FindServerAsync(
                        Find(
                                "postgres",
                                $"/usr/lib/postgresql/{series}/bin",
                                $"/usr/pgsql-{series}/bin",
                                $"/usr/lib/postgresql{series}/bin"
                            )
                            .Where(server => programs.Find(Path.GetDirectoryName(server), "pg_amcheck") is not null)
                    ),
                },
            (SnapshotDatabase.MariaDb or SnapshotDatabase.MySql, _)
                when Find(engine == SnapshotDatabase.MySql ? "mysql" : "mariadb").FirstOrDefault() is var client => new(
                $"{engine} {series}",
                $"install its server and its client from the distribution or from {engine.ToLowerInvariant()}.com; {OrList}"
            )
            {
                Path = client is null
                    ? null
                    : await FindServerAsync(Find(engine == SnapshotDatabase.MySql ? "mysqld" : "mariadbd")),
                Client = client,
            },
            _ => null,
        };

        async Task<string?> FindServerAsync(IEnumerable<string> candidates)
        {
            foreach (var server in candidates)
            {
                var banner = await AskAsync(server, cancellationToken);
                if (
                    SeriesOf(engine, Banner().Match(banner).Value) == series
                    && banner.Contains("MariaDB", StringComparison.Ordinal) == (engine == SnapshotDatabase.MariaDb)
                )
                {
                    return server;
                }
            }

            return null;
        }
    }

    // The versions of one series open each other's files.
    private static string? SeriesOf(string engine, string? version) =>
        string.IsNullOrEmpty(version)
            ? null
            : string.Join('.', version.Split('.').Take(engine == SnapshotDatabase.PostgreSql ? 1 : 2));

    // A link in the PATH may lead to another folder, which has the rest of the program.
    private IEnumerable<string> Find(string name, params IEnumerable<string> usual) =>
        from folder in options
            .DatabaseServers.Concat(options.Binaries.Values)
            .Concat(usual)
            .Concat(programs.Folders)
            .Append("/usr/libexec")
        let path = programs.Find(folder, name)
        where path is not null
        select Path.GetFullPath(File.ResolveLinkTarget(path, returnFinalTarget: true)?.FullName ?? path);

    private async Task<string> AskAsync(string server, CancellationToken cancellationToken)
    {
        try
        {
            return _banners[server] =
                _banners.GetValueOrDefault(server)
                ?? (
                    await new LocalHost("this machine", clock).RunAsync(
                        new HostCommand([server, "--version"]),
                        cancellationToken
                    )
                ).Output;
        }
        catch (HostException)
        {
            return "";
        }
    }

    [GeneratedRegex(@"(?<= Ver |\(PostgreSQL\) )[0-9.]+")]
    private static partial Regex Banner();
}

/// <summary>The server that a database needs for its check.</summary>
/// <param name="Name">With its version.</param>
/// <param name="Hint">Where to get it.</param>
public sealed record RequiredServer(string Name, string Hint)
{
    /// <summary>Null if it is not on this machine.</summary>
    public string? Path { get; init; }

    /// <summary>Names the databases that need it.</summary>
    public string Purpose { get; init; } = "";

    /// <summary>Null if the server's folder has all that is needed.</summary>
    internal string? Client { get; init; }

    internal IReadOnlyList<string> Folders =>
        [.. new[] { Path, Client }.Select(System.IO.Path.GetDirectoryName).OfType<string>().Distinct()];
}

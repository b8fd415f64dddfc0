using System.Text.RegularExpressions;
using Dr.Sources.Volumes.Databases;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Engines.PostgreSql;

/// <summary>What a <see cref="ClusterCheck"/> needs, and which of its problems are not damage.</summary>
internal sealed partial class PostgreSqlCheck : IEngineCheck
{
    // The first with pg_checksums.
    private const int Oldest = 12;

    private static readonly string[] s_notData = ["log", "pg_log", "pg_stat_tmp"];

    public static ProblemPatterns Problems { get; } = new(Collations(), Extensions(), Settings());

    public IReadOnlyList<string> Tools => ["postgres", "pg_controldata", "pg_checksums"];

    public string? SeriesOf(string? version) => string.IsNullOrEmpty(version) ? null : version.Split('.')[0];

    public async Task<RequiredServer?> FindProgramsAsync(
        string? series,
        EnginePrograms installed,
        CancellationToken cancellationToken
    )
    {
        if (!int.TryParse(series, out var major) || major < Oldest)
        {
            return null;
        }

        string[] usual =
        [
            $"/usr/lib/postgresql/{series}/bin",
            $"/usr/pgsql-{series}/bin",
            $"/usr/lib/postgresql{series}/bin",
        ];
        var candidates = installed
            .Find("postgres", usual)
            .Where(server => Tools.All(tool => installed.IsBeside(server, tool)));
        var hint =
            $"install the package postgresql-{series} (RPM: postgresql{series}-server and -contrib) from the distribution or from postgresql.org; {EnginePrograms.OrList}";
        var server = await installed.FindVersionAsync(
            candidates,
            banner => SeriesOf(BannerVersion().Match(banner).Value) == series,
            cancellationToken
        );
        return new RequiredServer($"PostgreSQL {series}", hint) { Programs = CheckPrograms.Installed(server) };
    }

    public IReadOnlyList<DatabasePart> PartsOf(SnapshotDatabase database) => database.Parts ?? [];

    // If pg_wal was only a mount point, it has none of its own directories.
    public IEnumerable<string> FindElsewhere(string data, IEnumerable<string> links)
    {
        var lacksWal =
            File.Exists($"{data}/{PostgreSqlEngine.VersionFile}") && !Directory.Exists($"{data}/pg_wal/archive_status");
        return links.Except(s_notData).Concat(lacksWal ? ["pg_wal"] : []);
    }

    public Task<EngineVerdict> RunAsync(RestoredDatabase database, CancellationToken cancellationToken) =>
        new ClusterCheck(database).RunAsync(cancellationToken);

    [GeneratedRegex(@"(?<=\(PostgreSQL\) )[0-9.]+")]
    private static partial Regex BannerVersion();

    [GeneratedRegex("locale is incompatible|could not (create|load|open collator for) locale|ICU is not supported")]
    private static partial Regex Collations();

    [GeneratedRegex(
        "could not (access file|load library|find function|open extension control)|extension \"(amcheck|pageinspect)\"|resource manager with ID|not supported by this build"
            + "|(function .*|(type|relation|operator|text search [a-z]+) [^ ]+) does not exist"
            + "|shared_preload_libraries|must be preloaded|could not open (dictionary|affix|stop-word|synonym|thesaurus|unaccent) file"
    )]
    private static partial Regex Extensions();

    [GeneratedRegex(
        "files are incompatible with server|directory \"/[^\"]*\" does not exist"
            + "|unrecognized configuration parameter|time zone \"[^\"]*\" not recognized|invalid value for parameter|could not open directory \"/"
    )]
    private static partial Regex Settings();
}

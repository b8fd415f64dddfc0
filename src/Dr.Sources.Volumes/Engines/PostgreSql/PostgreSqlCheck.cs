using System.Text.RegularExpressions;
using Dr.Infrastructure.Hosts;
using Dr.Proofs;
using Dr.Sources.Volumes.Databases;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Engines.PostgreSql;

/// <summary>Recovers the PostgreSQL cluster in <c>data</c>, verifies its checksums, and runs <c>pg_amcheck</c> on all its databases.</summary>
internal sealed partial class PostgreSqlCheck : IEngineCheck
{
    // The first with pg_amcheck.
    private const int Oldest = 14;

    private const string Checksums = """
        ! pg_controldata data | grep -q '^Data page checksum version: *[1-9]' || pg_checksums --check data
        """;

    private const string Serve = "exec postgres -c config_file=dr.conf";

    // Prepared transactions would keep their locks for ever. An index's function may rely on the search path, which pg_amcheck empties.
    private const string Prepare = """
        SET client_min_messages = error;
        SELECT format('ROLLBACK PREPARED %L', gid) FROM pg_prepared_xacts WHERE database = current_database() \gexec
        UPDATE pg_event_trigger SET evtenabled = 'D';
        UPDATE pg_proc SET proconfig = ARRAY[format('search_path=%s, public', pronamespace::regnamespace)]
          WHERE oid >= 16384 AND provolatile = 'i' AND proconfig IS NULL AND prolang NOT IN (SELECT oid FROM pg_language WHERE lanname IN ('c', 'internal'));
        DROP EXTENSION IF EXISTS amcheck CASCADE; CREATE EXTENSION amcheck SCHEMA pg_catalog;

        """;

    // pg_amcheck finds rows without an index entry, but not the reverse, as after a truncated file. So each table is also counted through an index.
    private const string Count = """
        SELECT 'differs the file of ' || oid::regclass || ' is missing or empty' FROM pg_class
          WHERE (relkind = 'S' OR relkind = 'i' AND relam < 16384 AND oid IN (SELECT indexrelid FROM pg_index WHERE indisvalid))
            AND relpersistence = 'p' AND pg_relation_size(oid) = 0;
        SELECT 'SET enable_seqscan = on; SET enable_indexonlyscan = off; SET enable_indexscan = off; SET enable_bitmapscan = off',
          format('SELECT set_config(''dr.rows'', count(*)::text, false) FROM ONLY %s', oid::regclass),
          'SET enable_seqscan = off; SET enable_indexonlyscan = on; SET enable_indexscan = on',
          format('SELECT %L FROM ONLY %s HAVING count(*) <> current_setting(''dr.rows'')::bigint', 'differs an index of ' || oid::regclass || ' has other rows than the table', oid::regclass)
          FROM pg_class WHERE relkind = 'r' AND relpersistence = 'p' AND relhasindex AND oid >= 16384 \gexec

        """;

    private static readonly string s_recover = EmbeddedScript.Read(typeof(PostgreSqlCheck), "recover.sh");
    private static readonly string s_check = EmbeddedScript.Read(typeof(PostgreSqlCheck), "check-databases.sh");
    private static readonly ProblemPatterns s_problems = new(Collations(), Extensions(), Settings());
    private static readonly string[] s_notData = ["log", "pg_log", "pg_stat_tmp"];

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
        var candidates = installed.Find("postgres", usual).Where(server => installed.IsBeside(server, "pg_amcheck"));
        var hint =
            $"install the package postgresql-{series} (RPM: postgresql{series}-server and -contrib) from the distribution or from postgresql.org; {EnginePrograms.OrList}";
        return new RequiredServer($"PostgreSQL {series}", hint)
        {
            Path = await installed.FindVersionAsync(
                candidates,
                banner => SeriesOf(BannerVersion().Match(banner).Value) == series,
                cancellationToken
            ),
        };
    }

    public IReadOnlyList<DatabasePart> PartsOf(SnapshotDatabase database) => database.Parts ?? [];

    // If pg_wal was only a mount point, it has none of its own directories.
    public IEnumerable<string> FindElsewhere(string data, IEnumerable<string> links)
    {
        var lacksWal =
            File.Exists($"{data}/{PostgreSqlEngine.VersionFile}") && !Directory.Exists($"{data}/pg_wal/archive_status");
        return links.Except(s_notData).Concat(lacksWal ? ["pg_wal"] : []);
    }

    public async Task<EngineVerdict> RunAsync(RestoredDatabase database, CancellationToken cancellationToken)
    {
        var folder = database.Folder;
        var version = database.Database.Version!;
        var recovery = await folder.RunAsync(s_recover, [version], cancellationToken);
        if (!recovery.Succeeded)
        {
            return s_problems.Evaluate("its recovery failed", recovery);
        }

        var checksums = await folder.RunAsync(Checksums, [], cancellationToken);
        if (!checksums.Succeeded)
        {
            return s_problems.Evaluate("pg_checksums found damaged pages", checksums);
        }

        var (server, client) = await ConfinedServer.RunAsync(
            stop => folder.RunAsync(Serve, [], stop),
            stop => folder.RunClientAsync(s_check, [version, Prepare, Count], stop),
            database.Clock,
            cancellationToken
        );
        return server is not null
            ? s_problems.Evaluate("its server ended during the check", server)
            : Evaluate(client!);
    }

    private static EngineVerdict Evaluate(HostResult result)
    {
        if (!result.Succeeded)
        {
            return s_problems.Evaluate("one of its databases cannot be opened", result);
        }

        const string Damaged = "pg_amcheck found damage";
        var facts = result
            .Output.Split('\n')
            .Select(line => line.Split(' ', 2))
            .ToLookup(words => words[0], words => words[^1]);
        var problems = Problem()
            .Matches(result.Output)
            .Select(problem =>
            {
                var text = string.Join(' ', problem.Value.Split('\n', StringSplitOptions.TrimEntries)).Trim();
                return
                    facts["doubt"].Contains(problem.Groups["name"].Value)
                    && text.Contains("invariant violated", StringComparison.Ordinal)
                    ? EngineVerdict.NotChecked(
                        "this machine sorts one of its collations differently",
                        "prove the point on a machine with the C library or the ICU version of the database's image",
                        text
                    )
                    : s_problems.Evaluate(Damaged, text);
            })
            .ToList();
        if (problems.Count == 0 && facts["amcheck"].Last() != "0")
        {
            problems.Add(s_problems.Evaluate(Damaged, result));
        }

        // Each statement of the count that fails leaves its error, and those that compare with it then have no meaning.
        var errors = result
            .Error.Split('\n')
            .Where(line => line.Contains("ERROR: ", StringComparison.Ordinal))
            .Select(line => s_problems.Evaluate("a table cannot be read", line))
            .ToList();
        problems.AddRange(
            errors.Count > 0
                ? errors
                : facts["differs"]
                    .Select(text => new EngineVerdict(SourceProofState.Failed, "a table and its indexes differ", text))
        );
        var extensions = facts["extension"]
            .Distinct()
            .Select(name =>
                EngineVerdict.NotChecked(
                    "this machine lacks one of its extensions",
                    "install it for the server on this machine",
                    $"the extension {name} is missing"
                )
            );
        return EngineVerdict.Worst([.. extensions, .. problems]) with
        {
            Tables = facts["tables"].Sum(count => long.TryParse(count, out var tables) ? tables : 0),
        };
    }

    [GeneratedRegex("""^(heap table|btree index) "(?<name>.*)"[^"\n]*:\n([ \t].*\n)+""", RegexOptions.Multiline)]
    private static partial Regex Problem();

    [GeneratedRegex(@"(?<=\(PostgreSQL\) )[0-9.]+")]
    private static partial Regex BannerVersion();

    [GeneratedRegex("locale is incompatible|could not (create|open collator for) locale|ICU is not supported")]
    private static partial Regex Collations();

    [GeneratedRegex(
        "could not (access file|load library|find function|open extension control)|extension \"amcheck\"|resource manager with ID|not supported by this build"
            + "|(function .*|(type|relation|operator|text search [a-z]+) [^ ]+) does not exist"
    )]
    private static partial Regex Extensions();

    [GeneratedRegex("files are incompatible with server|directory \"/[^\"]*\" does not exist")]
    private static partial Regex Settings();
}

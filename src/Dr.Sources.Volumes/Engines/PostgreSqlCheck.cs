using System.Text.RegularExpressions;
using Dr.Infrastructure.Confinement;
using Dr.Infrastructure.Hosts;
using Dr.Proofs;

namespace Dr.Sources.Volumes.Engines;

/// <summary>Recovers the PostgreSQL cluster in <c>data</c>, verifies its checksums, and runs <c>pg_amcheck</c> on all its databases.</summary>
internal static partial class PostgreSqlCheck
{
    // Single-user mode needs no login, and ignores the settings of roles and databases. Its end is the clean shutdown that pg_checksums needs.
    // The limits of the source come from pg_control, because recovery needs room for its prepared transactions and their locks.
    private const string Recover = """
        rm -rf data/postgresql.auto.conf data/postmaster.pid data/recovery.conf data/*.signal data/tablespace_map || exit 125
        echo 'local all all trust' >hba.conf; true >ident.conf
        control=$(pg_controldata data) || exit
        setting() { printf '%s\n' "$control" | sed -n "s/^$1: *//p"; }
        printf '%s\n' "data_directory = 'data'" "hba_file = 'hba.conf'" "ident_file = 'ident.conf'" "listen_addresses = ''" "unix_socket_directories = '..'" \
          "max_prepared_transactions = $(setting 'max_prepared_xacts setting')" "max_locks_per_transaction = $(setting 'max_locks_per_xact setting')" \
          wal_level=logical max_replication_slots=1000 max_worker_processes=0 max_logical_replication_workers=0 autovacuum=off fsync=off jit=off restart_after_crash=off \
          dynamic_shared_memory_type=mmap maintenance_work_mem=256MB log_min_error_statement=panic "log_line_prefix = ''" >dr.conf
        [ "$1" -lt 17 ] || echo event_triggers=off >>dr.conf
        [ "$1" -lt 18 ] || echo max_active_replication_origins=1000 >>dr.conf
        printf '%s\n' 'SET search_path = pg_catalog' 'DELETE FROM pg_db_role_setting' 'UPDATE pg_database SET datallowconn = true' \
          'CREATE ROLE dr_proof_of_restore SUPERUSER LOGIN' |
          postgres --single -c config_file=dr.conf -c exit_on_error=on template0 >/dev/null
        """;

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

    // An index is in doubt if this machine may sort one of its collations differently than the source did.
    private const string Check = """
        export PGHOST=/proc/self/cwd PGUSER=dr_proof_of_restore PGDATABASE=template0 PGOPTIONS='-c search_path=pg_catalog -c lock_timeout=1min'
        until pg_isready -q; do sleep 0.1; done
        sql() { psql -XAtq -v ON_ERROR_STOP=1 -c "$1"; }
        default=false; [ "$1" -lt 15 ] || default='datcollversion = pg_database_collation_actual_version(oid)'
        sql "SELECT oid FROM pg_database WHERE datconnlimit <> -2 AND datname <> 'template0'" >databases || exit
        while read -r oid; do
          name=$(sql "SELECT datname || '.' FROM pg_database WHERE oid = $oid") || exit
          (export PGDATABASE="${name%.}"; printf %s "$2" | psql -XAtq -v ON_ERROR_STOP=1 && printf %s "$3" | psql -XAtq && sql "
            SELECT 'tables ' || count(*) FROM pg_class WHERE relkind IN ('r', 'p') AND relpersistence <> 't' AND oid >= 16384
            UNION ALL SELECT 'extension ' || extname FROM pg_extension WHERE extname NOT IN (SELECT name FROM pg_available_extensions)
            UNION ALL SELECT 'doubt ' || concat_ws('.', current_database(), nspname, relname)
              FROM pg_index JOIN pg_class c ON c.oid = indexrelid JOIN pg_namespace n ON n.oid = relnamespace JOIN pg_collation l ON l.oid = ANY (indcollation)
              WHERE CASE WHEN collprovider = 'd' THEN (SELECT $default OR datcollate IN ('C', 'POSIX') AND
                  coalesce(to_jsonb(pg_database) ->> 'datlocprovider', 'c') = 'c' FROM pg_database WHERE datname = current_database())
                ELSE collcollate IN ('C', 'POSIX') OR collversion = pg_collation_actual_version(l.oid) END IS NOT TRUE") </dev/null || exit
        done <databases
        pg_amcheck --all --exclude-database=template0 --maintenance-db=template0 --heapallindexed --jobs=2; code=$?
        echo "amcheck $code"; pg_isready -q
        """;

    public static async Task<EngineVerdict> RunAsync(
        ConfinedFolder folder,
        string version,
        TimeProvider clock,
        CancellationToken cancellationToken
    )
    {
        var recovery = await folder.RunAsync(Recover, [version], cancellationToken);
        if (!recovery.Succeeded)
        {
            return EngineVerdict.Of("its recovery failed", recovery);
        }

        var checksums = await folder.RunAsync(Checksums, [], cancellationToken);
        if (!checksums.Succeeded)
        {
            return EngineVerdict.Of("pg_checksums found damaged pages", checksums);
        }

        var (server, client) = await ConfinedServer.RunAsync(
            stop => folder.RunAsync(Serve, [], stop),
            stop => folder.RunClientAsync(Check, [version, Prepare, Count], stop),
            clock,
            cancellationToken
        );
        return server is not null ? EngineVerdict.Of("its server ended during the check", server) : Evaluate(client!);
    }

    private static EngineVerdict Evaluate(HostResult result)
    {
        if (!result.Succeeded)
        {
            return EngineVerdict.Of("one of its databases cannot be opened", result);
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
                    : EngineVerdict.Of(Damaged, text);
            })
            .ToList();
        if (problems.Count == 0 && facts["amcheck"].Last() != "0")
        {
            problems.Add(EngineVerdict.Of(Damaged, result));
        }

        // Each statement of the count that fails leaves its error, and those that compare with it then have no meaning.
        var errors = result
            .Error.Split('\n')
            .Where(line => line.Contains("ERROR: ", StringComparison.Ordinal))
            .Select(line => EngineVerdict.Of("a table cannot be read", line))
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
}

# shellcheck shell=sh
# Waits for the server whose socket is in this folder, and checks all its databases. Runs confined.
# $1: the major version
# $2: the statements that prepare a database
# $3: the statements that compare its tables with their indexes
# Prints the findings of pg_amcheck, and these lines:
#   tables N          for each database
#   extension NAME    an extension that this machine lacks
#   doubt INDEX       this machine may sort one of the index's collations differently than the source did
#   differs TEXT      from $3
#   amcheck CODE      the exit code of pg_amcheck
# Fails if a database cannot be opened, or the server has ended.
major=$1 prepare=$2 compare=$3

export PGHOST=/proc/self/cwd PGUSER=dr_proof_of_restore PGDATABASE=template0
export PGOPTIONS='-c search_path=pg_catalog -c lock_timeout=1min'

sql() {
  psql -XAtq -v ON_ERROR_STOP=1 -c "$1"
}

# Before 15, a database does not record the version of its default collation.
same_default=false
if [ "$major" -ge 15 ]; then
  same_default='datcollversion = pg_database_collation_actual_version(oid)'
fi

facts="
  SELECT 'tables ' || count(*)
  FROM pg_class
  WHERE relkind IN ('r', 'p') AND relpersistence <> 't' AND oid >= 16384
  UNION ALL
  SELECT 'extension ' || extname
  FROM pg_extension
  WHERE extname NOT IN (SELECT name FROM pg_available_extensions)
  UNION ALL
  SELECT 'doubt ' || concat_ws('.', current_database(), nspname, relname)
  FROM pg_index
    JOIN pg_class c ON c.oid = indexrelid
    JOIN pg_namespace n ON n.oid = relnamespace
    JOIN pg_collation l ON l.oid = ANY (indcollation)
  WHERE CASE
    WHEN collprovider = 'd' THEN (
      SELECT $same_default
        OR datcollate IN ('C', 'POSIX') AND coalesce(to_jsonb(pg_database) ->> 'datlocprovider', 'c') = 'c'
      FROM pg_database
      WHERE datname = current_database())
    ELSE collcollate IN ('C', 'POSIX') OR collversion = pg_collation_actual_version(l.oid)
  END IS NOT TRUE"

# check_database NAME. A statement of the comparison may fail: its error is a finding, and the others continue.
check_database() (
  PGDATABASE=$1
  printf %s "$prepare" | psql -XAtq -v ON_ERROR_STOP=1 || exit
  printf %s "$compare" | psql -XAtq || exit
  sql "$facts"
)

until pg_isready -q; do
  sleep 0.1
done

# A connection limit of -2 marks a database whose deletion was interrupted.
sql "SELECT oid FROM pg_database WHERE datconnlimit <> -2 AND datname <> 'template0'" >databases || exit
while read -r oid; do
  # The dot keeps a line break at the end of the name.
  name=$(sql "SELECT datname || '.' FROM pg_database WHERE oid = $oid") || exit
  check_database "${name%.}" </dev/null || exit
done <databases

pg_amcheck --all --exclude-database=template0 --maintenance-db=template0 --heapallindexed --jobs=2
echo "amcheck $?"
pg_isready -q

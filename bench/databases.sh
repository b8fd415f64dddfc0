#!/usr/bin/env bash
# Measures the backup of a busy database on a volume in the kubeadm lab.
# PostgreSQL: the time against `pg_basebackup | zstd | age`, the longest transaction, and what a change of 1 % of the rows adds to the store.
# Each timed backup is a full one: as the first of all, and into a repository that has the server's programs and its empty database.
# With an option, its proof, against a script with `restic restore`, `pg_ctl` and `pg_amcheck`. MariaDB: the longest transaction.
# Usage: bench/databases.sh [--proof | --postgres] [--size MIB] [ROUNDS]    default 5; needs root. Nothing else should run meanwhile.
#   --proof     only the proof
#   --postgres  only the times of PostgreSQL's backup and proof
#   --size      of each database; default 2048
# DR_PROGRAMS names a folder with both programs; without it the release is built.

# shellcheck source=bench/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"

USAGE="use: bench/databases.sh [--proof | --postgres] [--size MIB] [ROUNDS]"
SIZE=2048 ONLY=
[[ ! "${1:-}" =~ ^--(proof|postgres)$ ]] || { ONLY="$1" && shift; }
[ "${1:-}" != --size ] || { SIZE="${2:-}" && shift $(($# > 1 ? 2 : 1)); }
ROUNDS="${1:-5}"
[[ "$SIZE" =~ ^[1-9][0-9]*$ ]] || fail "'$SIZE' is not a size in MiB" "$USAGE"
[[ "$ROUNDS" =~ ^[1-9][0-9]*$ ]] || fail "'$ROUNDS' is not a number of rounds" "$USAGE"
"$DR_ROOT/eng/packages.sh" tests
"$DR_ROOT/eng/restic.sh"
[ -n "${DR_PROGRAMS:-}" ] || "$DR_ROOT/eng/release.sh" --no-image
PROGRAMS="${DR_PROGRAMS:-$DR_ROOT/artifacts/release/dr}"
WORK="$DR_ROOT/bench/work/databases"
LAB="$DR_ROOT/deploy/lab/kubeadm/lab"
# One unit of pgbench's scale is 100,000 accounts, or 15 MiB. MariaDB stores 1,800 of its rows in one MiB.
SCALE=$(((SIZE + 14) / 15))
ROWS=$((SIZE * 1800))
# Transactions a second. Without a limit, the load would take more CPU from the contender that needs less.
RATE=200
export DR_LAB=dr-bench-databases PATH="$DR_CACHE/restic/bin:$PATH"
export XDG_STATE_HOME="$WORK/state" XDG_RUNTIME_DIR="/var/lib/$DR_LAB/ssh" AWS_EC2_METADATA_DISABLED=true
export PGHOST=10.78.0.11 PGUSER=postgres PGPASSWORD=bench PGDATABASE=postgres

in_lab() { step "$*" "read the error above" "$LAB" exec "$@"; }
dr() { in_lab "$PROGRAMS/dr-$1" "${@:2}"; }
postgres_sql() { "$LAB" exec psql -XAtq -v ON_ERROR_STOP=1 <<<"$1"; }
mariadb_sql() { "$LAB" kubectl exec -i mariadb -- mariadb -u root -pbench -NB <<<"$1"; }
stored() { du -sb store/prod | cut -f1; }

with_dr() { dr service backup prod; }
with_repository() { with_dr; }

# Like Dr, it runs on the machine that has the store, starts with an immediate checkpoint, includes the WAL, and syncs its output.
with_pipeline() {
  in_lab bash -o pipefail -c "pg_basebackup -D - -Ft -X fetch -c fast | zstd -q | age -r $RECIPIENT >base.tar.zst.age && sync base.tar.zst.age"
}

# The load alone, for as long as Dr's backup takes.
without_backup() { sleep "$(median with_dr)"; }

# configure CLAIM: only that volume is captured.
configure() {
  cat >dr.yaml <<END
clusters:
  - {name: prod, volumes: {kubeconfig: keys/export.kubeconfig, include: [{claim: $1}]}, recipients: [$RECIPIENT]}
store: {file: {directory: store}}
signing: {key: keys/signing.key, trusted: [keys/signing.pub.pem]}
identities: [keys/prover.age, keys/recovery.age]
END
}

# A plain copy would be measured just as well, and be worthless.
require_consistent() {
  "$LAB" exec "$PROGRAMS/dr-restore" show latest --json | jq -e '.manifest.sources.volumes.snapshots[0].consistency == "database"' >/dev/null ||
    fail "Dr did not copy the volume through its database" "read the findings of the point in $WORK/store"
}

start_postgres_load() {
  rm -f transactions.*
  "$LAB" exec pgbench -n -c 4 -R "$RATE" -T 86400 -l --log-prefix transactions >pgbench.log 2>&1 &
  load=$!
}

# Sets $milliseconds. A line of the log has the latency, and last the part of it before the transaction started, both in microseconds.
stop_postgres_load() {
  ! grep -q aborted pgbench.log || fail "a client of pgbench has failed" "read $WORK/pgbench.log"
  kill "$load"
  wait "$load" || true
  milliseconds="$(awk 'NF == 7 && last > longest { longest = last } { last = $3 - $7 } END { printf "%d", longest / 1000 }' transactions.*)"
}

start_mariadb_load() {
  mariadb_sql 'DELETE FROM bench.stop'
  mariadb_sql "USE bench; SET @longest = 0;
    DELIMITER //
    WHILE NOT EXISTS (SELECT * FROM stop) DO
      SET @started = SYSDATE(6), @from = 1 + FLOOR(RAND() * $ROWS), @to = 1 + FLOOR(RAND() * $ROWS);
      START TRANSACTION;
      UPDATE account SET balance = balance - 1 WHERE id = @from;
      UPDATE account SET balance = balance + 1 WHERE id = @to;
      COMMIT;
      SET @took = TIMESTAMPDIFF(MICROSECOND, @started, SYSDATE(6)), @longest = GREATEST(@longest, @took);
      DO SLEEP(GREATEST(0, 1 / $RATE - @took / 1e6));
    END WHILE//
    SELECT @longest DIV 1000//" >longest &
  load=$!
}

stop_mariadb_load() {
  mariadb_sql 'INSERT INTO bench.stop VALUES (1)'
  wait "$load"
  milliseconds="$(<longest)"
}

# measure ENGINE CONTENDER: records the contender's seconds, and the milliseconds of the longest transaction.
measure() {
  local started
  rm -rf store/prod state base.tar.zst.age
  [ "$2" != with_repository ] || cp -a empty/. .
  sync
  "start_$1_load"
  # Before, so that the load has started. After, so that pgbench has written its log.
  sleep 3
  started="$EPOCHREALTIME"
  "$2"
  record "$2" "$(seconds_since "$started")"
  sleep 3
  "stop_$1_load"
  record "longest $2" "$milliseconds"
  [[ ! "$2" =~ ^with_(dr|repository)$ ]] || require_consistent
}

create_site() {
  "$LAB" cluster 1
  (umask 077 && "$LAB" ssh 1 cat /etc/kubernetes/admin.conf >admin.conf)
  dr service init --discover --kubeconfig admin.conf --name prod --store-directory "$WORK/store" --yes
  RECIPIENT="$(age-keygen -y keys/prover.age)"
  "$LAB" load-image postgres 1
  [ -n "$ONLY" ] || "$LAB" load-image mariadb 1
  "$LAB" ssh 1 install -d -o 5432 -g 5432 /srv/postgres /srv/mariadb
  "$LAB" kubectl apply -f - <"$DR_ROOT/bench/databases.yaml"
  "$LAB" kubectl wait --for=condition=Ready pod/postgres --timeout=300s
  [ -n "$ONLY" ] || "$LAB" kubectl wait --for=condition=Ready pod/mariadb --timeout=300s
}

print_longest() {
  local contender
  for contender; do printf 'longest transaction, %s: %s ms\n' "$contender" "$(median "longest $contender")"; done
}

compare_postgres() {
  local round turn contenders=(with_dr with_repository with_pipeline)
  for round in $(seq "$ROUNDS"); do
    for turn in 0 1 2; do measure postgres "${contenders[(round + turn) % 3]}"; done
    [ -n "$ONLY" ] || measure postgres without_backup
  done
  compare with_dr with_pipeline
  compare with_repository with_pipeline
  [ -n "$ONLY" ] || print_longest "${contenders[@]}" without_backup
}

# change_one_percent WHEN: without load, and after a vacuum, which would otherwise change pages all over the table.
# After the load, PostgreSQL puts the new row versions into the gaps that the load has left on other pages.
change_one_percent() {
  local first
  postgres_sql 'VACUUM; CHECKPOINT'
  rm -rf store/prod state
  with_dr
  first="$(stored)"
  postgres_sql "UPDATE pgbench_accounts SET abalance = abalance + 1 WHERE aid - $((SCALE * 50000)) BETWEEN 1 AND $((SCALE * 1000))"
  with_dr
  require_consistent
  awk -v when="$1" -v first="$first" -v second="$(stored)" 'BEGIN {
    printf "\nAfter 1 %% of adjacent rows changed %s, the next backup stored %.1f MiB: %.2f %% of the first, which stored %.1f MiB.\n\n",
      when, (second - first) / 2 ^ 20, 100 * (second - first) / first, first / 2 ^ 20
  }'
}

prove_with_dr() {
  "$PROGRAMS/dr-service" prove prod --json --verbose 2>prove.log | jq -e '[.rows[] | select(.database).state] == ["compared"]' >/dev/null ||
    fail "Dr did not check the database" "read $WORK/prove.log"
}

database_step() {
  awk '/ proof\/database@/ { print $1 }' prove.log | date -f - +%s.%N | awk 'NR == 2 { printf "%.1f", $1 - from } { from = $1 }'
}

prove_with_script() { step "the script" "read the error above" "$DR_ROOT/bench/contenders/prove-postgres.sh" store/prod keys/prover.age "$@"; }
prove_with_same_checks() { prove_with_script --all; }

# The proof needs no cluster, so the lab is down and takes no CPU. The first round is discarded.
compare_proofs() {
  local round turn contender started contenders=(prove_with_dr prove_with_same_checks prove_with_script)
  "$LAB" down
  for round in $(seq 0 "$ROUNDS"); do
    [ "$round" != 1 ] || results=()
    for turn in 0 1 2; do
      contender="${contenders[(round + turn) % 3]}"
      sync
      started="$EPOCHREALTIME"
      "$contender"
      record "$contender" "$(seconds_since "$started")"
    done
    record database "$(database_step)"
  done
  compare "${contenders[@]}"
  printf "of Dr's time, the database: %s s\n" "$(median database)"
}

measure_mariadb() {
  results=()
  for _ in $(seq "$ROUNDS"); do
    measure mariadb with_dr
    measure mariadb without_backup
  done
  printf 'Dr on MariaDB: %s s\n' "$(median with_dr)"
  print_longest with_dr without_backup
}

trap '"$LAB" down' EXIT
"$LAB" down
rm -rf "$WORK"
mkdir -p "$WORK"
cd "$WORK"
create_site >&2

configure postgres
# This also puts restic on the node.
with_dr
mkdir empty
cp -a store state empty
in_lab pgbench -i -q -s "$SCALE"
say "PostgreSQL has $(postgres_sql "SELECT pg_database_size('postgres') / 1048576") MiB"
if [ -n "$ONLY" ]; then
  [ "$ONLY" = --proof ] || compare_postgres
  measure postgres with_dr
  compare_proofs
  exit
fi
change_one_percent "on the new table"
compare_postgres
change_one_percent "after the load"
dr service prove prod
"$LAB" kubectl delete pod postgres >&2

configure mariadb
mariadb_sql "CREATE DATABASE bench; USE bench; CREATE TABLE stop (id INT);
  CREATE TABLE account (id INT PRIMARY KEY, balance BIGINT, note VARCHAR(500));
  INSERT INTO account SELECT seq, 0, REPEAT(MD5(seq), 15) FROM seq_1_to_$ROWS"
say "MariaDB has $("$LAB" ssh 1 du -sm /srv/mariadb/bench | cut -f1) MiB"
measure_mariadb

# shellcheck shell=bash
# Run by bench/wal.sh, in new namespaces. The volumes are on a disk, and the stores are in memory. Database N has the port 5500 + N.

# shellcheck source=bench/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
# shellcheck source=bench/site/servers.sh
source "$DR_ROOT/bench/site/servers.sh"
# shellcheck source=bench/wal/hourly.sh
source "$DR_ROOT/bench/wal/hourly.sh"

DATA=/mnt/nodes/1/db1/pg
LOAD_SECONDS=20
DIGEST='SELECT count(*), sum(delta) FROM pgbench_history'

run() { step "$*" "read the error above" "$@"; }
as_postgres() { setpriv --reuid=5432 --regid=5432 --clear-groups env HOME=/mnt/postgres "$@"; }
sql() { psql -XAtq -v ON_ERROR_STOP=1 -c "$1"; }
start_server() { run as_postgres pg_ctl -D "${1:-$DATA}" -l /mnt/postgres/log -t 600 start; }
stop_server() { run as_postgres pg_ctl -D "$DATA" -m "$1" stop; }

# create_site DATABASES SETTING...
create_site() {
  local number claim node
  enter_site
  PATH="$(printf '%s\n' /usr/lib/postgresql/*/bin | tail -n 1):$PATH"
  export PGHOST=127.0.0.1 PGPORT=5501 PGUSER=postgres PGDATABASE=postgres
  create_machine
  mount -t tmpfs none /dev/shm
  echo 'postgres:*:5432:5432::/mnt/postgres:/bin/sh' >>passwd
  chmod 644 passwd
  if [ "$PART" = hourly ]; then
    cp -a "$DR_CACHE/pgbackrest" .
    PATH="/mnt/pgbackrest:$PATH"
  fi
  cp -a home postgres
  chown -R 5432:5432 postgres
  mkdir nodes store
  mount --bind "$WORK" nodes
  install -d nodes nodes/{1..4}
  for number in $(seq "$1"); do printf 'app%s\tdb%s\t%s\n' "$number" "$number" $(((number - 1) % 4 + 1)); done >claims.tsv
  while read -r _ claim node; do
    install -d -o 5432 -g 5432 "nodes/$node/$claim"
    run as_postgres initdb -A trust -N "nodes/$node/$claim/pg"
    printf '%s\n' "port = $((5500 + ${claim#db}))" "unix_socket_directories = '/mnt/postgres'" "${@:2}" >>"nodes/$node/$claim/pg/postgresql.conf"
    start_server "/mnt/nodes/$node/$claim/pg"
  done <claims.tsv
  start_nodes
  start_cluster
  configure
  sed -i 's/^    schedule: .*/    continuous: {databases: true}\n    schedule: {backup: never, proof: never, prune: never, drill: never, check: never}/' dr.yaml
  [[ $PART =~ memory|requests ]] || sed -i 's/^store: .*/store: {file: {directory: store}}/' dr.yaml
}

is_stored_until() {
  sleep 3
  dr-restore list --json | jq -e --arg time "$1" --argjson count "$(wc -l <claims.tsv)" \
    '[.covered[] | select((.source | contains(":")) and .until > $time)] | length == $count'
}

catch_up() {
  local now
  now="$(date -u +%FT%T.%3N)"
  for _ in $(seq 200); do
    ! is_stored_until "$now" >/dev/null || return 0
  done
  fail "the service has not stored the logs" "read $RESULTS/service.log"
}

start_dr() {
  spawn service dr-service run
  follower=$!
  catch_up
}

start_receivewal() {
  rm -rf received
  mkdir received
  spawn receivewal pg_receivewal -D received
  follower=$!
}

stop_follower() {
  kill "$follower"
  wait "$follower" || true
}

# time_shutdown NAME
time_shutdown() {
  local started
  sql CHECKPOINT
  started="$EPOCHREALTIME"
  stop_server smart
  record "$1" "$(seconds_since "$started")"
}

measure_load() {
  local round turn contender contenders=(dr receivewal)
  create_site 1 'wal_keep_size = 1GB' 'autovacuum = off'
  run pgbench -i -q -s 20
  for round in $(seq "$ROUNDS"); do
    for turn in 0 1; do
      contender="${contenders[(round + turn) % 2]}"
      "start_$contender"
      run pgbench -c 4 -T 3
      sql CHECKPOINT
      record "$contender" "$(pgbench -n -c 4 -T "$LOAD_SECONDS" | awk '/^tps/ { printf "%d", $3 }')"
      [ "$contender" != dr ] || catch_up
      stop_follower
    done
  done
  compare dr receivewal | sed 's/\.[0-9] s / tps /g; s/its time/its rate/'

  time_shutdown alone
  start_server
  start_dr
  kill -STOP "$follower"
  time_shutdown suspended
  printf '\nA smart shutdown takes %s s alone, and %s s while the service is suspended.\n' "$(median alone)" "$(median suspended)"
}

configure_pgbackrest() {
  as_postgres tee postgres/local.conf >/dev/null <<END
[global]
repo1-path=/mnt/postgres/repository
repo1-cipher-type=aes-256-cbc
repo1-cipher-pass=benchmark
repo1-retention-full=1
compress-type=zst
process-max=2
start-fast=y
archive-async=y
spool-path=/mnt/postgres/spool
lock-path=/mnt/postgres/locks
log-level-file=off
[bench]
pg1-path=$DATA
pg1-port=5501
pg1-socket-path=/mnt/postgres
END
  # As with Dr, the node gets the data over SSH from the machine that has the store.
  sed '1a repo1-host=127.0.1.2\nrepo1-host-user=root\nrepo1-host-config=/mnt/postgres/local.conf' postgres/local.conf |
    as_postgres tee postgres/remote.conf >/dev/null
}

backrest() { run as_postgres pgbackrest --config="/mnt/postgres/$1.conf" --stanza=bench "${@:2}"; }
with_dr() { dr-restore run latest --at "$moment" --inventory inventory.yaml --only volumes --select namespace/app1 --yes >"$RESULTS/restore.log" 2>&1; }
with_pgbackrest() { backrest remote restore --type=time --target="${moment/T/ }" --target-action=promote; }

# One database of 2 GiB, whose WAL pgBackRest archives.
create_archiving_site() {
  create_site 1 'archive_mode = on' 'synchronous_commit = off' \
    "archive_command = '[ ! -e /mnt/archiving ] || pgbackrest --config=/mnt/postgres/local.conf --stanza=bench archive-push %p'"
  run pgbench -i -q -I dtGvp -s 137
  configure_pgbackrest
  backrest local stanza-create
  touch archiving
}

# Each time ends when the server takes writes. The restored servers do not archive.
measure_restore() {
  local round turn contender started position digest contenders=(with_dr with_pgbackrest)
  create_archiving_site
  start_dr
  backrest local backup
  position="$(sql 'SELECT pg_current_wal_lsn()')"
  until [ "$(sql "SELECT pg_current_wal_lsn() - '$position' >= 2^30")" = t ]; do run pgbench -n -c 4 -t 500; done
  digest="$(sql "$DIGEST")" moment="$(date -u +%FT%T.%3N+00)"
  run pgbench -n -t 10
  backrest local check
  catch_up
  stop_follower
  rm archiving
  for round in $(seq "$ROUNDS"); do
    for turn in 0 1; do
      contender="${contenders[(round + turn) % 2]}"
      stop_server immediate
      rm -rf "$DATA"
      sync
      started="$EPOCHREALTIME"
      "$contender"
      start_server
      await sql 'CREATE TABLE restored ()'
      record "$contender" "$(seconds_since "$started")"
      [ "$(sql "$DIGEST")" = "$digest" ] || fail "$contender has restored other rows" "read the logs in $RESULTS"
    done
  done
  compare "${contenders[@]}"
}

mebibytes() { awk -v field="$1:" '$1 == field { sum += $2 } END { printf "%d", sum / 1024 }' "${@:2}"; }

measure_memory() {
  local port loads=() clients
  create_site 30 'shared_buffers = 16MB' 'fsync = off'
  start_buckets
  for port in {5501..5530}; do run pgbench -i -q -p "$port"; done
  start_dr
  echo "The peak during the first backups of 30 databases is $(mebibytes VmHWM "/proc/$follower/status") MiB."
  echo 5 >"/proc/$follower/clear_refs"
  for port in {5501..5530}; do
    spawn "load-$port" pgbench -n -p "$port" -R 20 -T $((60 * ROUNDS))
    loads+=($!)
  done
  wait "${loads[@]}"
  catch_up
  mapfile -t clients < <(pgrep -P "$follower" | sed 's|.*|/proc/&/smaps_rollup|')
  echo "The peak while it follows them is $(mebibytes VmHWM "/proc/$follower/status") MiB, and its ${#clients[@]} SSH clients have $(mebibytes Pss "${clients[@]}") MiB."
}

"measure_$PART"

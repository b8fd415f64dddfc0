#!/usr/bin/env bash
# Measures how long Gitea is down during a rollback, and during a restart of its pods; see "A rollback" in bench/README.md.
# Usage: bench/rollback.sh [ROUNDS]    default 3; needs root. Nothing else should run meanwhile.
# DR_PROGRAMS names a folder with both programs; without it the release is built.

# shellcheck source=bench/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"

ROUNDS="${1:-3}"
[[ "$ROUNDS" =~ ^[1-9][0-9]*$ ]] || fail "'$ROUNDS' is not a number of rounds" "use: bench/rollback.sh [ROUNDS]"
# shellcheck source=bench/gitea-lab.sh
source "$DR_ROOT/bench/gitea-lab.sh" rollback
# Four rows fill a page of 8 KiB, so the table has 1 GiB.
ROWS=524288

sql() { kubectl exec postgres-0 -c postgres -- psql -U gitea -qAt -c "$1"; }

add_data() {
  "$LAB" ssh 1 'mkdir /srv/gitea/gitea/bulk && head -c 1G /dev/urandom | split -b 256K -a 3 - /srv/gitea/gitea/bulk/'
  sql "CREATE TABLE bulk AS SELECT id, (SELECT string_agg(sha512(int8send(id * 30 + part)), '') FROM generate_series(1, 30) part) AS content
    FROM generate_series(1, $ROWS) id"
  sql 'VACUUM FREEZE bulk'
  sql CHECKPOINT
}

await_answer() {
  local count end=$((SECONDS + 300))
  count="$(wc -l <answers)"
  while [ "$(wc -l <answers)" = "$count" ]; do
    [ $SECONDS -lt $end ] || fail "Gitea does not answer" "read $RESULTS/dr.log"
    sleep 0.2
  done
}

# measure CONTENDER: records the longest time between two answers.
measure() {
  sync
  rm -f stop
  : >answers
  probe >>answers &
  await_answer
  local started=$EPOCHREALTIME
  "$1" >&2
  record "$1, the command" "$(seconds_since "$started")"
  await_answer
  touch stop
  wait
  record "$1" "$(awk 'NR > 1 && $1 - last > longest { longest = $1 - last } { last = $1 } END { printf "%.1f", longest }' answers)"
}

restart() { kubectl delete pods --all; }
rollback() { dr restore rollback release/gitea -n gitea --from latest --kubeconfig admin.conf --yes; }

add_data
dr service init --discover --kubeconfig admin.conf --name prod --store-directory "$WORK/store" --yes

for _ in $(seq "$ROUNDS"); do
  dr service backup prod
  helm upgrade gitea "$CHART" --set version=2,nodes.attachments=node1
  sql "DELETE FROM bulk WHERE id <= $ROWS / 10"
  measure restart
  measure rollback
  [ "$(sql 'SELECT count(*) FROM bulk')" = $ROWS ] || fail "the deleted rows are not back" "read $RESULTS/dr.log"
done
compare rollback restart | tee "$RESULTS/summary.md"

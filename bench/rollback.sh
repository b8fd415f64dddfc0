#!/usr/bin/env bash
# Measures how long Gitea is down during a rollback, and during a restart of its pods; see "A rollback" in bench/README.md.
# Usage: bench/rollback.sh [ROUNDS]    default 3; needs root. Nothing else should run meanwhile.
# DR_PROGRAMS names a folder with both programs; without it the release is built.

# shellcheck source=bench/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"

ROUNDS="${1:-3}"
[[ "$ROUNDS" =~ ^[1-9][0-9]*$ ]] || fail "'$ROUNDS' is not a number of rounds" "use: bench/rollback.sh [ROUNDS]"
is_root || fail "this benchmark starts the kubeadm lab" "run it as root"
[ -n "${DR_PROGRAMS:-}" ] || "$DR_ROOT/eng/release.sh"
PROGRAMS="$(realpath "${DR_PROGRAMS:-$DR_ROOT/artifacts/release/dr}")"
WORK="$DR_ROOT/bench/work/rollback" RESULTS="$DR_ROOT/bench/work/results/rollback"
LAB="$DR_ROOT/deploy/lab/kubeadm/lab" CHART="$DR_ROOT/deploy/lab/kubeadm/gitea/chart"
# Four rows fill a page of 8 KiB, so the table has 1 GiB.
ROWS=524288
export DR_LAB=dr-bench-rollback
export XDG_STATE_HOME="$WORK/state" XDG_RUNTIME_DIR="/var/lib/$DR_LAB/ssh" AWS_EC2_METADATA_DISABLED=true
PATH="$DR_CACHE/etcd/3.5.16:$DR_CACHE/kubernetes/1.34.3/bin:$DR_CACHE/restic/bin:$PATH"

dr() { "$LAB" exec "$PROGRAMS/dr-$1" "${@:2}" >>"$RESULTS/dr.log" 2>&1 || fail "dr-$* failed" "read $RESULTS/dr.log"; }
helm() { "$LAB" exec "$DR_ROOT/eng/conda-tool.sh" helm --kubeconfig "$WORK/admin.conf" -n gitea "$@" --wait >&2; }
kubectl() { "$LAB" kubectl -n gitea "$@"; }
sql() { kubectl exec postgres-0 -c postgres -- psql -U gitea -qAt -c "$1"; }

install_gitea() {
  "$LAB" cluster 1
  "$LAB" up 2
  "$LAB" join 2
  "$LAB" load-image gitea 1
  "$LAB" load-image postgres 2
  (umask 077 && "$LAB" ssh 1 cat /etc/kubernetes/admin.conf >admin.conf)
  helm install gitea "$CHART" --create-namespace
}

add_data() {
  "$LAB" ssh 1 'mkdir /srv/gitea/gitea/bulk && head -c 1G /dev/urandom | split -b 256K -a 3 - /srv/gitea/gitea/bulk/'
  sql "CREATE TABLE bulk AS SELECT id, (SELECT string_agg(sha512(int8send(id * 30 + part)), '') FROM generate_series(1, 30) part) AS content
    FROM generate_series(1, $ROWS) id"
  sql 'VACUUM FREEZE bulk'
  sql CHECKPOINT
}

# Prints the time of each answer, until the file `stop` exists. The health check includes the database.
probe() {
  # shellcheck disable=SC2016 # The inner shell expands it.
  "$LAB" exec bash -c 'until [ -e stop ]; do
    curl -fso /dev/null --connect-timeout 0.5 --max-time 5 http://10.78.0.11:30300/api/healthz && echo "$EPOCHREALTIME"
    sleep 0.2
  done'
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

"$DR_ROOT/eng/restic.sh"
# The first call downloads Helm, and the lab's network has no internet access.
"$DR_ROOT/eng/conda-tool.sh" helm version >&2
"$LAB" down
rm -rf "$WORK" "$RESULTS"
mkdir -p "$WORK" "$RESULTS"
trap 'touch "$WORK/stop"; "$LAB" down; wait; rm -rf "$WORK"' EXIT
cd "$WORK"
install_gitea >&2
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

# shellcheck shell=bash
# Started by bench/site.sh in namespaces of its own. Writes the start and end of each phase to phases.tsv, for report.py.

# shellcheck source=eng/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../eng/lib.sh"
# shellcheck source=bench/site/servers.sh
source "$DR_ROOT/bench/site/servers.sh"

enter_site
API=http://127.0.0.1:8420/api/v1
HINT="read the logs in $RESULTS"

# The last job of each kind that has ended since $start. A job that met the lease of another is repeated.
# shellcheck disable=SC2016 # jq's variables
JOBS='def seconds: (.[:19] + "Z" | fromdate) + ("0" + (.[19:] | sub("[Z+].*"; "")) | tonumber);
  [.ended[] | .endedAt |= seconds | select(.endedAt > $start and .code != "leaseHeld")] as $all
  | ($all | sort_by(.endedAt) | INDEX(.kind)) as $last | '

# query_jobs NIGHT START FILTER
query_jobs() { jq -er --arg night "$1" --argjson start "$2" "$JOBS$3" "$RESULTS/$1.json"; }

# await_night NAME START: until the point with all volumes is proven, and the prune after that has ended.
# shellcheck disable=SC2016 # jq's variables
await_night() {
  local end=$((SECONDS + 1800))
  say "$SECONDS s: $1"
  while sleep 2; do
    curl -fsS -o "$RESULTS/$1.json" "$API/work"
    ! query_jobs "$@" '$all[] | select(.code)' >&2 || fail "a job of $1 did not succeed" "$HINT"
    ! query_jobs "$@" '.running == [] and $last.prove.point == $last.backup.point
      and ([$last["volumes", "backup", "verify", "prove", "prune"].endedAt] | all and . == sort)' >/dev/null || break
    [ $SECONDS -lt $end ] || fail "$1 did not end within half an hour" "$HINT"
  done
  query_jobs "$@" '[{endedAt: $start}, $last["backup", "verify", "prove", "prune"]]
    | range(4) as $index | [$night, .[$index + 1].kind, .[$index, $index + 1].endedAt] | @tsv' >>"$RESULTS/phases.tsv"
  awk -v night="$1" '$1 == "VmHWM:" { print night "\t" $2 }' "/proc/$SERVICE/status" >>"$RESULTS/memory.tsv"
  check_point "$@"
}

# check_point NIGHT START: a night that has left something out would look fast.
check_point() {
  dr-restore show latest-proven --json >"$RESULTS/$1-point.json"
  jq -e --argjson tenths "$TENTHS" --argjson start "$2" '.manifest.sources.volumes.snapshots
    | map(select(.capturedAt[:19] >= ($start | todate)[:19])) | length == 10 * $tenths and ([.[].databases[]?] | length) == 50 * $tenths' \
    "$RESULTS/$1-point.json" >/dev/null || fail "the proven point of $1 lacks volumes or databases" "$HINT"
}

# timed RUN PHASE COMMAND...
timed() {
  local start="$EPOCHREALTIME"
  say "$SECONDS s: $1, $2"
  "${@:3}" >>"$RESULTS/$1.log" 2>&1 || fail "'${*:3}' exits with $?" "read $RESULTS/$1.log"
  printf '%s\t%s\t%s\t%s\n' "$1" "$2" "$start" "$EPOCHREALTIME" >>"$RESULTS/phases.tsv"
}

run_service() {
  local start="$EPOCHREALTIME"
  spawn service dr-service run
  SERVICE=$!
  await curl -fs "$API/work"
  await_night night-1 "$start"
  start="$EPOCHREALTIME"
  curl -fsS -H "Authorization: Bearer $(<page.token)" --json '{"kind": "backup"}' "$API/clusters/site/work"
  await_night night-2 "$start"
  kill "$SERVICE"
  wait "$SERVICE"
}

run_stock() {
  local phase script="$DR_ROOT/bench/contenders/restic-site.sh"
  timed restic-setup backup "$script" setup
  for phase in backup prove prune; do timed restic "$phase" "$script" "$phase"; done
  timed restic-restore volumes "$script" restore
  rm -r restored
}

restore_and_compare() {
  local claim node
  dr-restore status --json >"$RESULTS/status.json" || [ $? = 3 ]
  mkdir originals
  mv nodes/*/claim-* originals
  timed restore volumes dr-restore run latest-proven --inventory inventory.yaml --only volumes --yes
  while read -r _ claim node _; do
    step "comparing the restored $claim" "$HINT" diff -rq "originals/$claim" "nodes/$node/$claim"
  done <claims.tsv
}

create_machine
python3 "$DR_ROOT/bench/site/files.py" "$TENTHS" >claims.tsv
start_nodes
start_buckets
start_cluster
configure
run_service
run_stock
restore_and_compare
python3 "$DR_ROOT/bench/site/report.py" "$RESULTS" | tee "$RESULTS/results.md"
say "$SECONDS s: all restored files equal the originals"

#!/usr/bin/env bash
# Times the rebuild of five kubeadm control planes until every API server is ready: Dr against contenders/kubeadm-by-hand.sh.
# Usage: bench/kubeadm.sh [ROUNDS]    default 5; needs root, and about three minutes a round. Nothing else should run meanwhile.
# DR_PROGRAMS names a folder with both programs; without it the release is built.

# shellcheck source=bench/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"

ROUNDS="${1:-5}"
[[ "$ROUNDS" =~ ^[1-9][0-9]*$ ]] || fail "'$ROUNDS' is not a number of rounds" "use: bench/kubeadm.sh [ROUNDS]"
[ -n "${DR_PROGRAMS:-}" ] || "$DR_ROOT/eng/release.sh" --no-image
PROGRAMS="${DR_PROGRAMS:-$DR_ROOT/artifacts/release/dr}"
WORK="$DR_ROOT/bench/work/kubeadm"
PLANES=(1 2 3 4 5)
export LAB="$DR_ROOT/deploy/lab/kubeadm/lab" DR_LAB=dr-bench-kubeadm ETCDUTL="$DR_CACHE/etcd/3.5.16/etcdutl"
export XDG_STATE_HOME="$WORK/state" XDG_RUNTIME_DIR="/var/lib/$DR_LAB/ssh" AWS_EC2_METADATA_DISABLED=true

dr() { step "dr-$*" "read the error above" "$LAB" exec "$PROGRAMS/dr-$1" "${@:2}"; }

empty_machines() {
  "$LAB" wipe "${PLANES[@]}" 6
  "$LAB" up "${PLANES[@]}"
  sync
}

# Each contender prints its seconds.
by_hand() {
  local started=$EPOCHREALTIME
  step "the restore by hand" "read the error above" "$DR_ROOT/bench/contenders/kubeadm-by-hand.sh" point/etcd/snapshot.db point/kubeadm/keys.tar "${PLANES[@]}"
  seconds_since "$started"
}

# The run is killed at that point: joining the nodes and verifying the cluster have no counterpart in the script.
with_dr() {
  local started=$EPOCHREALTIME run
  "$LAB" exec "$PROGRAMS/dr-restore" run latest --inventory inventory.yaml --yes --verbose >run.log 2>&1 &
  run=$!
  until grep -q ' end kubeadm/api-servers 5 of 5' run.log; do
    kill -0 "$run" 2>/dev/null || fail "the restore ended before all API servers were ready" "read $WORK/run.log"
    sleep 0.2
  done
  seconds_since "$started"
  kill -KILL "$run"
  wait "$run" 2>/dev/null || true
}

trap '"$LAB" down' EXIT
"$LAB" down
rm -rf "$WORK"
mkdir -p "$WORK"
cd "$WORK"
"$LAB" cluster 5 >&2
(umask 077 && "$LAB" ssh 1 cat /etc/kubernetes/admin.conf >admin.conf)
dr service init --discover --kubeconfig admin.conf --name prod --store-directory "$WORK/store" --yes
dr service backup prod
dr restore fetch latest --to point
dr restore inventory latest --control-planes 10.78.0.11,10.78.0.12,10.78.0.13,10.78.0.14,10.78.0.15
# The inventory keeps the cluster's worker, which the script does not restore.
sed -i '/roles: \[worker\]/d' inventory.yaml

contenders=(by_hand with_dr)
for round in $(seq "$ROUNDS"); do
  for turn in 0 1; do
    contender="${contenders[(round + turn) % 2]}"
    empty_machines
    seconds="$("$contender")"
    record "$contender" "$seconds"
  done
done
compare with_dr by_hand

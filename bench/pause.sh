#!/usr/bin/env bash
# Measures how long volumes.pause freezes a busy MongoDB, against a freeze around a second pass of restic; see "A pause" in bench/README.md.
# Usage: bench/pause.sh [ROUNDS]    default 1; needs root. Nothing else should run meanwhile.
# DR_PROGRAMS names a folder with both programs; without it the release is built.

# shellcheck source=eng/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../eng/lib.sh"

ROUNDS="${1:-1}"
[[ "$ROUNDS" =~ ^[1-9][0-9]*$ ]] || fail "'$ROUNDS' is not a number of rounds" "use: bench/pause.sh [ROUNDS]"
is_root || fail "this benchmark creates namespaces, mounts and a cgroup" "run it as root"
[[ $DR_ROOT/ != /mnt/* && $DR_CACHE/ != /mnt/* ]] || fail "this benchmark hides /mnt" "move the checkout and DR_CACHE out of /mnt"
mkdir -p "$DR_ROOT/bench/work"
exec 8>"$DR_ROOT/bench/work/.lock"
flock -n 8 || fail "another benchmark is running" "wait until it finishes: concurrent runs distort each other's results"

"$DR_ROOT/eng/packages.sh" tests
"$DR_ROOT/eng/etcd.sh" 3.5.16
"$DR_ROOT/eng/kubernetes.sh" 1.34.3
"$DR_ROOT/eng/restic.sh"
"$DR_ROOT/eng/sshd.sh"
"$DR_ROOT/eng/nosql.sh" mongodb=8.0.23
[ -n "${DR_PROGRAMS:-}" ] || "$DR_ROOT/eng/release.sh" --no-image 8>&-
DR_PROGRAMS="$(realpath "${DR_PROGRAMS:-$DR_ROOT/artifacts/release/dr}")"
WORK="$DR_ROOT/bench/work/pause" RESULTS="$DR_ROOT/bench/work/results/pause"

# As in a container runtime, the name of the server's cgroup is the id of its container.
CONTAINER="$(openssl rand -hex 32)"
if [ -d /sys/fs/cgroup/freezer ]; then
  FREEZER="/sys/fs/cgroup/freezer/$CONTAINER/freezer.state" FROZEN=FROZEN THAWED=THAWED
else
  FREEZER="/sys/fs/cgroup/$CONTAINER/cgroup.freeze" FROZEN=1 THAWED=0
fi
export DR_PROGRAMS ROUNDS WORK RESULTS CONTAINER FREEZER FROZEN THAWED
rm -rf "$WORK" "$RESULTS"
mkdir -p "$WORK" "$RESULTS" "${FREEZER%/*}"

# After an interruption, the server may still be exiting.
clean_up() {
  local end=$((SECONDS + 60))
  echo "$THAWED" >"$FREEZER"
  while grep -q . "${FREEZER%/*}/cgroup.procs" && [ $SECONDS -lt $end ]; do sleep 0.2; done
  rm -rf "$WORK"
  rmdir "${FREEZER%/*}"
}
trap clean_up EXIT

# The script is process 1, so its end kills every server.
unshare --net --mount --pid --mount-proc --kill-child bash "$DR_ROOT/bench/pause/rounds.sh" | tee "$RESULTS/summary.md"

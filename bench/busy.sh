#!/usr/bin/env bash
# Measures what the rounds cost on a busy bbolt file and on a busy MinIO; see "Busy files" in bench/README.md.
# Usage: bench/busy.sh [ROUNDS]    default 3; needs root. Nothing else should run meanwhile.
# DR_PROGRAMS names a folder with both programs; without it the release is built.

# shellcheck source=eng/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../eng/lib.sh"

ROUNDS="${1:-3}"
[[ "$ROUNDS" =~ ^[1-9][0-9]*$ ]] || fail "'$ROUNDS' is not a number of rounds" "use: bench/busy.sh [ROUNDS]"
is_root || fail "this benchmark creates namespaces and mounts" "run it as root"
[[ $DR_ROOT/ != /mnt/* && $DR_CACHE/ != /mnt/* ]] || fail "this benchmark hides /mnt" "move the checkout and DR_CACHE out of /mnt"
mkdir -p "$DR_ROOT/bench/work"
exec 8>"$DR_ROOT/bench/work/.lock"
flock -n 8 || fail "another benchmark is running" "wait until it finishes: concurrent runs distort each other's results"

"$DR_ROOT/eng/packages.sh" tests
"$DR_ROOT/eng/etcd.sh" 3.5.16
"$DR_ROOT/eng/kubernetes.sh" 1.34.3
"$DR_ROOT/eng/restic.sh"
"$DR_ROOT/eng/sshd.sh"
"$DR_ROOT/eng/s3.sh" minio
[ -n "${DR_PROGRAMS:-}" ] || "$DR_ROOT/eng/release.sh" --no-image 8>&-
DR_PROGRAMS="$(realpath "${DR_PROGRAMS:-$DR_ROOT/artifacts/release/dr}")"
RESULTS="$DR_ROOT/bench/work/results/busy"
export DR_PROGRAMS ROUNDS RESULTS
rm -rf "$RESULTS"
mkdir -p "$RESULTS"

# The script is process 1, so its end kills every server.
unshare --net --mount --pid --mount-proc --kill-child bash "$DR_ROOT/bench/busy/rounds.sh" | tee "$RESULTS/summary.md"

#!/usr/bin/env bash
# Measures continuous.databases; see "PostgreSQL to any second" in bench/README.md.
# Usage: bench/wal.sh load | restore | memory | hourly | requests [ROUNDS]    default 5; needs root. Nothing else should run meanwhile.
#   load     the rate of pgbench against that beside pg_receivewal, and the time of a shutdown
#   restore  2 GiB with 1 GiB of WAL, against pgBackRest
#   memory   the service with 30 databases; a round is a minute
#   hourly   the bytes and the time of hourly backups of 2 GiB, against pgBackRest; a round is a simulated hour
#   requests what 30 databases cost in a bucket; a round is a minute
# DR_PROGRAMS names a folder with both programs; without it the release is built.

# shellcheck source=eng/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../eng/lib.sh"

PART="${1:-}" ROUNDS="${2:-5}"
[[ "$PART $ROUNDS" =~ ^(load|restore|memory|hourly|requests)\ [1-9][0-9]*$ ]] ||
  fail "'$*' is not a part and a number of rounds" "use: bench/wal.sh load | restore | memory | hourly | requests [ROUNDS]"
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
[[ ! $PART =~ memory|requests ]] || "$DR_ROOT/eng/s3.sh" minio
[ "$PART" != hourly ] || "$DR_ROOT/eng/pgbackrest.sh"
[ -n "${DR_PROGRAMS:-}" ] || "$DR_ROOT/eng/release.sh" --no-image 8>&-
DR_PROGRAMS="$(realpath "${DR_PROGRAMS:-$DR_ROOT/artifacts/release/dr}")"
WORK="$DR_ROOT/bench/work/wal" RESULTS="$DR_ROOT/bench/work/results/wal-$PART"
export DR_PROGRAMS PART ROUNDS WORK RESULTS
rm -rf "$WORK" "$RESULTS"
mkdir -p "$WORK" "$RESULTS"
trap 'rm -rf "$WORK"' EXIT

# The script is process 1, so its end kills every server.
unshare --net --mount --ipc --pid --mount-proc --kill-child bash "$DR_ROOT/bench/wal/rounds.sh" | tee "$RESULTS/summary.md"

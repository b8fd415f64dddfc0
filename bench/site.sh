#!/usr/bin/env bash
# Runs the service through two nights of a site with 100 claims and restores them, against stock restic; see "A site" in bench/README.md.
# Usage: bench/site.sh [--tenth | --million | --year]    one round; needs root and 6 GiB of memory. Nothing else should run meanwhile.
#   --tenth    a tenth of the namespaces, claims and files
#   --million  only the backup of one volume with a million files, in three rounds; see "A million files"
#   --year     only `status` for 200 namespaces with a year of backups, in five rounds
# DR_PROGRAMS names a folder with both programs; without it the release is built.

# shellcheck source=eng/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../eng/lib.sh"

SCRIPT=nights.sh
case "$*" in
  "") TENTHS=10 RESULTS="$DR_ROOT/bench/work/results/site" ;;
  --tenth) TENTHS=1 RESULTS="$DR_ROOT/bench/work/results/site-tenth" ;;
  --million) SCRIPT=large-volume.sh RESULTS="$DR_ROOT/bench/work/results/million" ;;
  --year) SCRIPT=year.sh RESULTS="$DR_ROOT/bench/work/results/year" ;;
  *) fail "the arguments are not valid" "use: bench/site.sh [--tenth | --million | --year]" ;;
esac
is_root || fail "this benchmark creates namespaces and mounts" "run it as root"
[[ $DR_ROOT/ != /mnt/* && $DR_CACHE/ != /mnt/* ]] || fail "this benchmark hides /mnt" "move the checkout and DR_CACHE out of /mnt"
mkdir -p "$DR_ROOT/bench/work"
exec 8>"$DR_ROOT/bench/work/.lock"
flock -n 8 || fail "another benchmark is running" "wait until it finishes: concurrent runs distort each other's results"

"$DR_ROOT/eng/packages.sh" tests
"$DR_ROOT/eng/etcd.sh" 3.5.16
"$DR_ROOT/eng/kubernetes.sh" 1.34.3
"$DR_ROOT/eng/s3.sh" minio
"$DR_ROOT/eng/restic.sh"
"$DR_ROOT/eng/sshd.sh"
[ -n "${DR_PROGRAMS:-}" ] || "$DR_ROOT/eng/release.sh" --no-image 8>&-
DR_PROGRAMS="$(realpath "${DR_PROGRAMS:-$DR_ROOT/artifacts/release/dr}")"
export DR_PROGRAMS TENTHS RESULTS
rm -rf "$RESULTS"
mkdir -p "$RESULTS"

# The script is process 1, so its end kills every server.
exec unshare --net --mount --pid --mount-proc --kill-child bash "$DR_ROOT/bench/site/$SCRIPT"

#!/usr/bin/env bash
# Rolls back a volume of which 1 % differs over a slow link, beside an earlier release; see "A rollback" in bench/README.md.
# Usage: bench/difference.sh [ROUNDS]    default 3; needs root. Nothing else should run meanwhile.
# DR_PROGRAMS names a folder with both programs; without it the release is built.

# shellcheck source=bench/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"

ROUNDS="${1:-3}"
[[ "$ROUNDS" =~ ^[1-9][0-9]*$ ]] || fail "'$ROUNDS' is not a number of rounds" "use: bench/difference.sh [ROUNDS]"
"$DR_ROOT/eng/s3.sh" minio
# The last release that staged a whole copy.
RELEASE=386cf6da
EARLIER="$("$DR_ROOT/eng/released.sh" $RELEASE)"
# shellcheck source=bench/gitea-lab.sh
source "$DR_ROOT/bench/gitea-lab.sh" difference

FILES=/srv/media/bulk
BUCKET=("$LAB" exec "${LAB%/*}/bucket.sh")
export AWS_ACCESS_KEY_ID=lab-bucket AWS_SECRET_ACCESS_KEY=lab-bucket

digest() { "$LAB" ssh 1 "cd $FILES && cksum ./* | cksum"; }

# measure NAME
measure() {
  "$LAB" ssh 1 "rm -rf /srv/media.before-*; cd $FILES && ls | shuf -n 82 | while read -r file; do head -c 256K /dev/urandom >\$file; done"
  sync
  local started=$EPOCHREALTIME sent
  sent=$("${BUCKET[@]}" sent)
  dr restore rollback namespace/media --from latest --kubeconfig admin.conf --yes
  record "$1" "$(seconds_since "$started")"
  record "$1, MiB" $((($("${BUCKET[@]}" sent) - sent) >> 20))
  [ "$(digest)" = "$GOOD" ] || fail "the files are not back" "read $RESULTS/dr.log"
}

"${BUCKET[@]}" serve "$WORK/buckets" &
"$LAB" exec curl -fs --retry 60 --retry-all-errors --retry-delay 1 http://127.0.0.1:9000/minio/health/cluster
"${LAB%/*}/application.sh" media 1 hostPath 1 >&2
"$LAB" ssh 1 "mkdir $FILES && head -c 2G /dev/urandom | split -b 256K -a 3 - $FILES/"
GOOD="$(digest)"
PROGRAMS=$EARLIER dr service init --discover --kubeconfig admin.conf --name prod --store-s3 s3://points/dr --store-endpoint http://127.0.0.1:9000 --yes
PROGRAMS=$EARLIER dr service backup prod
"${BUCKET[@]}" limit 160mbit

# The earlier release goes first, because it need not read what a later one has stored.
for _ in $(seq "$ROUNDS"); do PROGRAMS=$EARLIER measure $RELEASE; done
for _ in $(seq "$ROUNDS"); do measure rollback; done
{
  compare rollback $RELEASE
  echo "Downloaded: $(median 'rollback, MiB') MiB, and $(median "$RELEASE, MiB") MiB by $RELEASE"
} | tee "$RESULTS/summary.md"

#!/usr/bin/env bash
# Rebuilds a site with Gitea over a slow link, without and with a large volume; see "A rebuild with a large volume" in bench/README.md.
# Usage: bench/rebuild.sh    one round; needs root. Nothing else should run meanwhile.
# DR_PROGRAMS names a folder with both programs; without it the release is built.

# shellcheck source=bench/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
"$DR_ROOT/eng/s3.sh" minio
# shellcheck source=bench/gitea-lab.sh
source "$DR_ROOT/bench/gitea-lab.sh" rebuild

# Five minutes.
MEGABYTES=1200 RATE=32mbit
BUCKET=("$LAB" exec "${LAB%/*}/bucket.sh")
export AWS_ACCESS_KEY_ID=lab-bucket AWS_SECRET_ACCESS_KEY=lab-bucket

row() { printf '| %s | %.0f %s |\n' "$@" | tee -a "$RESULTS/summary.md"; }
sent() { echo $((($("${BUCKET[@]}" sent) - SENT) / 1000000)); }
answered() { awk -v start="$STARTED" 'NR == 1 { print $1 - start }' answers; }

lose_site() {
  "$LAB" wipe 1 2
  "$LAB" up 1 2
  "$LAB" load-image gitea 1
  "$LAB" load-image postgres 2
  sync
}

# start_run POINT
start_run() {
  probe | head -n 1 >answers &
  STARTED=$EPOCHREALTIME SENT=$("${BUCKET[@]}" sent)
  "$LAB" exec "$PROGRAMS/dr-restore" run "$1" --inventory new.yaml --yes >>"$RESULTS/dr.log" 2>&1 &
  RUN=$!
}

"${BUCKET[@]}" serve "$WORK/buckets" &
"$LAB" exec curl -fs --retry 60 --retry-all-errors --retry-delay 1 http://127.0.0.1:9000/minio/health/cluster
dr service init --discover --kubeconfig admin.conf --name prod --store-s3 s3://points/dr --store-endpoint http://127.0.0.1:9000 --yes
small=$("$LAB" exec "$PROGRAMS/dr-service" backup prod --json --quiet | jq -r .id)
"${LAB%/*}/application.sh" media 2 hostPath $MEGABYTES >&2
digest=$("$LAB" ssh 2 sha256sum /srv/media/content)
dr service backup prod
lose_site >&2
"${BUCKET[@]}" limit $RATE
dr service prove prod
# No service stores the changes, which is a finding.
"$LAB" exec "$PROGRAMS/dr-restore" status --json >"$RESULTS/status.json" || true
row "the prediction for the last application" "$(jq -e '.clusters[0].restoreSeconds' "$RESULTS/status.json")" s
dr restore inventory latest --control-planes 10.78.0.11 --workers 10.78.0.12 --to new.yaml

start_run "$small"
wait $RUN || fail "the rebuild failed" "read $RESULTS/dr.log"
row "Gitea answers, without the large volume" "$(answered)" s
others=$(sent)

lose_site >&2
start_run latest
until [ "$(sent)" -ge $((others + MEGABYTES / 2)) ]; do
  kill -0 $RUN || fail "the rebuild has ended early" "read $RESULTS/dr.log"
  sleep 1
done
kill -KILL $RUN
[ -s answers ] || fail "Gitea did not answer before the kill" "read $RESULTS/dr.log"
row "Gitea answers, with it" "$(answered)" s
runs=("$XDG_STATE_HOME"/dr/runs/run-*)
dr restore resume "${runs[-1]##*/}"
row "the whole rebuild, with the kill" "$(seconds_since "$STARTED")" s
row "sent again" $(($(sent) - others - MEGABYTES)) MB
[ "$("$LAB" ssh 2 sha256sum /srv/media/content)" = "$digest" ] || fail "the large volume differs" "read $RESULTS/dr.log"

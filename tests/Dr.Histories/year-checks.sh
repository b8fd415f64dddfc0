# shellcheck shell=bash
# Sourced by site.sh: what a year asks of Dr, and how it reads the results.

# read_restored CLAIM STATE...: as read_files, of what Dr restores.
read_restored() {
  rm -rf volumes/restored
  mkdir volumes/restored
  dr-restore get "${@:2}" "volumes:$1" | tar -x -C volumes/restored
  read_files restored | cksum
}

# roll_back TIME: Dr creates the pod again, and waits until it is ready.
roll_back() {
  stop_postgres
  dr-restore rollback namespace/shop --at "$1" --wait 1m --yes &
  await api "$PODS/db"
  run_postgres
  VOLUME=shop-db run_pod db 1
  wait $!
}

read_restored_orders() { dr-restore sql "$@" shop --quiet -- -Atc "$ORDERS"; }

# is_covered TIME: whether the stored log of the database continues a backup, and reaches that time.
is_covered() { dr-restore list --json | jq -e --arg time "$1" 'any(.covered[]; .source == "shop/db:/pgdata" and .until >= $time)'; }

is_idle() { curl -fsS -H "Authorization: Bearer $(<page.token)" http://127.0.0.1:8420/api/v1/clusters/site | jq -e '.running == []'; }

# has_hourly_capture TIME: whether a capture of the shop has begun since then, and has ended.
has_hourly_capture() { [[ $(find primary/site/volumes/captures/points/shop -name '*.jsonl' | cut -d _ -f 2 | sort | tail -n 1) > $1 ]]; }

# is_logged TIME: whether the capture of the shop with that moment relies on the log of its database.
is_logged() { grep -qF "\"moment\":\"${1:0:19}" primary/site/volumes/captures/points/shop/*_logged_*; }

# has_ended_night TIME: prints the newest point, if it is not older, awaits no namespace, and its proof and the prune have ended.
has_ended_night() {
  local point
  point=$(find primary/site/points -name manifest.json | cut -d / -f 4 | sort | tail -n 1)
  [[ $point > $1 ]] && jq -e '.sources.volumes.captures.pending == []' "primary/site/points/$point/manifest.json" >/dev/null &&
    sed -n "/prove of site.*$point/,\$p" logs/service.log | grep -qE 'prune of site (done|failed)' && echo "$point"
}

await_night() {
  local end=$((SECONDS + 150))
  until has_ended_night "$1"; do
    [ $SECONDS -lt $end ] || { echo "the jobs of the night have not ended" >&2 && return 1; }
    sleep 0.5
  done
}

# list_unexplained SHOWN: prints what the store, the state directory and the nodes keep, although no rule does and status does not show it.
list_unexplained() {
  local store=primary/site named newest file
  # A month has one point, and a second one if an application was broken in that. The last state of a claim stays for 30 days.
  find $store/points -name manifest.json -mtime +45 | cut -d / -f 4 | while read -r point; do [[ $1 == *$point* ]] || echo "$point"; done |
    cut -c 1-6 | sort | uniq -c | awk '$1 > 2 || NR > 4 {print "points of", $2}'
  named=$(cat $store/points/*/manifest.json $store/volumes/captures/points/*/*)
  # A capture leaves the snapshots of its passes to the next prune.
  newest=$(find $store/points -name manifest.json | sort | tail -n 1)
  for file in "$store"/volumes/namespaces/*/volumes/snapshots/*; do [[ $named == *"${file##*/}"* || $file -nt $newest ]] || echo "$file"; done
  for file in "$store"/volumes/namespaces/*/volumes; do
    [ -n "$(find "$file" -path '*/snapshots/*' -type f)" ] || find "$file" -type f ! -name config ! -path '*/keys/*'
  done
  # The guards against older prunes are segments too.
  find $store/volumes/captures $store/segments -type f -mtime +45 ! -path "*/retention-rules/*"
  find $store/leases -type f -mtime +75
  for file in state/indexes/site/*; do api "/api/v1/namespaces/${file##*/}" >/dev/null 2>&1 || echo "$file"; done
  [[ $1 == *state/runs* ]] || find state/runs -maxdepth 1 -mtime +31 2>/dev/null || true
  du -sm --exclude=runs --exclude=proof state | awk '$1 > 10'
  # Each restore leaves a marker of one line for each volume.
  find hosts/node? -type f ! -name restic ! -name 'dr-node.*' ! \( -path '*/restored-volumes/*' -size -100c \) -mmin +2
  find volumes -maxdepth 2 \( -name '*.before-*' -o -name '.dr-*' \) | while read -r file; do
    [[ $1 == *"$file"* ]] || echo "$file"
  done
}

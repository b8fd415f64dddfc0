# shellcheck shell=bash
# Sourced by rounds.sh: the parts that measure the captures of schedule.volumes.

CAPTURES=store/site/volumes/captures/points
# Of the 13.7 million accounts, 0.5 % change in each simulated hour.
TRANSACTIONS_OF_CLIENT=17125

count_captures() { find "$CAPTURES" -name '*.jsonl' | wc -l; }
has_more_captures() { [ "$(count_captures)" -gt "$1" ]; }
stored_mebibytes() { du -sm --apparent-size --total "$@" | tail -n 1 | cut -f 1; }

# Lets schedule.volumes fall due once, after the reload has settled. Sets $due.
schedule_capture() {
  due=$((EPOCHSECONDS + 15))
  sed -i -E "s/(volumes: '[^']*', )?backup: never/volumes: '$(date -u -d "@$due" '+%-S %-M %-H') * * ?', backup: never/" dr.yaml
  # shellcheck disable=SC2154 # set by start_dr
  kill -HUP "$follower"
}

hourly_with_dr() {
  local before newest
  before="$(count_captures)"
  schedule_capture
  await has_more_captures "$before"
  newest="$(find "$CAPTURES" -name '*.jsonl' | sort | tail -n 1)"
  cp "$newest" "$RESULTS"
  record dr "$(date -r "$newest" +%s.%N | awk -v due="$due" '{ printf "%.1f", $1 - due }')"
}

hourly_with_pgbackrest() {
  local started="$EPOCHREALTIME"
  backrest local backup --type=incr
  record pgbackrest "$(seconds_since "$started")"
}

add_files() { head -c 1M /dev/urandom | split -b 100K - "nodes/1/db1/upload-$1-"; }

# Both tools back up the same server, so they store the same WAL.
measure_hourly() {
  local round turn load contenders=(dr pgbackrest)
  create_archiving_site
  as_postgres sed -i '1a repo1-bundle=y\nrepo1-block=y' postgres/local.conf
  add_files 0
  start_dr
  backrest local backup
  for round in $(seq "$ROUNDS"); do
    run pgbench -n -c 4 -t "$TRANSACTIONS_OF_CLIENT"
    add_files "$round"
    spawn load pgbench -n -R 20 -T 3600
    load=$!
    for turn in 0 1; do
      backrest local check
      catch_up
      "hourly_with_${contenders[(round + turn) % 2]}"
    done
    kill "$load"
  done
  backrest local check
  catch_up
  compare "${contenders[@]}"
  printf '\n%s of the %s captures cost only the log.\n' "$(find "$CAPTURES" -name '*_logged_*' | wc -l)" "$ROUNDS"
  printf '\n| MiB | backups | WAL | all |\n| --- | --- | --- | --- |\n'
  echo "| Dr | $(stored_mebibytes store/site/{points,volumes}) | $(stored_mebibytes store/site/streams) | $(stored_mebibytes store) |"
  echo "| $(pgbackrest version) | $(stored_mebibytes postgres/repository/backup) |" \
    "$(stored_mebibytes postgres/repository/archive) | $(stored_mebibytes postgres/repository) |"
}

# print_cost NAME COMMAND...: a row with the requests and the growth of the bucket while the command runs.
print_cost() {
  local lines bytes started="$EPOCHREALTIME"
  lines="$(wc -l <"$RESULTS/requests.tsv")" bytes="$(bucket_bytes)"
  "${@:2}" >&2
  tail -n "+$((lines + 1))" "$RESULTS/requests.tsv" | tee "$RESULTS/$1.tsv" |
    awk -v name="$1" -v seconds="$(seconds_since "$started")" -v bytes=$(($(bucket_bytes) - bytes)) '
      $2 == "PUT" || $2 == "POST" || $3 ~ /list-type/ { writes++; next }
      { reads++ }
      END { printf "| %s | %.0f s | %d | %d | %.2f MiB |\n", name, seconds, writes, reads, bytes / 2 ^ 20 }'
}

# Bypasses the proxy, which counts the requests.
bucket() { MC_HOST_site=http://benchmark:benchmark@127.0.0.1:9000 mc "$@"; }
bucket_bytes() { bucket du --json site/points | jq .size; }
has_captured_all() { [ "$(tail -n "+$1" "$RESULTS/service.log" | grep -c 'volume backup of site/')" -ge 30 ]; }

capture_all() {
  await has_captured_all $(($(wc -l <"$RESULTS/service.log") + 1))
}

measure_requests() {
  local port
  create_site 30 'shared_buffers = 16MB' 'fsync = off'
  start_buckets
  for port in {5501..5530}; do run pgbench -i -q -p "$port"; done
  start_dr
  printf '| 30 databases | time | PUT and LIST | GET and HEAD | stored |\n| --- | --- | --- | --- | --- |\n'
  sleep 30
  print_cost idle sleep $((60 * ROUNDS))
  for port in {5501..5530}; do spawn "load-$port" pgbench -n -p "$port" -R 1 -T 3600; done
  sleep 30
  print_cost busy sleep $((60 * ROUNDS))
  schedule_capture
  sleep 13
  print_cost captures capture_all
  print_cost history dr-restore history namespace/app1
  printf '\n%s captures cost only the log.\n' "$(bucket find site/points --name '*_logged_*' | wc -l)"
}

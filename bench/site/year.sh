# shellcheck shell=bash
# Started by bench/site.sh in namespaces of its own. Times `status` for 200 namespaces with a year of backups.

# shellcheck source=eng/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../eng/lib.sh"
# shellcheck source=bench/site/servers.sh
source "$DR_ROOT/bench/site/servers.sh"

ROUNDS=5

take_real_point() {
  sed 's|^store: .*|store: {file: {directory: real}}|' dr.yaml >real.yaml
  mkdir real
  step "the backup" "read the error above" dr-service backup site --config real.yaml
  dr-service prove site --config real.yaml >"$RESULTS/prove.log" 2>&1 || [ $? = 3 ]
}

# store_year PREFIX HOURS
store_year() {
  python3 "$DR_ROOT/bench/site/year.py" real/site "$1/site" keys/signing.key "$2"
  step "the upload" "read $RESULTS/minio.log" \
    env MC_HOST_site=http://benchmark:benchmark@127.0.0.1:9000 mc cp --quiet --recursive "$1" site/points/
  sed -i "s|^store: {prefix: [a-z]*|store: {prefix: $1|" dr.yaml
}

# time_status PREFIX: each round has an empty state directory.
time_status() {
  local started requests
  for _ in $(seq "$ROUNDS"); do
    rm -rf state
    requests="$(wc -l <"$RESULTS/requests.tsv")"
    started="$EPOCHREALTIME"
    dr-restore status --json >"$RESULTS/$1.json" || [ $? = 3 ]
    echo "$started $EPOCHREALTIME $(($(wc -l <"$RESULTS/requests.tsv") - requests))"
    jq -e '.clusters[0].applications | map(select(.state == "protected")) | length == 200' "$RESULTS/$1.json" >/dev/null ||
      fail "status does not show 200 protected applications" "read $RESULTS/$1.json"
  done >rounds.txt
  awk '{ printf "%.2f %d\n", $2 - $1, $3 }' rounds.txt | sort -n |
    awk -v name="$1" -v objects="$(find "$1" -type f | wc -l)" '{ time[NR] = $1; requests = $2 }
      END { printf "| %s | %d | %d | %s s | %s to %s |\n", name, objects, requests, time[(NR + 1) / 2], time[1], time[NR] }'
}

enter_site
create_machine
mkdir -p nodes/{1,2,3,4} nodes/1/data
echo text >nodes/1/data/file
printf 'team-000\tdata\t1\tfiles\n' >claims.tsv
start_nodes
start_buckets
start_cluster
configure
take_real_point
printf '| backups | objects | requests | status | range |\n| --- | --- | --- | --- | --- |\n' >"$RESULTS/results.md"
store_year nightly 0
time_status nightly >>"$RESULTS/results.md"
store_year hourly 48
time_status hourly >>"$RESULTS/results.md"
cat "$RESULTS/results.md"

# shellcheck shell=bash
# Run by bench/pause.sh, in new namespaces. The volume and Dr's directory on the node are on a disk, and the stores are in memory.

# shellcheck source=bench/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
# shellcheck source=bench/site/servers.sh
source "$DR_ROOT/bench/site/servers.sh"

MONGODB="$DR_CACHE/nosql/mongodb-8.0.23/bin"
WRITER="$DR_ROOT/bench/pause/writer.py"
VOLUME=/mnt/nodes/1/mongodb
SLOW_MIB=10
TARGET_MS=1000

run() { step "$*" "read the error above" "$@"; }

# With a checkpoint every 5 s instead of 60, the collection's file changes during each first pass, as that of a larger database does.
start_mongodb() {
  spawn mongodb sh -c "echo 0 >${FREEZER%/*}/cgroup.procs && exec \"\$@\"" mongodb "$MONGODB/mongod" --dbpath "$VOLUME" --nounixsocket --syncdelay 5
  run kubectl -n shop create serviceaccount default
  run kubectl -n shop run mongodb --image=mongodb \
    --overrides='{"spec": {"nodeName": "node1", "volumes": [{"name": "data", "persistentVolumeClaim": {"claimName": "mongodb"}}]}}'
  run kubectl -n shop patch pod mongodb --subresource=status --type=merge \
    -p "status: {phase: Running, containerStatuses: [{name: mongodb, containerID: 'containerd://$CONTAINER', state: {running: {}}}]}"
  run python3 "$WRITER" fill
}

# with_dr [MIB_PER_SECOND]
with_dr() {
  cat >dr.yaml <<YAML
clusters:
  - name: site
    recipients: [$(age-keygen -y keys/identity.age)]
    volumes: {kubeconfig: admin.conf, directory: /mnt/disk/dr, pause: [{claim: mongodb}]}
    proof: {databaseServers: [$MONGODB]}
store: {file: {directory: store}${1:+, bandwidth: $1MiB}}
signing: {key: keys/signing.key, trusted: [keys/signing.pub.pem]}
identities: [keys/identity.age]
state: state
YAML
  rm -rf store state
  mkdir store
  run dr-service backup site
}

# with_restic [MIB_PER_SECOND]
with_restic() {
  local restic=(env RESTIC_PASSWORD=benchmark restic --repo stock --limit-upload $((${1:-0} * 1024)))
  rm -rf stock
  run "${restic[@]}" init
  # It exits with 3 if a file has vanished.
  "${restic[@]}" backup --quiet "$VOLUME" || [ $? = 3 ]
  echo "$FROZEN" >"$FREEZER"
  run "${restic[@]}" backup "$VOLUME"
  echo "$THAWED" >"$FREEZER"
}

without_backup() { sleep 6; }

# measure NAME COMMAND...: records the milliseconds for which the server was frozen, and those of the longest write.
measure() {
  local writer pause longest
  rm -f writing
  python3 "$WRITER" measure writing "$FREEZER" >measured &
  writer=$!
  await test -e writing
  "${@:2}"
  rm writing
  wait "$writer"
  read -r pause longest <measured
  record "$1, frozen" "$pause"
  record "$1, longest write" "$longest"
}

# measure_dr NAME [MIB_PER_SECOND]: only a point that is paused counts. That of the last round is also proven.
measure_dr() {
  measure "$1" with_dr "${@:2}"
  dr-restore show latest --json | tee "$RESULTS/point.json" | jq -e '.manifest.sources.volumes.snapshots[0].consistency == "paused"' >/dev/null ||
    fail "the snapshot is not paused" "read $RESULTS/point.json"
  [ "$round" = "$ROUNDS" ] || return 0
  sed -i 's/, bandwidth: [0-9]*MiB//' dr.yaml
  dr-service prove site --json 2>"$RESULTS/proof.log" | tee "$RESULTS/proof.json" | jq -e '[.rows[] | select(.database).state] == ["compared"]' >/dev/null ||
    fail "the database has not passed its proof" "read $RESULTS/proof.json"
}

highest() { printf %s "${results[$1]}" | sort -n | tail -n 1; }

print_summary() {
  local name target
  printf '| | frozen, median | frozen, at most | longest write | target |\n| --- | --- | --- | --- | --- |\n'
  for name in {Dr,restic}", "{fast,slow}" store" "no backup"; do
    target=
    if [[ $name == Dr* ]]; then
      target="$TARGET_MS ms"
      [ "$(highest "$name, frozen")" -lt $TARGET_MS ] || target+=", missed"
    fi
    printf '| %s | %.0f ms | %d ms | %d ms | %s |\n' \
      "$name" "$(median "$name, frozen")" "$(highest "$name, frozen")" "$(highest "$name, longest write")" "$target"
  done
}

enter_site
# A frozen process cannot be killed.
trap 'echo "$THAWED" >"$FREEZER"' EXIT
create_machine
mkdir nodes
mount --bind "$WORK" nodes
mkdir -p "$VOLUME" nodes/{2,3,4}
printf 'shop\tmongodb\t1\n' >claims.tsv
start_nodes
start_cluster
start_mongodb
run dr-service keygen --to keys

measure "no backup" without_backup
for round in $(seq "$ROUNDS"); do
  measure_dr "Dr, fast store"
  measure "restic, fast store" with_restic
  measure_dr "Dr, slow store" $SLOW_MIB
  measure "restic, slow store" with_restic $SLOW_MIB
done
print_summary

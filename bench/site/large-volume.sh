# shellcheck shell=bash
# Started by bench/site.sh in namespaces of its own. Times the backup of one volume with a million files against stock restic.

# shellcheck source=bench/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
# shellcheck source=bench/site/servers.sh
source "$DR_ROOT/bench/site/servers.sh"

ROUNDS=3
VOLUME=nodes/1/large

write_files() {
  mkdir -p nodes/{1,2,3,4}
  PYTHONPATH="$DR_ROOT/bench/site" python3 -Bc "import files, pathlib; files.write_files(pathlib.Path('$VOLUME'), 1_000_000, 500)"
  printf 'team\tlarge\t1\tfiles\n' >claims.tsv
}

# Only the volume is captured, and both sides write to a directory.
configure_volume() {
  dr-service keygen --to keys >keygen.log 2>&1
  mkdir store
  cat >dr.yaml <<YAML
clusters: [{name: site, recipients: [$(age-keygen -y keys/identity.age)], volumes: {kubeconfig: admin.conf, directory: /mnt/disk/dr}}]
store: {file: {directory: store}}
signing: {key: keys/signing.key, trusted: [keys/signing.pub.pem]}
identities: [keys/identity.age]
state: state
YAML
}

with_dr() { step "dr-service backup" "read the error above" dr-service backup site; }

# With a warm cache, without SSH, and without the scan that only estimates the size.
with_restic() { step "restic backup" "read the error above" restic backup --quiet --no-scan "$VOLUME"; }

unchanged() { true; }

one_file_changed() { head -c 500 /dev/urandom >"$VOLUME/0/0/0.bin"; }

# time_rounds CHANGE: runs it before each round.
time_rounds() {
  local round turn started contenders=(with_dr with_restic)
  results=()
  for round in $(seq "$ROUNDS"); do
    "$1"
    for turn in 0 1; do
      started="$EPOCHREALTIME"
      "${contenders[(round + turn) % 2]}"
      record "${contenders[(round + turn) % 2]}" "$(seconds_since "$started")"
    done
  done
  printf '\n%s\n\n' "$1"
  compare "${contenders[@]}"
}

# The peak memory of dr-node in MiB, in a backup of its own, because watching it takes CPU time.
measure_memory() {
  local backup
  with_dr &
  backup=$!
  while kill -0 "$backup" 2>/dev/null; do
    grep -ls '^Name:.dr-node' /proc/[0-9]*/status | xargs -r grep -hs '^VmHWM' || true
    sleep 0.1
  done >memory.txt
  wait "$backup"
  awk '$2 > peak { peak = $2 } END { printf "%.0f", peak / 1024 }' memory.txt
}

enter_site
export RESTIC_REPOSITORY=/mnt/repository RESTIC_PASSWORD=benchmark
create_machine
write_files
start_nodes
start_cluster
configure_volume
restic init --quiet
with_dr
with_restic
{
  time_rounds unchanged
  time_rounds one_file_changed
  one_file_changed
  memory="$(measure_memory)"
  printf '\ndr-node used at most %s MiB.\n' "$memory"
} | tee "$RESULTS/report.md"

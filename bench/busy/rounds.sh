# shellcheck shell=bash
# Run by bench/busy.sh, in new namespaces. The volumes and the store are in memory.

# shellcheck source=bench/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
# shellcheck source=bench/site/servers.sh
source "$DR_ROOT/bench/site/servers.sh"

WRITER="$DR_ROOT/bench/busy/writer.py"

run() { step "$*" "read the error above" "$@"; }

start_bbolt() {
  spawn bbolt etcd --data-dir nodes/1/bbolt --listen-client-urls http://127.0.0.1:3379 --advertise-client-urls http://127.0.0.1:3379 \
    --wal-dir bbolt-wal --listen-peer-urls http://127.0.0.1:3380 --backend-batch-interval 10ms
  await curl -fsS http://127.0.0.1:3379/health
  run python3 "$WRITER" bbolt fill
}

start_minio() {
  spawn minio env MINIO_ROOT_USER=benchmark MINIO_ROOT_PASSWORD=benchmark MINIO_BROWSER=off MINIO_UPDATE=off \
    minio server --quiet --address 127.0.0.1:9000 nodes/1/minio
  export MC_HOST_site=http://benchmark:benchmark@127.0.0.1:9000
  await mc mb --ignore-existing site/objects
  run mc anonymous set upload site/objects
  run python3 "$WRITER" minio fill
}

# The kernel adds the counters of ended processes to their parent, which is sshd.
node_reads() { awk '$1 == "rchar:" { printf "%d\n", $2 / 1048576 }' "/proc/$(pgrep -of 'ListenAddress 127.0.1.1')/io"; }

# measure NAME: prints a row for each first backup of that namespace, while its writer runs.
measure() {
  local writer round reads started seconds
  spawn "$1-writer" python3 "$WRITER" "$1" write
  writer=$!
  for round in $(seq "$ROUNDS"); do
    rm -rf store state
    mkdir store
    sed "s/NAMESPACE/$1/" template.yaml >dr.yaml
    reads="$(node_reads)" started="$EPOCHREALTIME"
    dr-service backup site >"$RESULTS/$1-$round.log" 2>&1 || [ $? = 3 ] || fail "the backup failed" "read $RESULTS/$1-$round.log"
    seconds="$(seconds_since "$started")"
    sleep 2
    echo "| $1 | $(du -sm --apparent-size "nodes/1/$1" | cut -f 1) MiB | $(($(node_reads) - reads)) MiB | $seconds s |" \
      "$(dr-restore show latest --json | jq -r '.manifest.sources.volumes.snapshots[0].consistency') |"
  done
  kill "$writer" || fail "the writer has ended early" "read $RESULTS/$1-writer.log"
}

enter_site
create_machine
mkdir -p nodes/1/{bbolt,minio} nodes/{2,3,4}
printf '%s\t%s\t1\n' bbolt bbolt minio minio >claims.tsv
start_nodes
start_cluster
run dr-service keygen --to keys
cat >template.yaml <<YAML
clusters:
  - name: site
    recipients: [$(age-keygen -y keys/identity.age)]
    volumes: {kubeconfig: admin.conf, directory: /mnt/disk/dr, include: [{namespace: NAMESPACE}]}
store: {file: {directory: store}}
signing: {key: keys/signing.key, trusted: [keys/signing.pub.pem]}
identities: [keys/identity.age]
state: state
YAML

printf '| volume | size | the node read | time | consistency |\n| --- | --- | --- | --- | --- |\n'
start_bbolt
measure bbolt
start_minio
measure minio

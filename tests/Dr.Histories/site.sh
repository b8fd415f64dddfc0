# shellcheck shell=bash
# The site of a history, and the commands that change and read it with stock tools. Every command of a history runs with these functions.
# The history has its own network, mount and process namespaces. /mnt is its working directory, and disappears with it.

set -euo pipefail
umask 077
unset http_proxy https_proxy HTTP_PROXY HTTPS_PROXY ALL_PROXY all_proxy
export HOME=/mnt/home TMPDIR=/mnt/tmp KUBECONFIG=/mnt/admin.conf DR_CONFIG=/mnt/dr.yaml AWS_EC2_METADATA_DISABLED=true NO_COLOR=1 COLUMNS=100000
# Short-lived .NET processes spend much of their CPU time compiling.
export DOTNET_EnableWriteXorExecute=0 DOTNET_TC_CallCounting=0 DOTNET_ThreadPool_UnfairSemaphoreSpinLimit=0 DOTNET_EnableDiagnostics=0
export PATH=/mnt/clock/bin:$DR_PROGRAMS:/mnt/slow/bin:$DR_CACHE/etcd/3.5.16:$DR_CACHE/kubernetes/1.34.3/bin:$DR_CACHE/mariadb/10.11/bin:$DR_CACHE/restic/bin:/usr/sbin:/usr/bin
# shellcheck source=tests/Dr.Histories/ledger.sh
source "$(dirname "${BASH_SOURCE[0]}")/ledger.sh"
# shellcheck source=tests/Dr.Histories/payments.sh
source "$(dirname "${BASH_SOURCE[0]}")/payments.sh"
# shellcheck source=tests/Dr.Histories/slow.sh
source "$(dirname "${BASH_SOURCE[0]}")/slow.sh"
# shellcheck source=tests/Dr.Histories/setup.sh
source "$(dirname "${BASH_SOURCE[0]}")/setup.sh"
# shellcheck source=tests/Dr.Histories/year.sh
source "$(dirname "${BASH_SOURCE[0]}")/year.sh"
# shellcheck source=tests/Dr.Histories/year-checks.sh
source "$(dirname "${BASH_SOURCE[0]}")/year-checks.sh"

# Servers

spawn() {
  setsid "${@:2}" >>"logs/$1.log" 2>&1 </dev/null &
  echo $! >"$1.pid"
}

await() {
  local end=$((SECONDS + 120))
  until "$@" >/dev/null 2>&1; do
    [ $SECONDS -lt $end ] || { echo "timed out: $*" >&2 && return 1; }
    sleep 0.1
  done
}

# stop NAME [SIGNAL]
stop() {
  local pid
  read -r pid _ <"$1.pid"
  kill "-${2:-KILL}" "$pid"
  touch "$1.stopped"
  await test ! -e "/proc/$pid"
}

ETCD_MEMBER=(--name source --initial-cluster source=http://127.0.0.1:2380 --initial-advertise-peer-urls http://127.0.0.1:2380
  --data-dir /mnt/hosts/source/etcd/data)

start_etcd() {
  spawn etcd etcd "${ETCD_MEMBER[@]}" --listen-peer-urls http://127.0.0.1:2380 --heartbeat-interval 20 --election-timeout 200 \
    --listen-client-urls http://127.0.0.1:2379 --advertise-client-urls http://127.0.0.1:2379
  await etcdctl endpoint health
  [ -f api.pid ] && [ -e "/proc/$(<api.pid)" ] || return 0
  # After a long outage, the API server waits for up to two minutes before it connects again.
  if [ $(($(date +%s) - $(stat -c %Y etcd.stopped))) -gt 8 ]; then
    stop api
    start_api
  fi
  await api /api/v1/namespaces/shop
}

# Without a watch cache, it needs no restart after etcd was restored.
start_api() {
  spawn api kube-apiserver --etcd-servers=http://127.0.0.1:2379 --bind-address=127.0.0.1 --advertise-address=192.0.2.10 \
    --cert-dir=certificates --token-auth-file=tokens.csv --service-cluster-ip-range=10.96.0.0/16 --endpoint-reconciler-type=none \
    --service-account-issuer=https://kubernetes.default.svc --service-account-key-file=accounts.key \
    --service-account-signing-key-file=accounts.key --watch-cache=false --etcd-compaction-interval=0 --enable-priority-and-fairness=false \
    --authorization-mode=RBAC
  await api /readyz
}

start_mariadb() {
  spawn mariadb mariadbd --no-defaults --datadir=/mnt/mariadb --user=root --bind-address=127.0.0.1 --socket=/mnt/mariadb.sock \
    --skip-name-resolve --max-allowed-packet=64M --max-connections=200 --log-bin=bin --binlog-format=ROW --server-id=1 \
    --innodb-use-native-aio=0 --character-set-server=utf8mb4
  await sql 'SELECT 1'
}

# start_node1, start_node2: an sshd on 127.0.1.N, with its own directory for Dr's files.
start_node1() { start_node 1; }
start_node2() { start_node 2; }
start_node() {
  mkdir -p "hosts/node$1" hosts/node
  spawn "node$1" unshare --mount sh -c "mount --bind hosts/node$1 hosts/node && exec \"\$@\"" node \
    env LD_LIBRARY_PATH="$DR_CACHE/sshd" "$DR_CACHE/sshd/sshd" -D -e -f /dev/null -h /mnt/host.key -o "SetEnv PATH=/usr/sbin:/usr/bin" \
    -o "ListenAddress 127.0.1.$1" -o "AuthorizedKeysFile /mnt/home/.ssh/id_ed25519.pub" -o "PidFile none" -o "StrictModes no"
  await ssh "127.0.1.$1" true
  for uid in $(find kubelet/pods -name "on-node$1" -printf '%P\n' | cut -d / -f 1); do mount_for "$1" "$uid"; done
}

start_service() {
  spawn service dr-service run
  await curl -fs http://127.0.0.1:8420/healthz
}

request_job() { curl -fsS -H "Authorization: Bearer $(<page.token)" --json "{\"kind\": \"$1\"}" http://127.0.0.1:8420/api/v1/clusters/site/work; }

# Stock clients

api() { curl -fsS --max-time 20 --cacert certificates/apiserver.crt -H 'Authorization: Bearer admin' "https://127.0.0.1:6443$1" "${@:2}"; }
create() { api "$1" -H 'Content-Type: application/yaml' --data-binary "$2" >/dev/null; }
sql() { mariadb --no-defaults --socket=/mnt/mariadb.sock -u root -N -B -e "$1"; }

read_keys() { etcdctl --endpoints "$1:2379" get --prefix /app/ | paste -s -d ' '; }
read_objects() { api "/api/v1/namespaces/$1/configmaps" | jq -c '[.items[] | {(.metadata.name): .data.value}] | add'; }

# read_files VOLUME: all but the database, which check_ledger reads.
read_files() {
  (cd "volumes/$1" && find . -ignore_readdir_race -path './.dr-*' -prune -o ! -name 'ledger.db*' -type f -exec cksum {} + |
    sort -k 3 | paste -s -d ' ')
}

# read_table SCHEMA TABLE: its columns and rows.
read_table() {
  [ -n "$(sql "SELECT 1 FROM information_schema.tables WHERE table_schema = '$1' AND table_name = '$2'")" ] || return 0
  sql "SHOW COLUMNS FROM $1.$2; SELECT * FROM $1.$2 ORDER BY id" | tr '\t' , | paste -s -d ' '
}

put_object() {
  api "/api/v1/namespaces/$1/configmaps/$2?fieldManager=history&force=true" -X PATCH -H 'Content-Type: application/apply-patch+yaml' \
    --data-binary "{apiVersion: v1, kind: ConfigMap, metadata: {name: $2}, data: {value: $3}}" >/dev/null
}

# delete_objects NAMESPACE [NAME]
delete_objects() { api "/api/v1/namespaces/$1/configmaps${2:+?fieldSelector=metadata.name=$2}" -X DELETE >/dev/null; }

# put_file VOLUME NAME VALUE: a rename, so that a concurrent backup sees all of the file or none.
put_file() {
  head -c 50000 <(openssl enc -aes-128-ctr -pbkdf2 -nosalt -pass "pass:$3" -in /dev/zero 2>/dev/null) >volumes/new
  mv volumes/new "volumes/$1/$2"
}

# The volume media, or $VOLUME, is a CSI volume. These functions do what a scheduler and the kubelets would do for its pods.

PODS=/api/v1/namespaces/shop/pods
on_node() { nsenter --mount --target "$(<"node$1.pid")" "${@:2}"; }
mount_point() { echo "/mnt/kubelet/pods/$1/volumes/kubernetes.io~csi/${VOLUME:-media}/mount"; }
mount_for() { on_node "$1" mount --bind "/mnt/volumes/${VOLUME:-media}" "$(mount_point "$2")"; }

# run_pod NAME NODE
run_pod() {
  local uid
  uid="$(api "$PODS/$1" | jq -r .metadata.uid)"
  create "$PODS/$1/binding" "{apiVersion: v1, kind: Binding, metadata: {name: $1}, target: {name: node$2}}"
  mkdir -p "$(mount_point "$uid")"
  touch "kubelet/pods/$uid/on-node$2"
  mount_for "$2" "$uid"
  api "$PODS/$1/status" -X PATCH -H 'Content-Type: application/merge-patch+json' \
    --data-binary '{"status": {"phase": "Running", "conditions": [{"type": "Ready", "status": "True"}]}}' >/dev/null
}

# end_pods FILTER: those that jq selects. An unmount fails while a backup reads the volume.
end_pods() {
  local name uid node
  api "$PODS" | jq -r ".items[] | select($1) | [.metadata.name, .metadata.uid, .spec.nodeName] | @tsv" | while read -r name uid node; do
    api "$PODS/$name?gracePeriodSeconds=0" -X DELETE >/dev/null
    [ ! -e "kubelet/pods/$uid/on-$node" ] || await on_node "${node#node}" umount "$(mount_point "$uid")"
    rm -f "kubelet/pods/$uid/on-$node"
  done
}

# move_pod NODE: a rolling update.
move_pod() {
  local name=web-$RANDOM$RANDOM
  create "$PODS" "{apiVersion: v1, kind: Pod, metadata: {name: $name},
    spec: {containers: [{name: main, image: none}], volumes: [{name: media, persistentVolumeClaim: {claimName: media}}]}}"
  run_pod "$name" "$1"
  end_pods ".metadata.name != \"$name\""
}

# start_kubelet NODE: runs the helper pods of a restore.
start_kubelet() {
  end_pods true
  (
    until [ -e kubelet/stop ]; do
      for name in $(api "$PODS" | jq -r '.items[] | select(.spec.nodeName == null).metadata.name'); do run_pod "$name" "$1" || true; done
      end_pods .metadata.deletionTimestamp || true
      sleep 0.3
    done
    rm kubelet/stop
  ) >>logs/kubelet.log 2>&1 </dev/null &
}

stop_kubelet() {
  touch kubelet/stop
  await test ! -e kubelet/stop
  move_pod "$1"
}

# Faults

mount_store() { mount --bind "disks/$1" "$1"; }
unmount_store() { umount --lazy "$1"; }
fill_store() { ! cat /dev/zero >"disks/$1/ballast" 2>/dev/null; }
free_store() { rm "disks/$1/ballast"; }

# damage FILE flip|delete: keeps the original for repair.
damage() {
  mkdir -p "originals/${1%/*}"
  cp -p "$1" "originals/$1"
  if [ "$2" = delete ]; then
    rm "$1"
  else
    printf DAMAGED | dd of="$1" bs=1 seek=$(($(stat -c %s "$1") / 2)) conv=notrunc status=none
  fi
}

# repair FILE: unless a prune has removed its point. A deleted capture stays deleted, because a prune may have removed its data.
repair() {
  [[ $1 != */captures/* || -f $1 ]] || return 0
  [[ $1 != */site/points/* || -f $(cut -d / -f 1-6 <<<"$1")/manifest.json || ($1 == */manifest.json && -d ${1%/*}) ]] || return 0
  [ ! -d "${1%/*}" ] || cp -p "originals/$1" "$1"
}

compact_etcd() { etcdctl compact "$(etcdctl put /compacted now -w json | jq .header.revision)" >/dev/null; }
purge_binary_log() { sql "FLUSH BINARY LOGS; DO SLEEP(0.3); PURGE BINARY LOGS BEFORE NOW() + INTERVAL 1 DAY"; }

save_by_other_means() {
  etcdctl snapshot save saved.db >/dev/null 2>&1
  mariadb-dump --no-defaults --socket=/mnt/mariadb.sock -u root --single-transaction --databases cattle >saved.sql
}

restore_etcd_by_other_means() {
  stop etcd
  rm -r hosts/source/etcd/data
  etcdutl snapshot restore saved.db "${ETCD_MEMBER[@]}" >/dev/null 2>&1
  start_etcd
}

restore_database_by_other_means() { mariadb --no-defaults --socket=/mnt/mariadb.sock -u root <saved.sql; }

# stop_restored HOST: stops the member that a restore started there.
stop_restored() {
  local file pid
  for file in "hosts/$1"/.dr/*.process; do
    [ -f "$file" ] || continue
    read -r pid _ <"$file"
    kill -KILL "$pid" 2>/dev/null || true
    await test ! -e "/proc/$pid"
  done
}

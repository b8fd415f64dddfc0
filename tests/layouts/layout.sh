#!/usr/bin/env bash
# Gives a cluster of the kubeadm lab the files of RKE2 or k3s, and does with stock tools what their reset and their join would do.
# Neither program is present or imitated. The units exist as files, and cannot start.
# Usage: layout.sh NAME FOLDER COMMAND...    NAME is rke2 or k3s. FOLDER keeps the keys that the bootstrap data would hold.
#   install N server|agent   writes the unit, as the installer does
#   convert AGENT...         gives machine 1 and these workers the layout
#   reset N [FILE]           starts a control plane on the snapshot or SQLite database FILE of that machine; without FILE, a new cluster
#   join N server|agent      joins a machine
#   stop N                   stops its pods, and discards what `reset` or `join` created

HERE="$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)"
# shellcheck source=eng/lib.sh
source "$HERE/../../eng/lib.sh"

NAME="$1" FOLDER="$2"
DATA="/var/lib/rancher/$NAME"
ETCD="$DR_CACHE/etcd/3.5.16"
PASSWORD=lab-server-password

lab() { "$DR_ROOT/deploy/lab/kubeadm/lab" "$@"; }
put() { lab ssh "$1" "umask 077; mkdir -p $(dirname "$2"); cat >$2"; }
address_of() { echo "10.78.0.$((10 + $1))"; }

install_unit() {
  local number="$1" role="$2" unit="$NAME-$2"
  [ "$unit" != k3s-server ] || unit=k3s
  put "$number" "/usr/local/lib/systemd/system/$unit.service" <<END
[Service]
EnvironmentFile=-/etc/default/%N
EnvironmentFile=-/etc/systemd/system/$unit.service.env
ExecStart=/usr/local/bin/$NAME $role ${3:-}
[Install]
WantedBy=multi-user.target
END
  lab ssh "$number" systemctl daemon-reload
}

# What a node has once it has started.
lay_out() {
  lab ssh "$1" "mkdir -p $DATA/agent; cp /etc/kubernetes/pki/ca.crt $DATA/agent/server-ca.crt"
  lab kubectl annotate --overwrite node "node$1" "$NAME.io/node-args=[\"$2\"]"
  [ "$2" = server ] || return 0
  lab ssh "$1" sh -e <<END
mkdir -p $DATA/server/tls/etcd $DATA/server/cred $DATA/server/db; cd $DATA/server
echo K10$(printf '%064d' 0)::server:$PASSWORD >token; ln -sf token agent-token
cp /etc/kubernetes/encryption/config.yaml cred/encryption-config.json
cp /etc/kubernetes/pki/ca.crt tls/server-ca.crt
sed -n 's/.*client-certificate-data: //p' /etc/kubernetes/admin.conf | base64 -d >tls/client-admin.crt
sed -n 's/.*client-key-data: //p' /etc/kubernetes/admin.conf | base64 -d >tls/client-admin.key
for ending in crt key; do
  cp /etc/kubernetes/pki/etcd/ca.\$ending tls/etcd/server-ca.\$ending
  cp /etc/kubernetes/pki/apiserver-etcd-client.\$ending tls/etcd/client.\$ending
done
if [ $NAME = rke2 ]; then ln -sfn /var/lib/etcd db/etcd; else mkdir -p db/etcd; echo node$1-0 >db/etcd/name; fi
END
  [ "$NAME" = k3s ] || lab kubectl label --overwrite node "node$1" node-role.kubernetes.io/etcd=true
}

convert() {
  local number config="/etc/rancher/$NAME"
  lab ssh 1 'cd /etc/kubernetes; tar -c encryption pki/{ca,front-proxy-ca,etcd/ca}.{crt,key} pki/sa.{key,pub}' >"$FOLDER/bootstrap.tar"
  lab kubectl -n kube-system exec etcd-node1 -- etcdctl --cacert /etc/kubernetes/pki/etcd/ca.crt --cert /etc/kubernetes/pki/etcd/server.crt \
    --key /etc/kubernetes/pki/etcd/server.key put "/bootstrap/$(printf %s "$PASSWORD" | sha256sum | cut -c1-12)" sealed
  install_unit 1 server "--cluster-domain cluster.local --node-label example.org/from=unit"
  printf '# Site settings\n"token": %s\nnode-ip: %s\nkube-apiserver-arg:\n- audit-policy-file=/etc/audit/policy.yaml\n' \
    "$PASSWORD" "$(address_of 1)" | put 1 "$config/config.yaml"
  echo 'tls-san+: [cp.lab]' | put 1 "$config/config.yaml.d/10-names.yaml"
  echo 'kind: Policy' | put 1 /etc/audit/policy.yaml
  echo 'kind: ConfigMap' | put 1 "$DATA/server/manifests/own.yaml"
  printf 'spec:\n  chartContent: AAAA\n' | put 1 "$DATA/server/manifests/rke2-coredns.yaml"
  lay_out 1 server
  for number; do
    install_unit "$number" agent
    printf '%s_URL=https://cp.lab:9345\nHTTP_PROXY="http://proxy.lab:3128"\n' "${NAME^^}" | put "$number" "/etc/systemd/system/$NAME-agent.service.env"
    lay_out "$number" agent
  done
  for number in 1 "$@"; do
    echo "password-of-node$number" | put "$number" /etc/rancher/node/password
    echo 'mirrors: {docker.io: {endpoint: [https://mirror.lab]}}' | put "$number" "$config/registries.yaml"
  done
}

reset() {
  local number="$1" file="${2:-}" peer skipped="" bump=()
  peer="https://$(address_of "$number"):2380"
  lab endpoint "$number"
  lab ssh "$number" "mkdir -p /etc/kubernetes; tar -x -C /etc/kubernetes $([ -n "$file" ] || echo encryption)" <"$FOLDER/bootstrap.tar"
  if [ -n "$file" ]; then
    lab ssh "$number" "cat $file" >"$FOLDER/given.db"
    [ "$NAME" = rke2 ] || bump=(--mark-compacted --bump-revision "$(lab exec python3 "$HERE/kine.py" snapshot "$FOLDER/given.db" "$ETCD")")
    rm -rf "$FOLDER/etcd"
    "$ETCD/etcdutl" snapshot restore "$FOLDER/given.db" --data-dir "$FOLDER/etcd" --name "node$number" \
      --initial-cluster "node$number=$peer" --initial-advertise-peer-urls "$peer" "${bump[@]}"
    tar -c -C "$FOLDER" etcd | lab ssh "$number" 'tar -x -C /var/lib'
    skipped=--skip-phases=addon
  fi
  lab config "$number" | lab ssh "$number" "cat >/root/kubeadm.yaml && kubeadm init --config /root/kubeadm.yaml --ignore-preflight-errors=all $skipped"
  lay_out "$number" server
}

command="$3"
shift 3
case "$command" in
  install) install_unit "$@" ;;
  convert) convert "$@" ;;
  reset) reset "$@" ;;
  join)
    if [ "$2" = server ]; then lab join "$1" --control-plane; else lab join "$1"; fi
    lay_out "$@"
    ;;
  stop) lab ssh "$1" "kubeadm reset --force --skip-phases=preflight,remove-etcd-member && rm -rf /var/lib/etcd" ;;
  *) fail "there is no command '$command'" "read the first lines of $0" ;;
esac

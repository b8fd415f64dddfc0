# shellcheck shell=bash
# Sourced by the scripts beside it: the servers of the site. Node N is an sshd on 127.0.1.N that sees /mnt/nodes/N as /mnt/disk.

enter_site() {
  [ $$ = 1 ] || fail "this script needs namespaces of its own" "run bench/site.sh"
  # Process 1 ignores a signal that it has no handler for.
  trap 'exit 130' INT TERM
  umask 077
  unset http_proxy https_proxy HTTP_PROXY HTTPS_PROXY ALL_PROXY all_proxy "${!AWS_@}" "${!XDG_@}" "${!RESTIC_@}"
  export HOME=/mnt/home TMPDIR=/mnt/tmp KUBECONFIG=/mnt/admin.conf DR_CONFIG=/mnt/dr.yaml LC_ALL=C.UTF-8
  export AWS_EC2_METADATA_DISABLED=true AWS_ACCESS_KEY_ID=benchmark AWS_SECRET_ACCESS_KEY=benchmark
  export PATH="$DR_PROGRAMS:$DR_CACHE/etcd/3.5.16:$DR_CACHE/kubernetes/1.34.3/bin:$DR_CACHE/s3/bin:$DR_CACHE/restic/bin:/usr/sbin:/usr/bin"
}

# spawn NAME COMMAND...
spawn() { "${@:2}" >"$RESULTS/$1.log" 2>&1 </dev/null & }

await() {
  local end=$((SECONDS + 120))
  until "$@" >/dev/null 2>&1; do
    [ $SECONDS -lt $end ] || fail "'$*' did not succeed within two minutes" "read the logs in $RESULTS"
    sleep 0.3
  done
}

create_machine() {
  mount -t tmpfs none /mnt
  mount -t tmpfs none /run
  cd /mnt || exit
  ip link set lo up
  mkdir -p tmp home/.ssh disk /run/sshd
  printf '%s\n' 'root:*:0:0::/mnt/home:/bin/bash' 'sshd:*:100:65534::/run/sshd:/bin/false' >passwd
  mount --bind passwd /etc/passwd
  echo 'root:*:20000::::::' >shadow
  mount --bind shadow /etc/shadow
  ssh-keygen -q -t ed25519 -N '' -f host.key
  ssh-keygen -q -t ed25519 -N '' -f home/.ssh/id_ed25519
  echo "* $(<host.key.pub)" >home/.ssh/known_hosts
}

start_nodes() {
  local node
  for node in 1 2 3 4; do
    spawn "node$node" unshare --mount sh -c "mount --bind nodes/$node disk && exec \"\$@\"" node \
      env LD_LIBRARY_PATH="$DR_CACHE/sshd" "$DR_CACHE/sshd/sshd" -D -e -f /dev/null -h /mnt/host.key \
      -o "ListenAddress 127.0.1.$node" -o "AuthorizedKeysFile /mnt/home/.ssh/id_ed25519.pub" -o "PidFile none" -o "StrictModes no"
    await ssh -n "127.0.1.$node" true
  done
}

start_buckets() {
  # Its scanner would compete with the measured commands for the CPUs.
  spawn minio env MINIO_ROOT_USER=benchmark MINIO_ROOT_PASSWORD=benchmark MINIO_BROWSER=off MINIO_UPDATE=off MINIO_SCANNER_SPEED=slowest \
    minio server --quiet --address 127.0.0.1:9000 buckets
  spawn proxy python3 "$DR_ROOT/bench/site/proxy.py" 9001 9000 "$RESULTS/requests.tsv"
  await env MC_HOST_site=http://benchmark:benchmark@127.0.0.1:9001 mc mb --ignore-existing site/points site/stock
}

start_cluster() {
  openssl ecparam -name prime256v1 -genkey -noout -out accounts.key
  echo admin,admin,1,system:masters >tokens.csv
  cat >admin.conf <<YAML
apiVersion: v1
kind: Config
current-context: site
contexts: [{name: site, context: {cluster: site, user: admin}}]
users: [{name: admin, user: {token: admin}}]
clusters: [{name: site, cluster: {server: 'https://127.0.0.1:6443', certificate-authority: /mnt/certificates/apiserver.crt}}]
YAML
  spawn etcd etcd --data-dir etcd --listen-client-urls http://127.0.0.1:2379 --advertise-client-urls http://127.0.0.1:2379
  spawn api kube-apiserver --etcd-servers=http://127.0.0.1:2379 --bind-address=127.0.0.1 --advertise-address=192.0.2.10 \
    --cert-dir=certificates --token-auth-file=tokens.csv --service-cluster-ip-range=10.96.0.0/16 --endpoint-reconciler-type=none \
    --service-account-issuer=https://kubernetes.default.svc --service-account-key-file=accounts.key --service-account-signing-key-file=accounts.key
  await kubectl get --raw /readyz
  print_objects | sed 's/^{/---\n{/' | kubectl create --validate=false -f - >/dev/null
}

print_objects() {
  local node space claim
  for node in 1 2 3 4; do
    echo "{apiVersion: v1, kind: Node, metadata: {name: node$node, labels: {kubernetes.io/hostname: node$node}},
      status: {addresses: [{type: InternalIP, address: 127.0.1.$node}], conditions: [{type: Ready, status: 'True'}]}}"
  done
  cut -f 1 claims.tsv | uniq | sed 's/.*/{apiVersion: v1, kind: Namespace, metadata: {name: &}}/'
  while read -r space claim node _; do
    echo "{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: $claim, namespace: $space},
      spec: {accessModes: [ReadWriteOnce], volumeName: $claim, resources: {requests: {storage: 1Gi}}}}"
    echo "{apiVersion: v1, kind: PersistentVolume, metadata: {name: $claim}, spec: {capacity: {storage: 1Gi},
      accessModes: [ReadWriteOnce], local: {path: /mnt/disk/$claim}, claimRef: {namespace: $space, name: $claim},
      nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [node$node]}]}]}}}}"
  done <claims.tsv
}

# The service catches up on the missed backup when it starts. Only one point is kept, so that the second night has one to prune.
configure() {
  dr-service keygen --to keys >keygen.log 2>&1
  openssl rand -hex 32 >page.token
  cat >dr.yaml <<YAML
clusters:
  - name: site
    recipients: [$(age-keygen -y keys/identity.age)]
    etcd: {endpoints: [http://127.0.0.1:2379]}
    objects: {kubeconfig: admin.conf}
    volumes: {directory: /mnt/disk/dr}
    keys: {escrow: [{what: the keys of the API server, where: nowhere, proven: $(date -u +%F)}]}
    retention: {atLeast: 1, daily: 0, weekly: 0, monthly: 0, yearly: 0}
    schedule: {backup: '$(date -u -d '1 minute ago' '+%-M %-H') * * *', drill: never, check: never}
store: {prefix: dr, s3: {bucket: points, endpoint: 'http://127.0.0.1:9001', pathStyle: true}}
signing: {key: keys/signing.key, trusted: [keys/signing.pub.pem]}
identities: [keys/identity.age]
state: state
service: {login: {tokenFile: page.token}}
YAML
  cat >inventory.yaml <<YAML
cluster: site
volumes: {kubeconfig: admin.conf}
hosts:
$(seq 4 | sed 's|.*|  - {name: node&, kind: ssh, address: 127.0.1.&, roles: [worker], directory: /mnt/disk/dr}|')
YAML
}

#!/usr/bin/env bash
# Measures a first backup of 1 GiB from the service's pod, through the DaemonSet and over the node's own SSH; see bench/README.md.
# Usage: bench/daemonset.sh [ROUNDS]    default 3; needs root. Nothing else should run meanwhile.

# shellcheck source=eng/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../eng/lib.sh"

ROUNDS="${1:-3}"
[[ "$ROUNDS" =~ ^[1-9][0-9]*$ ]] || fail "'$ROUNDS' is not a number of rounds" "use: bench/daemonset.sh [ROUNDS]"
"$DR_ROOT/eng/release.sh"
export DR_LAB=dr-bench-daemonset
LAB="$DR_ROOT/deploy/lab/kubeadm/lab" RELEASE="$DR_ROOT/artifacts/release" WORK="$(mktemp -d)"
trap '"$LAB" down; rm -rf "$WORK"' EXIT

in_pod() { "$LAB" kubectl -n dr-system exec -i deploy/dr-service -- "$@"; }

# The service leaves the namespace alone, so that only the measured commands copy it.
install() {
  "$LAB" cluster 1
  "$DR_ROOT/deploy/lab/kubeadm/application.sh" large 1 hostPath 1074
  gzip -dc "$RELEASE/dr-image-linux-x64.tar.gz" | "$LAB" ssh 1 ctr -n k8s.io images import -
  "$LAB" ssh 1 install -d -o 10001 /srv/points
  "$LAB" ssh 1 cat /etc/kubernetes/admin.conf >"$WORK/admin.conf"
  "$DR_ROOT/eng/conda-tool.sh" helm version
  "$LAB" exec "$DR_ROOT/eng/conda-tool.sh" helm --kubeconfig "$WORK/admin.conf" install dr "$RELEASE/dr-chart.tgz" \
    -n dr-system --create-namespace --wait --wait-for-jobs -f - <<END
recipient: $RECIPIENT
persistence: {enabled: false}
config:
  clusters: [{volumes: {exclude: [{namespace: large}]}}]
  store: {file: {directory: /points}}
extraVolumes: [{name: points, hostPath: {path: /srv/points}}]
extraVolumeMounts: [{name: points, mountPath: /points}]
END
  until in_pod dr-restore list </dev/null | grep -q proven; do sleep 5; done
  tar -C "/var/lib/$DR_LAB/ssh" -c id known_hosts | in_pod tar -x -C /var/lib/dr/.ssh
}

# measure NAME SSH: prints the seconds of a backup into an empty store.
measure() {
  in_pod sh -c 'rm -rf /points/bench && mkdir /points/bench && cat >/tmp/bench.yaml' <<END
clusters:
  - name: $1
    objects: {inCluster: true}
    volumes: {include: [{namespace: large}], ssh: $2}
    recipients: [$RECIPIENT]
store: {file: {directory: /points/bench}}
signing: {key: /etc/dr/keys/signing.key, trusted: [/etc/dr/keys/signing.pub.pem]}
END
  sync
  in_pod bash -c "TIMEFORMAT=%1R; { time dr-service backup $1 --config /tmp/bench.yaml >/tmp/bench.log 2>&1; } 2>&1 || cat /tmp/bench.log" </dev/null
}

RECIPIENT="$("$RELEASE/dr/dr-service" keygen --identity-only --to "$WORK" --json | jq -r .identity.recipient)"
step "installing the chart" "run it on an idle machine" install
echo "| round | the node's own SSH | the DaemonSet |"
echo "| --- | --- | --- |"
for round in $(seq "$ROUNDS"); do
  own="$(measure "own-$round" "{user: root, identityFile: /var/lib/dr/.ssh/id}")"
  echo "| $round | $own s | $(measure "pod-$round" "{daemonSet: dr-system/dr-node-access}") s |"
done

#!/usr/bin/env bash
# Times the backup of one volume with 1 GiB in 10,000 files in the kubeadm lab: Dr against plain restic on the node.
# Plain restic writes to another machine over SFTP, and to the node's own disk. Each first backup includes creating the repository.
# Usage: bench/volumes.sh [--csi] [ROUNDS]    default 5; needs root. Nothing else should run meanwhile.
#   --csi  a volume of the tests' CSI driver instead of a local one
# DR_PROGRAMS names a folder with both programs; without it the release is built.

# shellcheck source=bench/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"

CSI=""
[ "${1:-}" != --csi ] || { CSI=yes && shift; }
ROUNDS="${1:-5}"
[[ "$ROUNDS" =~ ^[1-9][0-9]*$ ]] || fail "'$ROUNDS' is not a number of rounds" "use: bench/volumes.sh [--csi] [ROUNDS]"
"$DR_ROOT/eng/restic.sh"
[ -n "${DR_PROGRAMS:-}" ] || "$DR_ROOT/eng/release.sh" --no-image
PROGRAMS="${DR_PROGRAMS:-$DR_ROOT/artifacts/release/dr}"
WORK="$DR_ROOT/bench/work/volumes"
LAB="$DR_ROOT/deploy/lab/kubeadm/lab"
FILE_BYTES=107374
DATA=/srv/data
SELECTOR="namespace: default"
export DR_LAB=dr-bench-volumes PATH="$DR_CACHE/restic/bin:$PATH"
export XDG_STATE_HOME="$WORK/state" XDG_RUNTIME_DIR="/var/lib/$DR_LAB/ssh" AWS_EC2_METADATA_DISABLED=true

dr() { step "dr-$*" "read the error above" "$LAB" exec "$PROGRAMS/dr-$1" "${@:2}"; }
on() { step "'$2' on machine $1" "read the error above" "$LAB" ssh "$@"; }
plain() { on 1 "export RESTIC_PASSWORD=bench RESTIC_REPOSITORY=$1; /var/lib/dr/restic init && /var/lib/dr/restic backup --quiet $DATA"; }

with_dr() { dr service backup prod; }
over_sftp() { plain sftp:10.78.0.12:/srv/repository; }
on_disk() { plain /srv/repository; }

# Prints the seconds of a command.
timed() {
  local started
  sync
  started="$EPOCHREALTIME"
  "$@" >&2
  seconds_since "$started"
}

clear_all() {
  rm -rf store/prod state
  on 1 'rm -rf /srv/repository /root/.cache/restic'
  on 2 'rm -rf /srv/repository'
}

stored() { du -sb store/prod | cut -f1; }

await_pod() {
  local volume
  "$LAB" kubectl -n media rollout status deployment/gallery --timeout=300s >&2
  volume="$("$LAB" kubectl -n media get pvc photos -o 'jsonpath={.spec.volumeName}')"
  DATA="$("$LAB" ssh 1 "echo /var/lib/kubelet/pods/*/volumes/*/$volume/mount")"
}

# The driver ends with the lab.
start_csi() {
  step "building the CSI driver" "fix the errors above" dotnet build "$DR_ROOT/tests/Dr.CsiDriver" -v q
  "$DR_ROOT/artifacts/bin/Dr.CsiDriver/debug/csi.sh" "$LAB" "$WORK/storage" >csi.log 2>&1 &
  "$LAB" kubectl apply -f - <"${LAB%/*}/csi.yaml" >&2
  SELECTOR="claim: photos"
  await_pod
}

# The bytes that the volume's device has delivered.
read_bytes() { awk '{ printf "%d", $3 * 512 }' "/sys/block/$(basename "$("$LAB" ssh 1 findmnt -no SOURCE "$DATA")")/stat"; }

trap '"$LAB" down' EXIT
"$LAB" down
rm -rf "$WORK"
mkdir -p "$WORK"
cd "$WORK"
"$LAB" cluster 1 >&2
"$LAB" up 2
"$LAB" ssh 1 'umask 077; cat >/root/.ssh/id_ed25519; echo StrictHostKeyChecking accept-new >/root/.ssh/config' <"/var/lib/$DR_LAB/ssh/id"
(umask 077 && "$LAB" ssh 1 cat /etc/kubernetes/admin.conf >admin.conf)
dr service init --discover --kubeconfig admin.conf --name prod --store-directory "$WORK/store" --yes
[ -z "$CSI" ] || start_csi
# Only the volumes are captured.
cat >dr.yaml <<END
clusters:
  - {name: prod, volumes: {kubeconfig: keys/export.kubeconfig, types: all, include: [{$SELECTOR}]}, recipients: [$(age-keygen -y keys/prover.age)]}
store: {file: {directory: store}}
signing: {key: keys/signing.key, trusted: [keys/signing.pub.pem]}
identities: [keys/prover.age, keys/recovery.age]
END
on 1 "for d in \$(seq 100); do mkdir $DATA/\$d; head -c $((100 * FILE_BYTES)) /dev/urandom | split -b $FILE_BYTES -d - $DATA/\$d/; done"
# This also puts restic on the node, for all contenders.
with_dr

contenders=(with_dr over_sftp on_disk)
for round in $(seq "$ROUNDS"); do
  for turn in 0 1 2; do
    contender="${contenders[(round + turn) % 3]}"
    clear_all
    seconds="$(timed "$contender")"
    record "$contender" "$seconds"
  done
done
compare "${contenders[@]}"

clear_all
with_dr
first="$(stored)"
on 1 "for d in \$(seq 100); do head -c $FILE_BYTES /dev/urandom >$DATA/\$d/42; done"
seconds="$(timed with_dr)"
awk -v first="$first" -v second="$(stored)" -v seconds="$seconds" 'BEGIN {
  printf "\nAfter one file in each of the 100 directories was replaced, the second backup took %.1f s and stored %.1f MiB: %.2f %% of the first.\n",
    seconds, (second - first) / 2 ^ 20, 100 * (second - first) / first
}'
if [ -n "$CSI" ]; then
  # The volume is unmounted in between, which empties its page cache.
  "$LAB" kubectl -n media scale deployment/gallery --replicas=0 >&2
  "$LAB" kubectl -n media wait --for=delete pod --all >&2
  "$LAB" kubectl -n media scale deployment/gallery --replicas=1 >&2
  await_pod
  before="$(read_bytes)"
  seconds="$(timed with_dr)"
  awk -v bytes=$(($(read_bytes) - before)) -v seconds="$seconds" 'BEGIN {
    printf "After the pod was replaced, a backup without changes took %.1f s and read %.1f MiB from the device: %.2f %% of the data.\n",
      seconds, bytes / 2 ^ 20, 100 * bytes / 2 ^ 30
  }'
fi
dr service prove prod

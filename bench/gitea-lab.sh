# shellcheck shell=bash
# Sourced after lib.sh, with the name of a benchmark. Starts the kubeadm lab with Gitea, and enters $WORK.

is_root || fail "this benchmark starts the kubeadm lab" "run it as root"
[ -n "${DR_PROGRAMS:-}" ] || "$DR_ROOT/eng/release.sh" --no-image
PROGRAMS="$(realpath "${DR_PROGRAMS:-$DR_ROOT/artifacts/release/dr}")"
WORK="$DR_ROOT/bench/work/$1" RESULTS="$DR_ROOT/bench/work/results/$1"
LAB="$DR_ROOT/deploy/lab/kubeadm/lab" CHART="$DR_ROOT/deploy/lab/kubeadm/gitea/chart"
export DR_LAB="dr-bench-$1"
export XDG_STATE_HOME="$WORK/state" XDG_RUNTIME_DIR="/var/lib/$DR_LAB/ssh" AWS_EC2_METADATA_DISABLED=true
PATH="$DR_CACHE/etcd/3.5.16:$DR_CACHE/kubernetes/1.34.3/bin:$DR_CACHE/restic/bin:$PATH"

dr() { "$LAB" exec "$PROGRAMS/dr-$1" "${@:2}" >>"$RESULTS/dr.log" 2>&1 || fail "dr-$* failed" "read $RESULTS/dr.log"; }
helm() { "$LAB" exec "$DR_ROOT/eng/conda-tool.sh" helm --kubeconfig "$WORK/admin.conf" -n gitea "$@" --wait >&2; }
kubectl() { "$LAB" kubectl -n gitea "$@"; }

install_gitea() {
  "$LAB" cluster 1
  "$LAB" up 2
  "$LAB" join 2
  "$LAB" load-image gitea 1
  "$LAB" load-image postgres 2
  (umask 077 && "$LAB" ssh 1 cat /etc/kubernetes/admin.conf >admin.conf)
  helm install gitea "$CHART" --create-namespace
}

# Prints the time of each answer, until the file `stop` exists. The health check includes the database.
probe() {
  # shellcheck disable=SC2016 # The inner shell expands it.
  "$LAB" exec bash -c 'until [ -e stop ]; do
    curl -fso /dev/null --connect-timeout 0.5 --max-time 5 http://10.78.0.11:30300/api/healthz && echo "$EPOCHREALTIME"
    sleep 0.2
  done'
}

"$DR_ROOT/eng/restic.sh"
# The first call downloads Helm, and the lab's network has no internet access.
"$DR_ROOT/eng/conda-tool.sh" helm version >&2
"$LAB" down
rm -rf "$WORK" "$RESULTS"
mkdir -p "$WORK" "$RESULTS"
trap 'touch "$WORK/stop"; jobs -p | xargs -r kill 2>/dev/null || true; "$LAB" down; wait; rm -rf "$WORK"' EXIT
cd "$WORK" || exit
install_gitea >&2

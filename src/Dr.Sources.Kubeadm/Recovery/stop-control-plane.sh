# shellcheck shell=sh
# Stops the kubelet, moves the manifests of the control plane aside, and kills its processes. Does nothing on a machine
# without a control plane. Runs after kubeadm-prelude.sh.
#
# Parameters: $1  the folder of the static pods
#             $2  the name of the folder, inside Dr's folder, that keeps the manifests
# Prints:     only errors
# Exit codes: 0, 1 if processes are still running after 30 seconds, otherwise that of the command that failed

static_pods=$1
# shellcheck disable=SC2154 # kubeadm-prelude.sh sets folder.
stopped=$folder/$2

cd "$static_pods" 2>/dev/null || exit 0
manifests=$(ls etcd.yaml kube-apiserver.yaml kube-controller-manager.yaml kube-scheduler.yaml 2>/dev/null || :)
if [ -z "$manifests" ] && [ ! -d "$stopped" ]; then
  exit 0
fi

systemctl stop kubelet
(umask 077; mkdir -p "$stopped")
if [ -n "$manifests" ]; then
  # shellcheck disable=SC2086 # The list is split into its files.
  mv --backup=numbered $manifests "$stopped"
fi

# Containers outlive the kubelet, so their processes are killed.
own=$(readlink /proc/self/ns/net)
for _ in $(seq 100); do
  left=
  # shellcheck disable=SC2013 # These paths contain no spaces.
  for file in $(grep -lsxE 'etcd|kube-apiserver|kube-controller|kube-scheduler' /proc/[0-9]*/comm); do
    process=${file%/comm}
    # Only the pods in the host's network belong to the control plane.
    if [ "$(readlink "$process/ns/net")" = "$own" ] && grep -qs kubepods "$process/cgroup"; then
      kill -KILL "${process#/proc/}" 2>/dev/null || :
      left=yes
    fi
  done
  if [ -z "$left" ]; then
    exit 0
  fi
  sleep 0.3
done
echo "error: processes of the control plane are still running" >&2
exit 1

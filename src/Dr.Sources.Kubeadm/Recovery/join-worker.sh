# shellcheck shell=sh
# Joins a worker to the cluster. If it has joined already, only starts its kubelet. Runs after kubeadm-prelude.sh.
#
# Parameters: $1  the path of the cluster's CA certificate on the node
# Input:      the kubeconfig for discovery on the first line, and then the configuration for `kubeadm join`
# Prints:     only errors, including the output of a failed kubeadm
# Exit codes: 0, 1 if kubeadm fails, otherwise that of the command that failed

authority=$1

if [ -e /etc/kubernetes/kubelet.conf ]; then
  exec systemctl start kubelet 9<&-
fi

# shellcheck disable=SC2154 # kubeadm-prelude.sh sets folder.
trap 'rm -f "$folder/join.yaml" "$folder/discovery.conf"' EXIT
(
  umask 077
  cat >"$folder/join.yaml"
  head -n 1 "$folder/join.yaml" >"$folder/discovery.conf"
  sed -i 1d "$folder/join.yaml"
)
systemctl is-enabled -q kubelet || systemctl enable -q kubelet

# Dr's preflight saw that the machine was free, so the checks for what an interrupted join leaves behind are ignored.
ignored=FileAvailable-$(printf %s "$authority" | tr / -)
ignored=$ignored,FileAvailable--etc-kubernetes-bootstrap-kubelet.conf,Port-10250
# So are the checks for static pods, and for a tool that a join does not use.
ignored=$ignored,DirAvailable--etc-kubernetes-manifests,FileExisting-crictl
quiet kubeadm join --config "$folder/join.yaml" --ignore-preflight-errors="$ignored"

# shellcheck shell=sh
# Reports what a machine has of the things that kubeadm needs. Changes nothing.
#
# Parameters: $1  the host name of the control-plane endpoint
#             $2  the etcd image
#             $3  the path of the cluster's CA certificate
#             $4  the socket of the container runtime of the captured node
#             Each may be empty.
# Prints:     nine lines in a fixed order, each empty if the machine lacks the thing, and then the CA certificate
# Exit code:  0

endpoint=$1
image=$2
authority=$3
captured_socket=$4

kubeadm_version=$(kubeadm version -o short 2>/dev/null)
echo "$kubeadm_version"

kubelet_version=$(kubelet --version 2>/dev/null)
echo "$kubelet_version"

runtime_socket=
for socket in "$captured_socket" /run/containerd/containerd.sock /run/crio/crio.sock /run/cri-dockerd.sock; do
  if [ -S "$socket" ]; then
    runtime_socket=$socket
    break
  fi
done
echo "$runtime_socket"

found_image=
if [ -n "$image" ]; then
  found_image=$(ctr -n k8s.io images ls -q 2>/dev/null | grep -xF -- "$image")
fi
echo "$found_image"

# The first line of the file is a header.
swap=$(sed -n 2p /proc/swaps 2>/dev/null)
echo "$swap"

kubelet_kubeconfig=$(ls /etc/kubernetes/kubelet.conf 2>/dev/null)
echo "$kubelet_kubeconfig"

addresses=
if [ -n "$endpoint" ]; then
  addresses=$(getent ahosts "$endpoint" | cut -d' ' -f1 | sort -u)
fi
# shellcheck disable=SC2086 # Word splitting puts the addresses on one line.
echo $addresses

firewall_policy=$(iptables -w -t mangle -S POSTROUTING 2>/dev/null | head -n 1)
echo "$firewall_policy"

rehearsal_unit=$(ls /etc/systemd/system/dr-rehearsal.service 2>/dev/null)
echo "$rehearsal_unit"

cat "$authority" 2>/dev/null || cat /etc/kubernetes/pki/ca.crt 2>/dev/null || :

# shellcheck shell=sh
# Copies the tool that restores a snapshot out of the etcd image. Runs after kubeadm-prelude.sh.
#
# Parameters: $1  the path of the copy
#             $2  the image, which containerd must have
# Prints:     only errors
# Exit codes: 0, 1 if the image cannot be mounted, otherwise that of the command that failed

target=$1
image=$2
# shellcheck disable=SC2154 # kubeadm-prelude.sh sets folder.
mount=$folder/image

unmount() {
  ctr -n k8s.io images unmount --rm "$mount" >/dev/null 2>&1 || :
  rmdir "$mount" || :
}

(umask 077; mkdir -p "$mount")
trap unmount EXIT
if ! mountpoint -q "$mount"; then
  quiet ctr -n k8s.io images mount "$image" "$mount"
fi

# Kubernetes' images of etcd 3.5 have etcdctl only, which restores a snapshot the same way.
tool=$mount/usr/local/bin/etcdutl
if [ ! -e "$tool" ]; then
  tool=$mount/usr/local/bin/etcdctl
fi
cp "$tool" "$target"

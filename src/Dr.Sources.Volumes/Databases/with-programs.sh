# shellcheck shell=sh
# Follows stock-restic.sh. Provides the programs of a database, and runs a command with $programs and $server for make-sandbox.sh.
# $1: where they are: `snapshot`, `image` or `node`
# $2: the id of that snapshot, or the name of that image
# $3: the path of the server's program, if it is known
# Further parameters are the command. The exit code 125 means that the programs cannot be had.
# shellcheck disable=SC2154 # the variables come from stock-restic.sh
kind=$1 name=$2 server=$3 programs=$(readlink -e "$work")/programs
shift 3

unpack_image() {
  PATH=$PATH:/var/lib/rancher/rke2/bin
  if [ -S /run/k3s/containerd/containerd.sock ]; then
    export CONTAINERD_ADDRESS=/run/k3s/containerd/containerd.sock
  fi
  mkdir -m 755 "$programs"
  # crictl pulls as the kubelet will, through the node's mirrors.
  ctr -n k8s.io images list --quiet | grep -qxF -- "$name" || supervise timeout 600 crictl pull -- "$name"
  if ctr -n k8s.io images mount "$name" "$programs"; then
    trap 'ctr -n k8s.io images unmount --rm "$programs" >/dev/null 2>&1; rm -rf "$work"' EXIT
    return
  fi
  docker image inspect -- "$name" && container=$(docker create -- "$name" none) || return
  docker export "$container" | tar -x -C "$programs"
  docker rm --volumes "$container"
}

case $kind in
  snapshot) stock restore "$name" --target "$programs" --exclude-xattr='*' >/dev/null || exit 125 ;;
  image)
    if ! unpack_image >/dev/null 2>&1; then
      echo "the node does not have the image $name" >&2
      exit 125
    fi
    ;;
  *) programs= ;;
esac

export programs server
supervise "$@"

#!/usr/bin/env bash
# Fetches the programs of tests/nodes into $DR_CACHE/nodes/: an NFS server, a kernel with an NFS client, and sudo. Only the slow tier needs
# them. The packages are not installed, because that would enable services at boot.
# Usage: eng/nodes.sh    Skips the download if it is cached.

# shellcheck source=eng/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
# shellcheck source=eng/apt-sources.sh
source "$DR_ROOT/eng/apt-sources.sh"

install_nodes() {
  local target="$DR_CACHE/nodes" work package folder
  [ -d "$target" ] && return
  say "nodes: fetching their programs"
  work="$(mktemp -d "$DR_CACHE/nodes.XXXXXX")"
  # shellcheck disable=SC2064 # expand now, because the variable is out of scope when the trap runs
  trap "rm -rf '$work'" EXIT
  fetch_closure "the programs of the nodes" "$work" bookworm / nfs-ganesha nfs-ganesha-vfs user-mode-linux busybox kmod socat sudo
  mkdir -p "$work"/root/{etc,usr}
  for package in "$work"/cache/archives/*.deb; do
    dpkg -x "$package" "$work/root"
  done
  for folder in bin lib sbin; do
    [ ! -d "$work/root/$folder" ] || cp -al "$work/root/$folder" "$work/root/usr"
  done
  # The rename is atomic, so an interrupted run leaves no partial copy.
  mv "$work/root" "$target"
}

locked nodes install_nodes

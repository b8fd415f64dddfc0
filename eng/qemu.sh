#!/usr/bin/env bash
# Fetches what runs arm64 programs on this machine: $DR_CACHE/qemu/qemu-aarch64 -L $DR_CACHE/qemu/root PROGRAM
# Usage: eng/qemu.sh

# shellcheck source=eng/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
# shellcheck source=eng/apt-sources.sh
source "$DR_ROOT/eng/apt-sources.sh"

install_qemu() {
  local target="$DR_CACHE/qemu"
  [ -x "$target/qemu-aarch64" ] && return
  rm -rf "$target"
  # .NET misbehaves under Debian 12's qemu.
  fetch_packages qemu "$target/host" trixie qemu-user
  APT_ARCHITECTURE=arm64 fetch_packages "the libraries of arm64" "$target/guest" bookworm libc6 libgcc-s1 libstdc++6 libssl3 zlib1g
  mv "$target/guest/root" "$target/root"
  mv "$target/host/root/usr/bin/qemu-aarch64" "$target/"
  rm -rf "$target"/{host,guest}
}

locked qemu install_qemu

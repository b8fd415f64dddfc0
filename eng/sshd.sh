#!/usr/bin/env bash
# Fetches OpenSSH's server into $DR_CACHE/sshd/. The package is not installed, because that would enable it at boot.
# Usage: eng/sshd.sh    Skips the download if it is cached.

# shellcheck source=eng/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
# shellcheck source=eng/apt-sources.sh
source "$DR_ROOT/eng/apt-sources.sh"

install_sshd() {
  local target="$DR_CACHE/sshd" work
  [ -x "$target/sshd" ] && return
  say "sshd: fetching it"
  work="$(mktemp -d "$DR_CACHE/sshd.XXXXXX")"
  # shellcheck disable=SC2064 # expand now, because the variable is out of scope when the trap runs
  trap "rm -rf '$work'" EXIT
  fetch_packages "sshd" "$work" bookworm openssh-server libwrap0 libnsl2
  mkdir "$work/whole"
  cp -L "$work"/root/usr/sbin/sshd "$work"/root/usr/lib/*/lib{wrap.so.0,nsl.so.2} "$work/whole/"
  # The rename is atomic, so an interrupted run leaves no partial copy.
  rm -rf "$target"
  mv "$work/whole" "$target"
}

locked sshd install_sshd

#!/usr/bin/env bash
# Fetches stock restic into $DR_CACHE/restic/bin/, without root and without changing this machine's packages.
# Usage: eng/restic.sh [--arm64]    --arm64 also fetches Debian's build for that CPU, into $DR_CACHE/restic-arm64/

# shellcheck source=eng/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
# shellcheck source=eng/conda.sh
source "$DR_ROOT/eng/conda.sh"
# shellcheck source=eng/apt-sources.sh
source "$DR_ROOT/eng/apt-sources.sh"

VERSION=0.18

install_restic() {
  local target="$DR_CACHE/restic" work
  [ -x "$target/bin/restic" ] && return
  say "restic $VERSION: fetching it"
  work="$(mktemp -d "$DR_CACHE/restic.XXXXXX")"
  # shellcheck disable=SC2064 # expand now, because the variable is out of scope when the trap runs
  trap "rm -rf '$work'" EXIT
  fetch_conda "restic $VERSION" "$work/all" "restic=$VERSION"
  mkdir -p "$work/whole/bin"
  cp "$work/all/bin/restic" "$work/whole/bin/"
  # The rename is atomic, so an interrupted run leaves no partial copy.
  rm -rf "$target"
  mv "$work/whole" "$target"
  say "restic $VERSION: $target"
}

# conda-forge has no build for arm64. Debian's needs the C library.
install_arm64() {
  local target="$DR_CACHE/restic-arm64"
  [ -x "$target/restic" ] && return
  rm -rf "$target" "$target.new"
  APT_ARCHITECTURE=arm64 fetch_packages "restic for arm64" "$target.new" trixie restic
  mkdir "$target"
  mv "$target.new/root/usr/bin/restic" "$target/"
  rm -rf "$target.new"
}

locked restic install_restic
[ "${1:-}" != --arm64 ] || locked restic install_arm64

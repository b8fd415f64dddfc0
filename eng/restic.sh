#!/usr/bin/env bash
# Fetches stock restic into $DR_CACHE/restic/bin/, without root and without changing this machine's packages.
# Usage: eng/restic.sh

# shellcheck source=eng/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
# shellcheck source=eng/conda.sh
source "$DR_ROOT/eng/conda.sh"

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

locked restic install_restic

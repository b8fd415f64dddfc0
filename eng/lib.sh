# shellcheck shell=bash
# Sourced by every script in this folder: the cache location, and helpers for output and errors.

set -euo pipefail

DR_CACHE="${DR_CACHE:-${XDG_CACHE_HOME:-$HOME/.cache}/dr}"
export DR_CACHE
DR_ROOT="$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)"
export DR_ROOT

say() { printf '%s\n' "$*" >&2; }

# fail WHAT HINT: what was attempted and why it failed, then the next step.
fail() {
  printf 'error: %s\nhint: %s\n' "$1" "$2" >&2
  exit 1
}

# step WHAT HINT COMMAND...: runs a command silently; its output is shown only when it fails.
step() {
  local what="$1" hint="$2" log
  shift 2
  log="$(mktemp)"
  if "$@" >"$log" 2>&1; then
    rm -f "$log"
    return
  fi
  tail -n 25 "$log" >&2
  rm -f "$log"
  fail "$what failed" "$hint"
}

# The tag and commit that the programs take their version from. Empty in a source tree without git.
revision() { [ ! -e "$DR_ROOT/.git" ] || git -C "$DR_ROOT" describe --tags --match 'v*' --always --long --abbrev=40; }

is_root() { [ "$(id -u)" -eq 0 ]; }

# locked NAME COMMAND...: holds a lock, so that concurrent runs build each cached item only once.
locked() {
  local name="$1"
  shift
  mkdir -p "$DR_CACHE"
  (
    flock 9
    "$@"
  ) 9>"$DR_CACHE/.$name.lock"
}

#!/usr/bin/env bash
# Fetches two stock etcd versions into $DR_CACHE/etcd/<version>/, without root and without changing this machine's packages:
#   3.4.23: etcd etcdctl            (Debian 12; no revision bump, has the v2 store)
#   3.5.16: etcd etcdctl etcdutl    (Debian 13)
# Usage: eng/etcd.sh [VERSION...]   default: both. Cached versions are skipped.
#        eng/etcd.sh --arm64        3.5.16 for that CPU, into $DR_CACHE/etcd/3.5.16-arm64/

# shellcheck source=eng/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
# shellcheck source=eng/apt-sources.sh
source "$DR_ROOT/eng/apt-sources.sh"

suite_of() {
  case "$1" in
    3.4.23) echo bookworm ;;
    3.5.16) echo trixie ;;
    *) fail "etcd $1 is not one of the versions that the tests use" "ask for 3.4.23 or 3.5.16" ;;
  esac
}

install_etcd() {
  local version="$1" target="$DR_CACHE/etcd/$1" suite work
  [ -x "$target/etcd" ] && return
  suite="$(suite_of "$version")"
  say "etcd $version: fetching the packages of $suite"
  work="$(mktemp -d)"
  # shellcheck disable=SC2064 # expand now, because the variable is out of scope when the trap runs
  trap "rm -rf '$work'" EXIT
  fetch_packages "etcd $version" "$work" "$suite" etcd-server etcd-client
  local found
  found="$("$work/root/usr/bin/etcd" --version | sed -n 's/^etcd Version: //p')"
  [ "$found" = "$version" ] || fail "the packages of $suite hold etcd $found, not $version" \
    "set the new version in eng/etcd.sh, tests/images and tests/Dr.Testing/Servers/EtcdVersion.cs together"
  mkdir -p "$DR_CACHE/etcd"
  rm -rf "$target.new"
  mkdir "$target.new"
  cp "$work"/root/usr/bin/etcd* "$target.new/"
  # The rename is atomic, so an interrupted run leaves no partial version.
  mv "$target.new" "$target"
  say "etcd $version: $target"
}

install_arm64() {
  local target="$DR_CACHE/etcd/3.5.16-arm64"
  [ -d "$target" ] && return
  rm -rf "$target.new"
  APT_ARCHITECTURE=arm64 fetch_packages "etcd for arm64" "$target.new" trixie etcd-server etcd-client
  mv "$target.new/root/usr/bin" "$target"
  rm -rf "$target.new"
}

if [ "${1:-}" = --arm64 ]; then
  locked etcd install_arm64
  exit
fi
[ $# -gt 0 ] || set -- 3.4.23 3.5.16
for version in "$@"; do
  locked etcd install_etcd "$version"
done

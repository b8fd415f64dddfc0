#!/usr/bin/env bash
# Fetches Valkey, Redis and MongoDB into $DR_CACHE/nosql/<package>-<version>/, without root and without changing this machine's packages;
# nothing is started. bin/ holds the programs.
# Usage: eng/nosql.sh [PACKAGE=VERSION...]    default: those that the tests use. Cached versions are skipped.

# shellcheck source=eng/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
# shellcheck source=eng/conda.sh
source "$DR_ROOT/eng/conda.sh"

install_server() {
  local target="$DR_CACHE/nosql/${1/=/-}" work
  [ ! -d "$target" ] || return 0
  say "$1: fetching it"
  mkdir -p "$DR_CACHE/nosql"
  work="$(mktemp -d "$DR_CACHE/nosql/new.XXXXXX")"
  # shellcheck disable=SC2064 # expand now, because the variable is out of scope when the trap runs
  trap "rm -rf '$work'" EXIT
  fetch_conda "$1" "$work/all" "$1"
  mkdir -p "$work"/whole/{bin,lib}
  find "$work/all/bin" -regextype posix-extended -regex '.*/(mongod|(redis|valkey)-(server|cli))' -exec cp -t "$work/whole/bin" {} +
  # Most of the other libraries are needed only for development.
  for program in "$work"/whole/bin/*; do
    ldd "$work/all/bin/${program##*/}"
  done | sed -n 's#.*=> \([^ ]*/all/[^ ]*\) .*#\1#p' | sort -u | xargs -r cp -t "$work/whole/lib/"
  # The rename is atomic, so an interrupted run leaves no partial version.
  mv "$work/whole" "$target"
  say "$1: $target"
}

[ $# -gt 0 ] || set -- valkey-server=9.0.3 redis-server=6.2.6 redis-server=8.6.2 mongodb=8.0.23 mongodb=8.3.7
for package in "$@"; do
  locked nosql install_server "$package"
done

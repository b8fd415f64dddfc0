#!/usr/bin/env bash
# Fetches the pgBackRest of Debian 13, which has block incremental backups, with its libraries into $DR_CACHE/pgbackrest/.
# Usage: eng/pgbackrest.sh    Skips the download if it is cached.

# shellcheck source=eng/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
# shellcheck source=eng/apt-sources.sh
source "$DR_ROOT/eng/apt-sources.sh"

install_pgbackrest() {
  local target="$DR_CACHE/pgbackrest" work package
  [ -x "$target/pgbackrest" ] && return
  say "pgBackRest: fetching it"
  work="$(mktemp -d "$DR_CACHE/pgbackrest.XXXXXX")"
  # shellcheck disable=SC2064 # expand now, because the variable is out of scope when the trap runs
  trap "rm -rf '$work'" EXIT
  install -D /dev/null "$work/root/var/lib/dpkg/status"
  fetch_closure pgBackRest "$work" trixie "$work/root" pgbackrest
  for package in "$work"/cache/archives/*.deb; do dpkg -x "$package" "$work/root"; done
  mkdir "$work/whole"
  mv "$work"/root/usr/lib/*-linux-gnu "$work/whole/lib"
  mv "$work/root/usr/bin/pgbackrest" "$work/whole/lib/"
  # It starts its workers by the name under which it was called.
  cat >"$work/whole/pgbackrest" <<'END'
#!/bin/sh
exec "${0%/*}"/lib/ld-linux-*.so.? --library-path "${0%/*}/lib" --argv0 "$0" "${0%/*}/lib/pgbackrest" "$@"
END
  chmod 755 "$work/whole" "$work/whole/pgbackrest"
  # The rename is atomic, so an interrupted run leaves no partial copy.
  rm -rf "$target"
  mv "$work/whole" "$target"
}

locked pgbackrest install_pgbackrest

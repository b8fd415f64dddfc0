#!/usr/bin/env bash
# Fetches PostgreSQL 18 into $DR_CACHE/postgresql/18/, without root and without changing this machine's packages; nothing is
# started. The tests use it beside the distribution's version.
# Usage: eng/postgresql.sh    Skips the download if it is cached.

# shellcheck source=eng/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
# shellcheck source=eng/conda.sh
source "$DR_ROOT/eng/conda.sh"

TARGET="$DR_CACHE/postgresql/18"

# The programs have their path compiled in, so the folder cannot be renamed when it is complete.
install_postgresql() {
  [ ! -e "$TARGET/complete" ] || return 0
  say "postgresql 18: fetching it"
  rm -rf "$TARGET"
  fetch_conda "PostgreSQL 18" "$TARGET" postgresql=18
  touch "$TARGET/complete"
  say "postgresql: $("$TARGET/bin/postgres" --version)"
}

locked postgresql install_postgresql

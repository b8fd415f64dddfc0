#!/usr/bin/env bash
# Fetches older stock MySQL releases into $DR_CACHE/mysql/<version>/, without root and without changing this machine's
# packages; nothing is started. bin/ holds mysqld, mysql and mysqlbinlog.
# Usage: eng/mysql.sh [VERSION...]    default: 5.7.20, 8.0.33 and 8.4.2. Cached versions are skipped.

# shellcheck source=eng/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
# shellcheck source=eng/conda.sh
source "$DR_ROOT/eng/conda.sh"

packages_of() {
  case "$1" in
    5.7.20) echo "mysql=$1" ;;
    8.0.33 | 8.4.2) echo "mysql-server=$1 mysql-client=$1" ;;
    *) fail "MySQL $1 is not one of the versions that the tests use" "ask for 5.7.20, 8.0.33 or 8.4.2" ;;
  esac
}

install_mysql() {
  local version="$1" target="$DR_CACHE/mysql/$1" packages work
  [ -x "$target/bin/mysqldump" ] && return
  packages="$(packages_of "$version")"
  say "mysql $version: fetching it"
  mkdir -p "$DR_CACHE/mysql"
  work="$(mktemp -d "$DR_CACHE/mysql/new.XXXXXX")"
  # shellcheck disable=SC2064 # expand now, because the variable is out of scope when the trap runs
  trap "rm -rf '$work'" EXIT
  # shellcheck disable=SC2086 # the list must be split into words
  fetch_conda "MySQL $version" "$work/all" $packages
  mkdir -p "$work"/whole/{bin,lib,share}
  cp "$work"/all/bin/{mysqld,mysql,mysqlbinlog,mysqldump} "$work/whole/bin/"
  cp -R "$work/all/share/mysql" "$work/whole/share/"
  cp -R "$work/all/lib/plugin" "$work/whole/lib/"
  # Most of the other libraries are needed only for development.
  ldd "$work"/all/bin/{mysqld,mysql,mysqlbinlog,mysqldump} | sed -n 's#.*=> \([^ ]*/all/[^ ]*\) .*#\1#p' | sort -u | xargs cp -t "$work/whole/lib/"
  # The rename is atomic, so an interrupted run leaves no partial version.
  rm -rf "$target"
  mv "$work/whole" "$target"
  say "mysql $version: $target"
}

[ $# -gt 0 ] || set -- 5.7.20 8.0.33 8.4.2
for version in "$@"; do
  locked mysql install_mysql "$version"
done

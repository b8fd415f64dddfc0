#!/usr/bin/env bash
# Fetches stock MariaDB 10.11 and the dump tools that Dr is compared with into $DR_CACHE/mariadb/10.11/, without root and without
# changing this machine's packages; nothing is started. bin/ holds mariadbd, mariadb, mariadb-dump, mariadb-admin,
# mariadb-backup, mariadb-binlog, mariadb-install-db, mydumper and myloader.
# Usage: eng/mariadb.sh    Skips the download if they are cached.

# shellcheck source=eng/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
# shellcheck source=eng/apt-sources.sh
source "$DR_ROOT/eng/apt-sources.sh"

TARGET="$DR_CACHE/mariadb/10.11"
# the programs, and the libraries that a machine may lack or have in another version
PACKAGES=(
  mariadb-server-core mariadb-client-core mariadb-client mariadb-backup mydumper
  libmariadb3 libaio1 liburing2 libnuma1 libpcre2-8-0 libpcre3 libssl3 libncurses6 libtinfo6 libedit2 libbsd0 libmd0 libcrypt1
  libsystemd0 libglib2.0-0 libstdc++6 libgcc-s1 zlib1g libzstd1 liblz4-1 liblzma5 libgcrypt20 libgpg-error0 libcap2 libsnappy1v5
)

# program NAME PATH: writes a wrapper that sets the library path and execs the program. A wrapper that adds --no-defaults removes a
# second one, because the programs accept it only once, as the first argument.
program() {
  local once=""
  # shellcheck disable=SC2016 # the wrapper expands it
  [ -z "$3" ] || once='[ "$1" != --no-defaults ] || shift'
  cat >"$1.new" <<SH
#!/bin/sh
root="\$(dirname "\$(dirname "\$(readlink -f "\$0")")")/root"
export LD_LIBRARY_PATH="\$root/usr/lib/$LIBRARIES:\$root/lib/$LIBRARIES"
$once
exec "\$root/$2" $3"\$@"
SH
  chmod 755 "$1.new"
  mv "$1.new" "$1" # another process may be reading it
}

# programs FOLDER: writes all wrappers for the packages unpacked in FOLDER.
programs() {
  local name
  LIBRARIES="$(cd "$1/root/usr/lib" && echo ./*-linux-gnu)"
  LIBRARIES="${LIBRARIES#./}"
  mkdir -p "$1/bin"
  for name in mariadb mariadb-admin mariadb-backup mariadb-binlog mariadb-dump mydumper myloader; do
    program "$1/bin/$name" "usr/bin/$name" ""
  done
  program "$1/bin/mariadb-install-db" usr/bin/mariadb-install-db "--no-defaults --basedir=\"\$root/usr\" "
  program "$1/bin/mariadbd" usr/sbin/mariadbd \
    "--no-defaults --basedir=\"\$root/usr\" --lc-messages-dir=\"\$root/usr/share/mysql\" --plugin-dir=\"\$root/usr/lib/mysql/plugin\" "
}

install_mariadb() {
  # A cache from an earlier release lacks this program.
  [ ! -x "$TARGET/bin/mariadb-backup" ] || return 0
  say "mariadb 10.11: fetching the packages of bookworm"
  local work
  work="$(mktemp -d)"
  # shellcheck disable=SC2064 # expand now, because the variable is out of scope when the trap runs
  trap "rm -rf '$work' '$TARGET.new'" EXIT
  fetch_packages "MariaDB 10.11" "$work" bookworm "${PACKAGES[@]}"
  rm -rf "$TARGET.new"
  mkdir -p "$TARGET.new"
  rm -rf "$work"/root/usr/share/{doc,man,locale,bug,lintian}
  mv "$work/root" "$TARGET.new/root"
  programs "$TARGET.new"
  # The rename is atomic, so an interrupted run leaves no partial folder.
  rm -rf "$TARGET"
  mv "$TARGET.new" "$TARGET"
  say "mariadb: $("$TARGET/bin/mariadbd" --version | sed 's/.*Ver //')"
}

locked mariadb install_mariadb

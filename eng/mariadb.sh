#!/usr/bin/env bash
# Puts stock MariaDB 10.11 and the dump tools that ours are held against below $DR_CACHE/mariadb/10.11/, without root and without
# touching this machine's packages; nothing is started. bin/ holds mariadbd, mariadb, mariadb-dump, mariadb-admin,
# mariadb-install-db, mydumper and myloader.
# Usage: eng/mariadb.sh    Quick when they are there already.

# shellcheck source=eng/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
# shellcheck source=eng/apt-sources.sh
source "$DR_ROOT/eng/apt-sources.sh"

TARGET="$DR_CACHE/mariadb/10.11"
# the programs, and the libraries that a machine may lack or have in another version
PACKAGES=(
  mariadb-server-core mariadb-client-core mariadb-client mydumper
  libmariadb3 libaio1 liburing2 libnuma1 libpcre2-8-0 libpcre3 libssl3 libncurses6 libtinfo6 libedit2 libbsd0 libmd0 libcrypt1
  libsystemd0 libglib2.0-0 libstdc++6 libgcc-s1 zlib1g libzstd1 liblz4-1 liblzma5 libgcrypt20 libgpg-error0 libcap2 libsnappy1v5
)

# program NAME PATH: a starter that finds the libraries and becomes the program. One that brings --no-defaults takes a second one away:
# the programs want it first, and only once.
program() {
  local once=""
  # shellcheck disable=SC2016 # why: the starter expands it
  [ -z "$3" ] || once='[ "$1" != --no-defaults ] || shift'
  cat >"$1.new" <<SH
#!/bin/sh
root="\$(dirname "\$(dirname "\$(readlink -f "\$0")")")/root"
export LD_LIBRARY_PATH="\$root/usr/lib/$LIBRARIES:\$root/lib/$LIBRARIES"
$once
exec "\$root/$2" $3"\$@"
SH
  chmod 755 "$1.new"
  mv "$1.new" "$1" # why: another one may be reading it
}

# programs FOLDER: all of them, for the packages that were unpacked into it.
programs() {
  local name
  LIBRARIES="$(cd "$1/root/usr/lib" && echo ./*-linux-gnu)"
  LIBRARIES="${LIBRARIES#./}"
  mkdir -p "$1/bin"
  for name in mariadb mariadb-admin mariadb-dump mydumper myloader; do
    program "$1/bin/$name" "usr/bin/$name" ""
  done
  program "$1/bin/mariadb-install-db" usr/bin/mariadb-install-db "--no-defaults --basedir=\"\$root/usr\" "
  program "$1/bin/mariadbd" usr/sbin/mariadbd \
    "--no-defaults --basedir=\"\$root/usr\" --lc-messages-dir=\"\$root/usr/share/mysql\" --plugin-dir=\"\$root/usr/lib/mysql/plugin\" "
}

install_mariadb() {
  if [ -x "$TARGET/bin/mariadbd" ]; then
    # why: a cache that an earlier release filled has the starters of then
    grep -q "shift" "$TARGET/bin/mariadbd" || programs "$TARGET"
    return
  fi
  say "mariadb 10.11: fetching the packages of bookworm"
  local work
  work="$(mktemp -d)"
  # shellcheck disable=SC2064 # why: the folder is known now, and gone from scope when the trap runs
  trap "rm -rf '$work' '$TARGET.new'" EXIT
  fetch_packages "MariaDB 10.11" "$work" bookworm "${PACKAGES[@]}"
  rm -rf "$TARGET.new"
  mkdir -p "$TARGET.new"
  rm -rf "$work"/root/usr/share/{doc,man,locale,bug,lintian}
  mv "$work/root" "$TARGET.new/root"
  programs "$TARGET.new"
  # why: the folder appears whole or not at all, so an interrupted run never leaves half of it behind
  rm -rf "$TARGET"
  mv "$TARGET.new" "$TARGET"
  say "mariadb: $("$TARGET/bin/mariadbd" --version | sed 's/.*Ver //')"
}

locked mariadb install_mariadb

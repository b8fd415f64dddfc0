#!/usr/bin/env bash
# Makes random changes to a tree. The same seed makes the same changes to the same tree, with other bytes.
# Usage: random-tree.sh DIRECTORY SEED COUNT OUTSIDE    links lead to the directory OUTSIDE, which has the same names
set -euo pipefail
export LC_ALL=C
cd "$1"
RANDOM=$2 count=$3 outside=$4
# They are few, so that entries often replace others of another type.
names=(a b c d '-r f' $'line\nbreak' '*[x]' $'\xff\xfe')
sizes=(0 1 100 5000 70000 700000 3000000)

pick() { picked=${*:RANDOM % $# + 1:1}; }

# choose TEST...: picks an entry that passes these tests of find. No link is followed.
choose() {
  local found
  mapfile -d '' found < <(find . \( -name '.dr-*' -o -name lost+found \) -prune -o "$@" -print0 | sort -z)
  [ ${#found[@]} -gt 0 ] && pick "${found[@]}"
}

# Sets $new to a path at which nothing is.
free_path() {
  choose -type d
  new=$picked
  pick "${names[@]}"
  new+=/$picked
  rm -rf "$new"
}

add_file() { free_path && pick "${sizes[@]}" && head -c "$picked" /dev/urandom >"$new"; }
add_directory() { free_path && mkdir "$new"; }
add_pipe() { free_path && mkfifo "$new"; }
add_link() { free_path && pick "$outside" "$outside/a" "../../${outside##*/}" a missing && ln -s "$picked" "$new"; }
add_sparse() { free_path && truncate -s 6M "$new" && echo end >>"$new"; }
add_hard_link() { free_path && { ! choose -type f || ln "$picked" "$new"; }; }
remove() { ! choose ! -name . || rm -rf "$picked"; }
append() { ! choose -type f || head -c 900000 /dev/urandom >>"$picked"; }
shorten() { ! choose -type f || truncate -s 10 "$picked"; }
change_mode() { choose ! -type l && chmod $((RANDOM % 8))7$((RANDOM % 8))0 "$picked"; }
change_owner() { choose -true && chown -h $((RANDOM % 3)):$((RANDOM % 3)) "$picked"; }
change_time() { choose -true && touch -h -d "@$RANDOM.$RANDOM" "$picked"; }

# A directory becomes a link to a directory outside, whose entries have the same names.
link_directory() { ! choose -type d ! -name . || { rm -rf "$picked" && ln -s "$outside" "$picked"; }; }

# The size and the time stay.
change_bytes() {
  choose -type f -size +0 || return 0
  local size time
  read -r size time < <(stat -c '%s %y' "$picked")
  head -c 64 /dev/urandom | head -c $(((size + 1) / 2)) | dd of="$picked" bs=1 seek=$((size / 2)) conv=notrunc status=none
  touch -d "$time" "$picked"
}

change_attribute() {
  choose ! -name . \( -type f -o -type d \) || return 0
  python3 -c '
import os, sys
path, name, value = sys.argv[1:]
os.removexattr(path, name) if name in os.listxattr(path) else os.setxattr(path, name, value.encode())' "$picked" "user.$((RANDOM % 2))" "$RANDOM"
}

for _ in $(seq "$count"); do
  pick add_{file,file,file,file,file,directory,directory,directory,pipe,link,sparse,hard_link,hard_link} remove append shorten link_directory \
    change_{mode,owner,time,bytes,bytes,bytes,attribute,attribute}
  "$picked"
done

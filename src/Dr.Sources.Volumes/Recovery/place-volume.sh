# shellcheck shell=sh
# Follows volume-places.sh. Moves the old files of a volume to $old, and the staged ones into their place. It can be killed and repeated.
# $1: `discard` if the store has the old files
# $2: the id of the run that this one undoes; empty for none
# Prints $old if old files stay.
# shellcheck disable=SC2154 # the variables come from volume-places.sh
set -e
umask 077

if_stored=$1 undone=$2

# Whether the volume has an entry that must be moved away. Its lost+found can stay, unless the snapshot has one too.
is_used() {
  if [ -e "$new/lost+found" ] && [ -e "$path/lost+found" ]; then
    return 0
  fi
  [ -e "$path" ] || return 1
  [ -d "$path" ] || return 0
  [ -n "$(movable ! -name lost+found -print -quit)" ]
}

# Once the old files are in $old, nothing changes them any more.
note_stored() {
  [ "$if_stored" != discard ] || true >"$stage/stored"
  [ -z "$left_out" ] || mark_waiting "$old"
}

clear_mount() {
  if [ -e "$new/lost+found" ]; then
    rmdir "$path/lost+found" 2>/dev/null || true
  fi
  if is_used; then
    # $old is readable, because a database's backup tool may fail on a directory that is not. Its entries keep their modes.
    (
      umask 022
      mkdir -p "$old"
    )
    movable -exec mv -t "$old" -- {} +
  fi
  note_stored
  touch -r "$new" "$stage/cleared"
}

# A mount point cannot be renamed, so its entries are exchanged. After `cleared`, the entries that it has are restored ones.
# That file has the time of the restored root.
place_in_mount() {
  if [ ! -e "$stage/cleared" ]; then
    clear_mount
  fi
  entries "$new" -exec mv -t "$path" -- {} +
  # $new is empty now, so this copies only the owner, the mode, the times and the attributes of the root.
  cp -a "$new/." "$path/" 2>/dev/null || chown --reference="$new" "$path"
  # cp does not clear the bits setuid, setgid and sticky.
  [ "$(stat -c %a "$new")" = "$(stat -c %a "$path")" ] || chmod --reference="$new" "$path"
}

place_directory() {
  # One process replaces the link of close-volume.sh. If a kubelet creates the directory between its two renames, the second replaces that.
  if [ -L "$path" ]; then
    mv -T --backup=simple --suffix=".closed-$run" -- "$new" "$path"
    rm -f "$path.closed-$run"
    return
  fi
  if [ -e "$path" ] && ! rmdir "$path" 2>/dev/null; then
    mv -T -- "$path" "$old"
    note_stored
  fi
  mv -T -- "$new" "$path"
}

# A run that is resumed later stages its files again.
remove_stage() {
  [ ! -e "$1/recovering" ] || flock -n "$1/recovering" true || return 0
  rm -rf --one-file-system "$1"
}

if [ ! -e "$marker" ]; then
  if [ ! -e "$stage/staged" ] || [ -e "$stage/recovering" ]; then
    echo "the restored files are no longer in $stage" >&2
    exit 1
  fi
  refuse_taken
  [ -z "$undone" ] || [ -z "$left_out" ] || mark_waiting "${old%"$run"}$undone"
  printf %s "$left_out" >"$stage/left-out"
  true >"$stage/placing"
  if [ -n "$mounted" ]; then
    place_in_mount
  elif [ -e "$new" ]; then
    place_directory
  fi
  each_other_stage remove_stage
  sync -f "$path" 2>/dev/null || sync
  mkdir -p "${marker%/*}"
  disk_of_path >"$marker"
  sync "$marker" 2>/dev/null || sync
fi

modified=$(stat -c %y "$stage/cleared" 2>/dev/null) || true
return_waiting
return_left_out
if [ -e "$stage/stored" ]; then
  remove_stored
elif [ -n "$mounted$left_out" ]; then
  remove_if_empty
fi
rm -rf "$stage" "$list"
[ -z "$modified" ] || touch -m -d "$modified" "$path"
if [ -e "$old" ]; then
  printf '%s\n' "$old"
fi

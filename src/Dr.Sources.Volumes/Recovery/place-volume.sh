# shellcheck shell=sh
# Follows volume-places.sh. Moves the old files of a volume to $old, and the staged ones into their place. It can be killed and repeated.
# Prints $old if there were old files.
# shellcheck disable=SC2154 # the variables come from volume-places.sh
set -e
umask 077

# entries DIRECTORY ARGUMENT...: runs find on its entries, except Dr's own.
entries() {
  from=$1
  shift
  find "$from" -mindepth 1 -maxdepth 1 ! -name '.dr-restore-*' ! -name '.dr-before-*' "$@"
}

# Whether the volume has an entry that must be moved away. Its lost+found can stay, unless the snapshot has one too.
is_used() {
  if [ -e "$new/lost+found" ] && [ -e "$path/lost+found" ]; then
    return 0
  fi
  [ -e "$path" ] || return 1
  [ -d "$path" ] || return 0
  [ -n "$(entries "$path" ! -name lost+found -print -quit)" ]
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
    entries "$path" -exec mv -t "$old" -- {} +
  fi
  true >"$stage/cleared"
}

# A mount point cannot be renamed, so its entries are exchanged. After `cleared`, the entries that it has are restored ones.
place_in_mount() {
  if [ ! -e "$stage/cleared" ]; then
    clear_mount
  fi
  entries "$new" -exec mv -t "$path" -- {} +
  # $new is empty now, so this copies only the owner, the mode, the times and the attributes of the root.
  if ! cp -a "$new/." "$path/" 2>/dev/null; then
    chown --reference="$new" "$path"
    chmod --reference="$new" "$path"
    touch -r "$new" "$path"
  fi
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
  fi
  mv -T -- "$new" "$path"
}

if [ ! -e "$marker" ]; then
  if [ ! -e "$stage/staged" ] || [ -e "$stage/recovering" ]; then
    echo "the restored files are no longer in $stage" >&2
    exit 1
  fi
  refuse_taken
  true >"$stage/placing"
  if [ -n "$mounted" ]; then
    place_in_mount
  elif [ -e "$new" ]; then
    place_directory
  fi
  sync -f "$path" 2>/dev/null || sync
  mkdir -p "${marker%/*}"
  disk_of_path >"$marker"
  sync "$marker" 2>/dev/null || sync
fi

rm -rf "$stage"
if [ -e "$old" ]; then
  printf '%s\n' "$old"
fi

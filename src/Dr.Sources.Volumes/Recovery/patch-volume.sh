# shellcheck shell=sh
# Follows restore-files.sh. Stages a volume from its present files, which the store has. It can be killed and repeated.
# $1: `prepare` restores some of the files that differ into $stage/changes, and leaves the volume as it is.
#     `apply` moves the present files into the stage, and changes them there, so that no pod can start on a mix of both states.
# $2: a snapshot that has only the entries to write
# Prints restic's progress as JSON. `apply` then prints `patched`, and the extended attributes that could not be set.
# shellcheck disable=SC2154 # the variables come from the scripts in front
action=$1 snapshot=$2
changes=$stage/changes

# The mark of another run that has left the volume half restored stays until this run has its own.
remove_other() {
  if [ ! -e "$1/adopting" ] || [ -e "$stage/adopting" ]; then
    rm -rf "$1"
  fi
}

# The prepared files get into the volume as hard links, which not every file system has.
can_link() {
  touch "$stage/link" && ln -f "$stage/link" "$stage/linked" && rm "$stage/link" "$stage/linked"
}

# Without space, it prepares nothing, and `apply` writes these files too.
prepare() {
  each_unfinished_stage remove_other
  make_stage 2>/dev/null && can_link 2>/dev/null || return 0
  copy_present "$changes/$name"
  remove_special "$changes" || exit 1
  if ! restore "$snapshot" --target "$changes" --delete; then
    rm -rf "$changes"
    if ! is_full; then
      rm -rf "$stage" "$list"
      fail_with_errors
    fi
    lacking=
  fi
  sync -f "$stage" 2>/dev/null || sync
  printf '%s\n' "$lacking" >"$stage/prepared" || rm -rf "$changes"
  rm -f "$list"
}

# free_space DIRECTORY: removes what is not wanted there, and shortens the files that are too long.
free_space() (
  cd "$1" || exit 1
  listed remove | xargs -0r rm -rf --one-file-system -- || exit 1
  # shellcheck disable=SC2016 # the inner shell expands these
  LC_ALL=C sed -zn '/^[0-9]/p' "$list" | xargs -0r sh -c 'for file; do truncate -cs "${file%%/*}" "./${file#*/}" || exit 255; done' sh
)

begin_adoption() {
  make_stage && { [ -z "$mounted" ] || (umask 077 && mkdir -p "$new"); } && touch "$stage/adopting" && sync "$stage"
}

# A stage may be removed, so the entries that no backup has wait in $old. Those directly in a mount point stay there.
set_left_out_aside() {
  [ -n "$left_out" ] && [ -d "$path" ] || return 0
  # shellcheck disable=SC2016 # the inner shell expands these
  find_in "$path" -regex "$left_out" -prune -exec sh -c '
    old=$1 mounted=$2 waiting=$3; shift 3
    for entry; do
      [ -z "$mounted" ] || [ "${entry%/*}" != . ] || continue
      (umask 022 && mkdir -p "$old/$waiting") && (umask 077 && mkdir -p "$old/${entry%/*}") && mv -T --backup=numbered -- "$entry" "$old/$entry" || exit 1
    done' sh "$old" "$mounted" "$waiting" {} +
}

adopt() {
  # The stage cannot be created on a full disk.
  begin_adoption 2>/dev/null || { set_left_out_aside && free_space "$path" && begin_adoption; } || exit 1
  set_left_out_aside || exit 1
  if [ -n "$mounted" ]; then
    find_in "$path" -prune ! -regex "${left_out:-none}" -exec mv -n -t "$new" -- {} + || exit 1
  else
    [ -e "$new" ] || mv -T -- "$path" "$new" || exit 1
    # As in close-volume.sh, no container can mount or create this.
    [ -L "$path" ] || ln -sT -- "${path##*/}" "$path" || exit 1
  fi
  touch "$stage/adopted"
}

# The list does not apply once restic has started, because a path may then lead through a restored link.
prune() {
  each_unfinished_stage remove_other
  if [ ! -e "$stage/pruned" ]; then
    free_space "$new" && touch "$stage/pruned" || exit 1
  fi
  if [ -e "$stage/prepared" ] && [ -d "$changes/$name" ]; then
    cp -al --remove-destination -- "$changes/$name/." "$new/" || exit 1
  fi
  rm -rf "$changes"
}

apply() {
  [ -e "$stage/adopted" ] || adopt
  prune
  restore "$snapshot" --target "$stage/files" || fail_with_errors
  lacking="$lacking $(cat "$stage/prepared" 2>/dev/null)"
  sync -f "$stage" 2>/dev/null || sync || exit 1
  # From now on, only stage-volume.sh can repair the files. This file becomes `staged` when Dr has compared them with the snapshot.
  printf '%s\n' "$lacking" >"$stage/patched" || exit 1
  rm -f "$list"
  printf 'patched %s\n' "$lacking"
}

"$action"

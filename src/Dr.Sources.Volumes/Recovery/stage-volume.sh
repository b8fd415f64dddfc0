# shellcheck shell=sh
# Follows restore-files.sh. Restores all files of a volume into $stage, and verifies them. It can be killed and repeated.
# $1: SNAPSHOT:PARENT, the directory of the snapshot that holds the volume
# $2: `keep` to leave a volume that holds data
# Prints restic's progress as JSON, then `placed`, `staged` or `kept`, and then the extended attributes that could not be set.
# shellcheck disable=SC2154 # the variables come from the scripts in front
source=$1 if_used=$2

# The mark of a volume that is half restored stays.
remove_files() {
  if [ -e "$stage/adopting" ]; then
    rm -rf "$stage/files"
  else
    rm -rf "$stage"
  fi
}

give_up() {
  remove_files
  exit 1
}

keep() {
  rm -rf "$stage"
  echo kept
  exit
}

finish_stage() {
  sync -f "$stage" 2>/dev/null || sync || return 1
  printf '%s\n' "$lacking" >"$stage/staged.new" && mv "$stage/staged.new" "$stage/staged" || return 1
  rm -f "$list"
  printf 'staged %s\n' "$lacking"
}

# An application that may write beside the stage cannot create a directory that belongs to this account.
take_over() {
  if [ "$(stat -c %u "$1")" = "$(id -u)" ] && [ ! -L "$1/files" ] && rm -f "$1/staged"; then
    [ ! -e "$1/adopting" ] || touch "$stage/patched" "$stage/adopting"
    mv -T -- "$1/files" "$stage/files"
  fi
  rm -rf "$1"
}

if [ -e "$marker" ]; then
  require_placed
  echo placed
  exit
fi
[ ! -e "$marker.kept" ] || keep
if [ -e "$stage/staged" ]; then
  echo staged
  cat "$stage/staged"
  exit
fi
refuse_taken
if [ "$if_used" = keep ] && has_data; then
  keep
fi

make_stage || exit 1
each_unfinished_stage take_over 2>/dev/null
copy_present "$new"
remove_special "$stage/files" || give_up

# restic compares the files that it finds, and fetches only what they lack. It removes the others only at its end, so they may be in its way.
had_files=$(ls -A "$stage/files")
until restore "$source" --target "$stage/files" --delete; do
  if [ -n "$had_files" ] && { is_full || grep -q 'not empty' "$work/errors"; }; then
    had_files=
    rm -rf "$stage/files"
    continue
  fi
  # The files stay for the next attempt, unless other volumes need the space.
  ! is_full || remove_files
  fail_with_errors
done

[ -d "$new" ] || give_up
finish_stage || give_up

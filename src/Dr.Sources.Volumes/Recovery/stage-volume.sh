# shellcheck shell=sh
# Follows stock-restic.sh and volume-places.sh. Restores the files of a volume into $stage, and verifies them. It can be killed and repeated.
# $1: SNAPSHOT:PARENT, the directory of the snapshot that holds the volume
# $2: `keep` to leave a volume that holds data
# Prints restic's progress as JSON, then `placed`, `staged` or `kept`, and then the extended attributes that could not be set.
# shellcheck disable=SC2154 # the variables come from the scripts in front
source=$1 if_used=$2

# refused PATTERN: the attributes in restic's errors for the calls xattr.LSet or xattr.LRemove.
refused() {
  sed -n "s/.*xattr\.L$1 .* \([A-Za-z0-9_.-]*\): [a-z /]*\"},.*/\2/p" "$work/errors" | sort -u
}

give_up() {
  rm -rf "$stage"
  exit 1
}

keep() {
  rm -rf "$stage"
  echo kept
  exit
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

(
  umask 022
  mkdir -p "${stage%/*}/" || exit 1
  umask 077
  mkdir -p "$stage/files" || exit 1
  # The backup tool of a running database may fail on an entry of its data directory that it cannot list. The files stay private.
  [ -z "$mounted" ] || chmod 755 "$stage" || true
) || exit 1

# restic compares the files that it finds, and fetches only what they lack. It would not separate the hard links of another snapshot.
# An application that may write beside the stage cannot create a directory that belongs to this account.
take_over() {
  if [ "$(stat -c %u "$1")" = "$(id -u)" ] && [ ! -L "$1/files" ] && rm -f "$1/staged" && find "$1/files" ! -type d -links +1 -delete; then
    mv -T -- "$1/files" "$stage/files"
  fi
  rm -rf "$1"
}
each_unfinished_stage take_over 2>/dev/null

# restic fails if it cannot set an attribute, or cannot remove one that the file system adds, such as system.nfs4_acl. It is then run
# again without that attribute, which reads the restored files instead of the repository.
set -- "$source"
lacking=
export RESTIC_PROGRESS_FPS=1
until stock restore "$@" --target "$stage/files" --delete --sparse --verify --json --no-lock 2>"$work/errors"; do
  count=$#
  lacking="$lacking $(refused '\(Set\)')"
  for attribute in $(refused '\(Set\|Remove\)'); do
    set -- "$@" "--exclude-xattr=$attribute"
  done
  if [ $# -eq $count ] || [ $# -gt 20 ]; then
    # shellcheck disable=SC2016 # $p is sed's: the last line
    sed -n '1p; $p' "$work/errors" >&2
    # The files stay for the next attempt, unless other volumes need the space.
    ! grep -qE 'no space left|quota exceeded' "$work/errors" || give_up
    exit 1
  fi
done

[ -d "$new" ] || give_up
sync -f "$stage" 2>/dev/null || sync || give_up
printf '%s\n' "$lacking" >"$stage/staged" || give_up
printf 'staged %s\n' "$lacking"

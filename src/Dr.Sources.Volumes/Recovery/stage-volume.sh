# shellcheck shell=sh
# Follows stock-restic.sh and volume-places.sh. Restores the files of a volume into $stage, and verifies them. It can be killed and repeated.
# $1: SNAPSHOT:PARENT, the directory of the snapshot that holds the volume
# $2: `keep` to leave a volume that holds data
# Prints `placed`, `staged` or `kept`, and then the extended attributes that could not be set.
# shellcheck disable=SC2154 # the variables come from the scripts in front
source=$1 if_used=$2

# What cannot be searched counts as data.
has_data() {
  [ -e "$path" ] || return 1
  [ -d "$path" ] || return 0
  found=$(first_file "$path") || return 0
  [ -n "$found" ]
}

# refused PATTERN: the attributes in restic's errors for the calls xattr.LSet or xattr.LRemove.
refused() {
  sed -n "s/.*: xattr\.L$1 .* \([A-Za-z0-9_.-]*\): [a-z /]*\$/\2/p" "$work/errors" | sort -u
}

give_up() {
  rm -rf "$stage"
  exit 1
}

if [ -e "$marker" ]; then
  echo placed
  exit
fi
if [ -e "$stage/staged" ]; then
  echo staged
  cat "$stage/staged"
  exit
fi
if [ "$if_used" = keep ] && has_data; then
  rm -rf "$stage"
  echo kept
  exit
fi

# What other runs have left unfinished takes the claim's space.
if [ -n "$kubelet" ]; then
  for other in "$path"/.dr-restore-*; do
    if [ ! -e "$other/staged" ] && [ "$other" != "$stage" ]; then
      rm -rf "$other"
    fi
  done
fi

(
  umask 022
  mkdir -p "${stage%/*}/" || exit 1
  umask 077
  mkdir -p "$stage/files" || exit 1
  # The backup tool of a running database may fail on an entry of its data directory that it cannot list. The files stay private.
  [ -z "$mounted" ] || chmod 755 "$stage" || true
) || exit 1

# restic fails if it cannot set an attribute, or cannot remove one that the file system adds, such as system.nfs4_acl. It is then run
# again without that attribute, which reads the restored files instead of the repository.
set -- "$source"
lacking=
until stock restore "$@" --target "$stage/files" --delete --sparse --verify >/dev/null 2>"$work/errors"; do
  count=$#
  lacking="$lacking $(refused '\(Set\)')"
  for attribute in $(refused '\(Set\|Remove\)'); do
    set -- "$@" "--exclude-xattr=$attribute"
  done
  if [ $# -eq $count ] || [ $# -gt 20 ]; then
    # shellcheck disable=SC2016 # $p is sed's: the last line
    sed -n '1p; $p' "$work/errors" >&2
    give_up
  fi
done

[ -d "$new" ] || give_up
sync -f "$stage" 2>/dev/null || sync || give_up
printf '%s\n' "$lacking" >"$stage/staged" || give_up
printf 'staged %s\n' "$lacking"

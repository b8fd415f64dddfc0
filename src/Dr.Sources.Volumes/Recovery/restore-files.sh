# shellcheck shell=sh
# Follows stock-restic.sh and volume-places.sh. Has the functions that fill a directory of the stage.
# $1: the bytes that must stay free
# Further parameters are left for the script that follows.
# shellcheck disable=SC2154,SC2034 # the variables are shared with the other scripts
floor=$1
shift

make_stage() (
  umask 022
  mkdir -p "${stage%/*}/" || exit 1
  umask 077
  mkdir -p "$stage/files" || exit 1
  # The backup tool of a running database may fail on an entry of its data directory that it cannot list. The files stay private.
  [ -z "$mounted" ] || chmod 755 "$stage" || true
)

# listed KIND: the paths of that kind in $list, each with a zero byte.
listed() {
  [ ! -e "$list" ] || LC_ALL=C sed -zn "s,^$1/,./,p" "$list"
}

# copy_present DIRECTORY: starts it with copies of present files, so that restic fetches only what those lack. Any of them may fail.
copy_present() {
  [ ! -e "$1" ] && [ -e "$list" ] && (umask 077 && mkdir -p "$1") || return 0
  listed copy | (cd "$path" && xargs -0r cp -RP --parents --reflink=auto -t "$1" --) 2>/dev/null
  return 0
}

# restic changes only regular files without hard links correctly, and would wait for ever on a named pipe.
remove_special() {
  [ ! -d "$1" ] || find "$1" ! -type d \( ! -type f -o -links +1 \) -delete
}

await_shortage() {
  while [ $(($(stat -f -c '%a * %S' "$stage"))) -ge "$floor" ]; do
    sleep 0.2
  done
  echo "no space left: less than $floor bytes are free" >"$work/shortage"
}

is_full() { grep -qsE 'no space left|quota exceeded' "$work/errors"; }

# refused PATTERN: the attributes in restic's errors for the calls xattr.LSet or xattr.LRemove.
refused() {
  sed -n "s/.*xattr\.L$1 .* \([A-Za-z0-9_.-]*\): [a-z /]*\"},.*/\2/p" "$work/errors" | sort -u
}

# restore ARGUMENT...: restores and verifies files, and sets $lacking to the extended attributes that could not be set.
# restic fails if it cannot set an attribute, or cannot remove one that the file system adds, such as system.nfs4_acl. It is then run
# again without that attribute, which reads the restored files instead of the repository.
restore() {
  export RESTIC_PROGRESS_FPS=1
  lacking='' stop_after=''
  [ "$floor" = 0 ] || stop_after=await_shortage
  until stock restore "$@" --sparse --verify --json --no-lock 2>"$work/errors"; do
    count=$#
    lacking="$lacking $(refused '\(Set\)')"
    for attribute in $(refused '\(Set\|Remove\)'); do
      set -- "$@" "--exclude-xattr=$attribute"
    done
    if [ $# -eq "$count" ] || [ $# -gt 24 ]; then
      [ ! -e "$work/shortage" ] || mv "$work/shortage" "$work/errors"
      return 1
    fi
  done
}

fail_with_errors() {
  # shellcheck disable=SC2016 # $p is sed's: the last line
  sed -n '1p; $p' "$work/errors" >&2
  exit 1
}

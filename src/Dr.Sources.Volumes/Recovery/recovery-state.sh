# shellcheck shell=sh
# Follows volume-places.sh. Keeps track of the changes that the recovery of a database makes to staged files.
# $stage/recovering exists from the first change until all volumes of the database are complete, and $stage/recovered after that.
# $1: `read` prints the state and four paths; `discard` lets the files be staged again; `finish` allows them to be put in place
# shellcheck disable=SC2154 # the variables come from volume-places.sh
set -e

state() {
  if [ -e "$marker" ] || [ -e "$stage/placing" ]; then
    echo placed
  elif [ -e "$stage/recovering" ]; then
    echo recovering
  elif [ -e "$stage/recovered" ]; then
    echo recovered
  else
    echo staged
  fi
}

case $1 in
  read) printf '%s\0' "$(state)" "$path" "$stage" "$new" "$marker" ;;
  discard)
    if ! flock -w 60 "$stage/recovering" rm -f "$stage/staged" "$stage/recovered" "$stage/recovering"; then
      echo "the recovery of an earlier attempt still runs in $stage" >&2
      exit 1
    fi
    ;;
  finish)
    sync -f "$stage" 2>/dev/null || sync
    touch "$stage/recovering"
    mv "$stage/recovering" "$stage/recovered"
    ;;
esac

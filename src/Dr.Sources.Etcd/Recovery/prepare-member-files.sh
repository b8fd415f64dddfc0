# shellcheck shell=sh
# Gives the files of an etcd member the place, owner and mode that its service needs. The script can be repeated.
#
# Parameters: $1  the data directory
#             $2  the directory of the write-ahead log; empty if the log stays in the data directory
#             $3  the account of the service; empty for root
#             $4  the suffix of the directories that the run has moved aside
#             $5  Dr's directory on the host
#             $6  not empty if the member joins a running cluster, and so starts without data
# Prints:     only errors
# Exit codes: 0, 1 if the restored data are missing, otherwise that of the command that failed

set -e
data=$1
wal=$2
user=$3
suffix=$4
base=$5
joins=$6
umask 066

flush() {
  sync "$@" 2>/dev/null || sync
}

# Gives the directory $1 the mode and owner of the one that it replaces. The account of the service takes precedence.
set_owner() {
  directory=$1
  owner=
  if [ -e "$directory$suffix" ]; then
    chmod --reference="$directory$suffix" "$directory"
    owner=$(stat -c %u:%g "$directory$suffix")
  fi
  if [ -n "$user" ] && [ "${owner%:*}" != "$(id -u "$user")" ]; then
    owner=$(id -u "$user"):$(id -g "$user")
  fi
  if [ -n "$owner" ]; then
    chown -hR "$owner" "$directory/"
  fi
  case $directory in
    "$base"/*)
      if [ -n "$user" ]; then
        chmod o+x "$base" "$(dirname "$directory")"
      fi
      ;;
  esac
  flush "$directory"
}

if [ -n "$joins" ]; then
  mkdir -p "$(dirname "$data")"
  (umask 077; mkdir -p "$data/member")
fi
if [ ! -d "$data/member" ]; then
  echo "$data/member is missing" >&2
  exit 1
fi

if [ -n "$wal" ]; then
  parent=$(dirname "$wal")
  if [ ! -d "$parent" ]; then
    mkdir -p "$parent"
    if [ -n "$user" ]; then
      chown "$user" "$parent"
    fi
  fi

  # If the restored log has not been moved yet, or the member has no data, a log in that directory is an old one.
  if [ -d "$data/member/wal" ] || [ ! -d "$data/member/snap" ]; then
    if [ -n "$(ls -A "$wal" 2>/dev/null)" ]; then
      mv -T "$wal" "$wal$suffix"
    fi
    if [ -n "$joins" ]; then
      (umask 077; mkdir -p "$wal")
    fi
  fi

  # The log may move to another disk, so it is copied. Renaming the original commits that copy.
  if [ -d "$data/member/wal" ]; then
    rm -rf "$wal.restoring"
    cp -a "$data/member/wal" "$wal.restoring"
    flush "$wal.restoring"/* "$wal.restoring" "$parent"
    mv -T "$data/member/wal" "$data/member/wal.moved"
    flush "$data/member"
  fi
  if [ -d "$data/member/wal.moved" ]; then
    if [ -d "$wal.restoring" ]; then
      mv -T "$wal.restoring" "$wal"
      flush "$parent"
    fi
    rm -rf "$data/member/wal.moved"
  fi
  set_owner "$wal"
fi
set_owner "$data"

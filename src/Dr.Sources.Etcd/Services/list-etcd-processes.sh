# shellcheck shell=sh
# Describes each process whose name begins with etcd, also in a container. A process that exits meanwhile is skipped.
#
# Parameters: none
# Prints:     for each process, `KEY VALUE` lines and then an empty line. The keys are process, user (the name, then the
#             id), directory, unit, argument and variable.
# Exit codes: 0, or 1 if the login may not read the environment of such a process

# shellcheck disable=SC2013 # These paths contain no spaces.
for file in $(grep -ls '^etcd' /proc/[0-9]*/comm); do
  process=${file%/comm}
  arguments=$(tr '\0' '\n' 2>/dev/null <"$process/cmdline") || continue
  if [ -z "$arguments" ]; then
    continue
  fi

  # Only root and the process's own account can read its environment.
  if ! variables=$(tr '\0' '\n' 2>/dev/null <"$process/environ"); then
    if [ ! -e "$process" ]; then
      continue
    fi
    echo "cannot read $process/environ: permission denied" >&2
    exit 1
  fi

  owner=$(sed -n 's/^Uid:[^0-9]*\([0-9]*\).*/\1/p' "$process/status" 2>/dev/null)
  echo "process $process"
  echo "user $(id -nu "$owner" 2>/dev/null || :)"
  echo "user $owner"
  echo "directory $(readlink "$process/cwd")"
  sed -n 's,.*/\([^/]*\)\.service$,unit \1,p' "$process/cgroup" 2>/dev/null
  printf '%s\n' "$arguments" | sed 's/^/argument /'
  printf '%s\n' "$variables" | sed -n 's/^ETCD_/variable ETCD_/p'
  echo
done

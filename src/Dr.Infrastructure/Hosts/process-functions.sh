# shellcheck shell=sh
# Functions for the process file of a detached service. The file holds the process id and the start time, which
# distinguishes the process from a later one with the same id.

# Prints the start time of the process $1. Fails if the process has ended.
start_time() {
  stat=$(cat "/proc/$1/stat" 2>/dev/null) || return 1
  # Field 2 is the name in parentheses, and may contain spaces. The rest begins with field 3.
  stat=${stat##*) }
  # shellcheck disable=SC2086 # The line is split into its fields.
  set -- $stat
  # Field 3 is the state. Z is a process that has ended and has not been reaped.
  if [ "$1" = Z ]; then
    return 1
  fi
  # Field 22 is the start time.
  shift 19
  echo "$1"
}

# Succeeds if the process in the process file $1 is still running. Sets $pid to its id.
alive() {
  read -r pid started 2>/dev/null <"$1" || return 1
  [ -n "$started" ] && [ "$(start_time "$pid")" = "$started" ]
}

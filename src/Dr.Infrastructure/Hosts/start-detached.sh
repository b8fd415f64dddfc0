# shellcheck shell=sh
# Starts a service in a session of its own, unless it is running. Runs after process-functions.sh.
#
# Parameters:  $1     the process file
#              $2     the log file
#              $3     the working directory
#              $4...  the command
# Environment: ENTRY_PROGRAM is the program of the command. The service inherits all other variables.
# Prints:      only errors
# Exit codes:  0 if the service is running or was started, 1 otherwise

file=$1
log=$2
dir=$3
shift 3
umask 077

mkdir -p "$dir" || exit 1
cd "$dir" || exit 1
if alive "$file"; then
  exit 0
fi
rm -f "$file"
if [ ! -x "$(command -v "$ENTRY_PROGRAM")" ]; then
  echo "$ENTRY_PROGRAM is not a valid program" >&2
  exit 1
fi

# The child writes its own process file before exec, so killing Dr cannot leave an untracked process.
# The fields after its name begin with field 3, and field 22 is its start time.
# shellcheck disable=SC2016 # The child expands the variables.
setsid /bin/sh -c '
  stat=$(cat /proc/$$/stat)
  set -f
  file=$1
  shift
  fields=${stat##*) }
  number=3
  for field in $fields; do
    if [ $number -eq 22 ]; then
      started=$field
    fi
    number=$((number + 1))
  done
  echo "$$ $started" >"$file.new" && mv "$file.new" "$file" && unset ENTRY_PROGRAM && exec "$@"
' sh "$file" "$@" >>"$log" 2>&1 </dev/null &

attempts=0
until [ -s "$file" ]; do
  attempts=$((attempts + 1))
  if [ "$attempts" -ge 500 ]; then
    tail -n 1 "$log" >&2
    exit 1
  fi
  sleep 0.01
done

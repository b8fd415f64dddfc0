# shellcheck shell=sh
# Precedes each script that runs restic on a node without dr-node, as a restore does.
# $1: Dr's directory on the node, which has restic
# $2, $3: the URL of the gateway, and its user
# Further parameters are left for the script that follows. It gets a private directory $work, and the functions below.
folder=$1 url=$2 user=$3
shift 3

# The secrets arrive on the input, which then stays open as descriptor 3. It ends if Dr dies, which kills restic and lets the script finish.
IFS= read -r password || exit 1
IFS= read -r token || exit 1
exec 3<&0 </dev/null
trap '' HUP PIPE

work="$folder/restic.$$"
(
  umask 077
  mkdir -p "$work"
) || exit 1
trap 'rm -rf "$work"' EXIT

# supervise PROGRAM...: runs it until the input ends or the command $stop_after returns, and sets $code to its exit code.
supervise() {
  "$@" 3<&- &
  child=$!
  # If memory runs out, the kernel ends this program first.
  { echo 1000 >"/proc/$child/oom_score_adj"; } 2>/dev/null
  {
    read -r _ <&3
    kill -KILL $child
  } >/dev/null 2>&1 &
  watchers=$!
  if [ -n "${stop_after:-}" ]; then
    {
      "$stop_after"
      kill -KILL $child
    } >/dev/null 2>&1 3<&- &
    watchers="$watchers $!"
  fi
  wait $child
  code=$?
  # shellcheck disable=SC2086 # a list of numbers
  kill $watchers 2>/dev/null
  return $code
}

# stock ARGUMENT...: the same for restic.
stock() {
  supervise exec_restic "$@"
}

exec_restic() {
  unset RESTIC_PASSWORD_FILE RESTIC_PASSWORD_COMMAND RESTIC_REPOSITORY_FILE
  export RESTIC_REPOSITORY="$url" RESTIC_PASSWORD="$password" RESTIC_REST_USERNAME="$user" RESTIC_REST_PASSWORD="$token" TMPDIR="$work"
  # A request waits at the gateway for as long as other volumes go first.
  exec "$folder/restic" --cache-dir "$work" --quiet --stuck-request-timeout 168h "$@"
}

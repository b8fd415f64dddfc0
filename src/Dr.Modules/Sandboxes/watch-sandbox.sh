# shellcheck shell=sh
# Waits until its input ends, and then kills the servers of a sandbox and removes its databases. Runs after process-functions.sh.
#
# Parameters: $1  the folder of the sandbox, with the process files of its servers
# Input:      a pipe, which the kernel closes however Dr ends
# Prints:     nothing
# Exit code:  0

exec >/dev/null 2>&1
folder=$1
# The next proof in the folder removes the marker before it starts its own servers.
marker="$folder/watchdog.$$"
true >"$marker"

read -r _

# The search is repeated, because a server may have been starting.
for _ in 1 2 3 4 5; do
  if [ ! -e "$marker" ]; then
    exit 0
  fi
  find "$folder" -mindepth 1 -name '*.untrusted' -prune -o -name '*.process' -print | while IFS= read -r file; do
    if alive "$file" && [ -e "$marker" ]; then
      # shellcheck disable=SC2154 # alive sets pid.
      kill -s KILL "$pid"
    fi
  done
  sleep 1
done

if [ -e "$marker" ]; then
  chmod -R u+rwX "$folder"/*.untrusted
  rm -rf "$folder"/*.untrusted
fi

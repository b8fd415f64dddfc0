# shellcheck shell=sh
# Starts Docker containers in order, and gives them a restart policy. Runs after service-functions.sh.
#
# Parameters: the containers
# Variables:  $how is `start`, or `restart` to restart the containers that are running.
#             $later lists the containers that must stay stopped, separated by spaces.
# Prints:     only errors
# Exit codes: 0, or 1 if Docker or a container does not start, or a container cannot be stopped

# Docker itself may belong to a group that is started later.
if ! docker version >/dev/null 2>&1; then
  systemctl start docker || exit 1
fi
# shellcheck disable=SC2086,SC2154 # ServiceTool sets later, and the list is split into its names.
hold $later

for name in "$@"; do
  docker update --restart=unless-stopped "$name" >/dev/null || exit 1
  # shellcheck disable=SC2154 # ServiceTool sets how.
  if [ "$how" != start ]; then
    # Rancher with an embedded database needs more than Docker's default 10 seconds to shut down.
    docker stop -t 60 "$name" >/dev/null || exit 1
  fi
  docker start "$name" >/dev/null || exit 1
done

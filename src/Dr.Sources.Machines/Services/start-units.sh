# shellcheck shell=sh
# Enables and starts systemd units, in order. Runs after service-functions.sh.
#
# Parameters: the units
# Variables:  $how is `start`, or `restart` to restart the units that are running.
#             $later lists the containers that must stay stopped, separated by spaces.
# Prints:     only errors
# Exit codes: 0, or 1 if a unit is missing or does not start, or a container in $later cannot be stopped

for unit in "$@"; do
  if ! systemctl cat "$unit" >/dev/null 2>&1; then
    echo "the unit $unit does not exist" >&2
    exit 1
  fi
  systemctl reset-failed "$unit" 2>/dev/null || :
  systemctl enable -q "$unit" || exit 1
  # shellcheck disable=SC2154 # ServiceTool sets how.
  systemctl "$how" "$unit" || exit 1

  # Docker starts all containers that have a restart policy.
  case $unit in
    docker | docker.service)
      # shellcheck disable=SC2086,SC2154 # ServiceTool sets later, and the list is split into its names.
      hold $later
      ;;
  esac

  # stop-units.sh has made the triggers start only together with the unit. This restores their own links.
  for trigger in $(property TriggeredBy "$unit"); do
    if systemctl is-enabled -q "$trigger"; then
      systemctl reenable -q "$trigger"
    fi
  done
done

# The enabled state is synced to disk to survive a power failure.
sync /etc/systemd/system /etc/systemd/system/*.wants 2>/dev/null || :

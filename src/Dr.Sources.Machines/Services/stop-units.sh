# shellcheck shell=sh
# Stops systemd units in order, so that neither a reboot nor socket activation restarts them. Skips missing units.
# Runs after service-functions.sh.
#
# Parameters: the units
# Prints:     only errors
# Exit codes: 0, or 1 if a unit does not stop

for unit in "$@"; do
  systemctl cat "$unit" >/dev/null 2>&1 || continue

  # Any request to Docker's socket starts Docker and all containers with a restart policy. So a unit's triggers are
  # stopped with it, and start only together with the unit until a run starts it again.
  triggers=$(property TriggeredBy "$unit")
  for trigger in $triggers; do
    systemctl is-enabled -q "$trigger" || continue
    systemctl disable -q "$trigger"
    systemctl add-wants -q "$(property Id "$unit")" "$trigger"
  done

  systemctl disable -q "$unit" 2>/dev/null || :
  # shellcheck disable=SC2086 # The list is split into its units.
  systemctl stop $triggers "$unit" || exit 1
done

# The disabled state is synced to disk to survive a power failure.
sync /etc/systemd/system /etc/systemd/system/*.wants 2>/dev/null || :

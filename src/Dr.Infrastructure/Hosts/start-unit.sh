# shellcheck shell=sh
# Installs a service as a systemd unit, enables it and starts it. The script can be repeated.
#
# Parameters: $1  the name of the service, without `.service`
#             $2  its working directory
#             $3  its program
# Input:      the text of the unit
# Prints:     only errors
# Exit codes: 0 if the unit was started, 1 if the program is missing, otherwise that of the command that failed

set -e
service=$1.service
folder=$2
program=$3
unit=/etc/systemd/system/$service
umask 022

# The program is checked first, since systemd reports a missing one only in the journal.
if ! command -v "$program" >/dev/null 2>&1; then
  echo "$program is not a valid program" >&2
  exit 1
fi
mkdir -p "$folder"

# A unit that Dr did not write is moved aside, with its drop-ins, which would otherwise apply to Dr's unit.
# Drop-ins that are added to Dr's unit later are kept.
if ! grep -qs '^# Written by Dr' "$unit"; then
  if [ -e "$unit.d" ]; then
    mv -T --backup=numbered "$unit.d" "$unit.d.before-dr"
  fi
  if [ -e "$unit" ]; then
    mv "$unit" "$unit.before-dr"
  fi
fi

# The unit is synced before it gets its name, so that a partial unit is not mistaken for a foreign one.
cat >"$unit.new"
sync "$unit.new" 2>/dev/null || sync
if cmp -s "$unit.new" "$unit"; then
  rm "$unit.new"
else
  mv "$unit.new" "$unit"
  systemctl daemon-reload
fi

systemctl reset-failed "$service" 2>/dev/null || :
systemctl enable -q "$service"
# The unit and its link are synced before the start, so that the service survives a power cut.
sync /etc/systemd/system /etc/systemd/system/multi-user.target.wants 2>/dev/null || sync
exec systemctl start "$service"

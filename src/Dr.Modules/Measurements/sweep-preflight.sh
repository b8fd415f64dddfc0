# shellcheck shell=sh
# Removes the units and files that a preflight has left on a host.
#
# Parameters: $1  the preflight's folder below /run, or `-` if the host shares its machine with others
#             $2  the folder in which this preflight measures the disk, or `-` if it is not known yet
# Prints:     only errors
# Exit codes: 0, unless $2 cannot be removed

folder=$1
scratch=$2

if [ "$folder" != - ] && [ "$(id -u)" = 0 ]; then
  found=
  for unit in /run/systemd/system/dr-preflight-*; do
    if [ -e "$unit" ]; then
      found=yes
    fi
  done
  if [ -n "$found" ]; then
    # systemd 219 treats a pattern without a unit type as a service pattern.
    systemctl stop 'dr-preflight-*.socket' 'dr-preflight-*.service' 2>/dev/null
    systemctl reset-failed 'dr-preflight-*.socket' 'dr-preflight-*.service' 2>/dev/null
    rm -f /run/systemd/system/dr-preflight-*
    systemctl daemon-reload
  fi

  # A preflight that was killed may have measured the disk in other folders, which it has recorded.
  if [ -f "$folder/scratch" ]; then
    while IFS= read -r recorded; do
      case "$recorded" in
        */.dr-preflight-*) rm -rf -- "$recorded" ;;
      esac
    done <"$folder/scratch"
  fi
  rm -rf -- "$folder"
fi

if [ "$scratch" != - ]; then
  rm -rf -- "$scratch"
fi

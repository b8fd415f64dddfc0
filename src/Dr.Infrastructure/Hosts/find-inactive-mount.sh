# shellcheck shell=sh
# Finds a disk that belongs at or above a path and is not mounted.
#
# Parameters: $1  the path; it need not exist
# Prints:     the nearest such mount point, without a line break; nothing if there is none
# Exit codes: 0 in both cases, 1 if the path cannot be resolved

is_mounted() {
  findmnt -ln -o TARGET | grep -qxF -- "$1"
}

is_in_fstab() {
  findmnt --fstab -ln -o TARGET 2>/dev/null | sed 's|/*$||' | grep -qxF -- "$1"
}

# A unit has a FragmentPath only if a file declares it.
has_unit_file() {
  [ -n "$1" ] && systemctl show -p FragmentPath "$1" 2>/dev/null | grep -q =/
}

dir=$(readlink -m -- "$1") || exit 1
while [ "$dir" != / ]; do
  if ! is_mounted "$dir"; then
    unit=$(systemd-escape -p --suffix=mount "$dir" 2>/dev/null)
    if is_in_fstab "$dir" || has_unit_file "$unit"; then
      printf '%s' "$dir"
      exit 0
    fi
  fi
  dir=$(dirname "$dir")
done

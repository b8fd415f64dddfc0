# shellcheck shell=sh
# Functions for the scripts that start and stop services. ServiceTool puts them in front of those scripts.

# Prints the value of the property $1 of the unit $2.
property() {
  systemctl show -p "$1" "$2" | sed 's/^[^=]*=//'
}

# Stops the named containers, and keeps them stopped even if Docker restarts. Skips those that do not exist.
# Ends the script with exit code 1 if one cannot be stopped.
hold() {
  for name in "$@"; do
    docker inspect --type container "$name" >/dev/null 2>&1 || continue
    docker update --restart=no "$name" >/dev/null || exit 1
    docker stop -t 60 "$name" >/dev/null || exit 1
  done
}

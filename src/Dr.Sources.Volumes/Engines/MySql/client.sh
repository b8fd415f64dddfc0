# shellcheck shell=sh
# Precedes each script that runs in the container of a MySQL or MariaDB server, in its data directory and as its user.
# Dr sets $client, $socket, $user and $MYSQL_PWD. This defines `sql STATEMENTS [OPTION]`, and $backup as MariaDB's backup program, if there is one.
# shellcheck disable=SC2154,SC2034 # the variables come from Dr, and are used by the scripts that follow

if ! client=$(command -v "$client" || command -v mysql || command -v mariadb); then
  echo 'the image has neither mariadb nor mysql' >&2
  exit 1
fi
backup=$(command -v mariadb-backup || command -v mariabackup)

sql() {
  "$client" --no-defaults --socket="$socket" --user="$user" --connect-timeout=10 --batch "${2:---skip-column-names}" --execute="$1"
}

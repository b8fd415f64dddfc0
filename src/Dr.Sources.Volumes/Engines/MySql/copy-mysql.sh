# shellcheck shell=sh
# The functions that hold-copy.sh needs for MySQL.
# shellcheck disable=SC2154 # the variables come from Dr and client.sh

clones() {
  sql "SELECT id FROM information_schema.processlist WHERE info LIKE 'CLONE LOCAL %${scratch##*/}/%'"
}

# The server continues a clone after its client has ended.
interrupt() {
  for id in $(clones); do
    sql "KILL $id"
  done
  while [ -n "$(clones)" ]; do
    sleep 1
  done
}

# A plugin that Dr installs is removed again when the script ends.
make_copy() {
  if [ "$(sql "SELECT COUNT(*) FROM information_schema.plugins WHERE plugin_name = 'clone'")" = 0 ]; then
    sql "INSTALL PLUGIN clone SONAME 'mysql_clone.so'" || exit 1
    trap 'sql "UNINSTALL PLUGIN clone" 2>/dev/null' EXIT
  fi
  step "$client" --no-defaults --socket="$socket" --user="$user" --execute="CLONE LOCAL DATA DIRECTORY = '$scratch/data'" || exit 1
}

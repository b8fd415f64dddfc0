# shellcheck shell=sh
# The functions that hold-copy.sh needs for MariaDB. make_copy prints `gtid` for a replica that uses global transaction ids.
# shellcheck disable=SC2154 # the variables come from Dr, client.sh and hold-copy.sh

# The server releases the backup's locks when the program has ended.
interrupt() {
  true
}

# The tool takes every directory for a database, and fails on one that it cannot read. It cannot skip a name with a dot.
find_skipped() {
  skipped=lost+found
  for entry in * .[!.]*; do
    if [ ! -d "$entry" ] || [ -r "$entry" ]; then
      continue
    fi
    case $entry in
      *.*)
        echo "the server may not read $entry in its data directory, so it must be removed" >&2
        exit 1
        ;;
    esac
    skipped="$skipped $entry"
  done
}

# Under load, a small redo log is overwritten within the tool's default interval of a second, and at times also within this one. A failed
# attempt is therefore repeated, unless a signal has ended it.
copy_files() {
  for attempt in 1 2 3; do
    rm -rf "$scratch/data"
    if step "$backup" --no-defaults --backup --socket="$socket" --user="$user" --datadir="$(pwd -P)" --log-copy-interval=20 \
      --databases-exclude="$skipped" --target-dir="$scratch/data"; then
      return
    fi
    if [ "$code" -gt 128 ] || [ "$attempt" = 3 ]; then
      exit 1
    fi
  done
}

make_copy() {
  find_skipped
  copy_files
  step "$backup" --defaults-file="$scratch/data/backup-my.cnf" --prepare --target-dir="$scratch/data" || exit 1
  rm -rf "$scratch"/data/.dr-* "$scratch"/data/xtrabackup_* "$scratch"/data/mariadb_backup_* "$scratch/data/backup-my.cnf"
  if grep -qs '^using_gtid=[12]' master.info; then
    echo gtid
  fi
}

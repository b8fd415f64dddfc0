# shellcheck shell=sh
# The functions that hold-copy.sh needs for MariaDB. make_copy prints `omit FILE` for each file that the snapshot must not have.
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

# A server without binary logs reads its transaction ids from such a file, in which the last of each domain counts.
keep_position() {
  cat "$scratch"/data/*_binlog_info >"$scratch/position" 2>/dev/null
  read -r _ _ ids <"$scratch/position"
  echo "$earlier_ids,$ids" | tr , '\n' | grep . | sort -t - -k 3n >"$scratch/state"
  if [ -n "$index" ]; then
    mv "$scratch/position" "$scratch/data/dr-restore.position"
  fi
}

# Without GTIDs, a replica would resume at a position that does not match the data, and apply events twice or skip some.
disable_connections() {
  for file in master.info master-*.info; do
    if grep -qs '^using_gtid=0' "$file"; then
      cp "$file" "$scratch/data/dr-restore.$file" || exit 1
      echo "omit $file"
    fi
  done
}

make_copy() {
  earlier_ids=$(sql 'SELECT @@gtid_binlog_state') || exit 1
  find_skipped
  copy_files
  keep_position
  step "$backup" --defaults-file="$scratch/data/backup-my.cnf" --prepare --target-dir="$scratch/data" || exit 1
  rm -rf "$scratch"/data/.dr-* "$scratch"/data/xtrabackup_* "$scratch"/data/mariadb_backup_* "$scratch/data/backup-my.cnf"
  disable_connections
}

# shellcheck shell=sh
# Runs in the sandbox, with the programs of MySQL. Recovers a clone, because only that reveals its positions.
# Writes the position in its own binary log to dr-restore.position. A replica will fetch all that it has not applied.
# $1: the version of its server
# $2, $3: for a replica without GTIDs, the names of its relay logs and of their index. Otherwise they are empty.
# Further parameters are options for the server.
version=$1 relay_logs=$2 relay_index=$3 server=${server:-$(command -v mysqld)}
shift 3

case $("$server" --no-defaults --version 2>/dev/null) in
  *" Ver $version"[-\ ]*) ;;
  *)
    echo "MySQL $version was not found" >&2
    exit 125
    ;;
esac

# execute OPTION...: starts the server for the statements of the input. Without grant tables, it loads no plugin and runs no event.
execute() {
  rm -f /tmp/done
  { cat && printf '%s\n' "SELECT 1 INTO OUTFILE '/tmp/done';" 'SHUTDOWN;'; } >/tmp/statements || exit 1
  : >/tmp/log
  "$server" --no-defaults --user=root --basedir="${server%/*/*}" --datadir="$PWD" --tmpdir=/tmp --socket=/tmp/socket --pid-file=/tmp/pid \
    --skip-networking --skip-grant-tables --skip-log-bin --loose-mysqlx=OFF --persisted-globals-load=OFF --loose-auto-generate-certs=OFF \
    --innodb-use-native-aio=OFF --innodb-buffer-pool-load-at-startup=OFF --innodb-buffer-pool-dump-at-shutdown=OFF \
    --secure-file-priv=/tmp --init-file=/tmp/statements "$@" >>/tmp/log 2>&1 &
  child=$!

  # After an error in a statement, it may keep running.
  while kill -0 $child 2>/dev/null; do
    if grep -q 'ready for connections' /tmp/log && [ ! -e /tmp/done ]; then
      kill $child
    fi
    sleep 1
  done
  if ! wait $child || [ ! -e /tmp/done ] || grep -q 'ERROR.*\[Repl\]' /tmp/log; then
    grep -m 1 ERROR /tmp/log >&2 || tail -n 1 /tmp/log >&2
    exit 1
  fi
}

# With the id 0, it does not load the state of its replication, which would need the relay logs. Each worker has recorded its last
# transaction as a part of that. With GTIDs, no position is needed, and the last statement does what RESET REPLICA does.
execute --server-id=0 "$@" <<'SQL'
UPDATE mysql.slave_master_info AS receiver JOIN mysql.slave_relay_log_info AS applier USING (channel_name) JOIN (
    SELECT *, ROW_NUMBER() OVER (PARTITION BY channel_name ORDER BY LENGTH(name) DESC, name DESC, position DESC) AS place
    FROM (
      SELECT channel_name, master_log_name AS name, master_log_pos AS position FROM mysql.slave_relay_log_info
      UNION ALL SELECT channel_name, master_log_name, master_log_pos FROM mysql.slave_worker_info) AS recorded
    WHERE name IS NOT NULL) AS applied USING (channel_name)
  SET receiver.master_log_name = applied.name, receiver.master_log_pos = GREATEST(applied.position, 4),
    applier.master_log_name = applied.name, applier.master_log_pos = applied.position, applier.number_of_workers = 0
  WHERE applied.place = 1;
DELETE FROM mysql.slave_worker_info;
UPDATE mysql.slave_relay_log_info SET relay_log_name = NULL, relay_log_pos = NULL, master_log_name = NULL, master_log_pos = NULL
  WHERE channel_name IN (SELECT channel_name FROM mysql.slave_master_info WHERE enabled_auto_position);
SQL

if [ -f dr-restore.index ]; then
  # The times of the recovery come first.
  { read -r _ && read -r _ && read -r log && read -r position; } <'#clone/#status_recovery'
  echo "${log##*/} $position" >dr-restore.position
fi

# A replica forgets its position unless it has a relay log. This starts an empty one.
if [ -n "$relay_logs" ]; then
  execute --server-id=1 --relay-log="$relay_logs" --relay-log-index="$relay_index" --relay-log-recovery \
    --loose-skip-slave-start --loose-skip-replica-start "$@" </dev/null
fi

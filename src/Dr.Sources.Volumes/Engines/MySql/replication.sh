# shellcheck shell=sh
# Follows client.sh. Prints a name, a tab and a value on each line: some variables of the server, and these:
#   time TIMESTAMP       of its clock
#   follower HOST:PORT   a client that reads its binary log
#   accounts NUMBER      of those that may replicate, and are not administrators
#   channel COLUMNS      the header of SHOW REPLICA STATUS, and then each row
#   tcp LOCAL REMOTE     the ports of a connection of its pod, in hexadecimal
#   view ID              Galera's name for the present set of members
sql "
  SHOW GLOBAL VARIABLES WHERE Variable_name IN (
    'server_id', 'hostname', 'port', 'read_only', 'wsrep_on', 'wsrep_cluster_address', 'group_replication_group_name',
    'slave_parallel_workers', 'replica_parallel_workers', 'slave_preserve_commit_order', 'replica_preserve_commit_order');
  SHOW GLOBAL STATUS WHERE Variable_name IN (
    'wsrep_cluster_state_uuid', 'wsrep_cluster_status', 'wsrep_local_state_comment', 'wsrep_incoming_addresses');
  SELECT 'time', UTC_TIMESTAMP(6);
  SELECT 'follower', host FROM information_schema.processlist WHERE command LIKE 'Binlog Dump%';
  SELECT 'accounts', COUNT(*) FROM mysql.user WHERE HEX(repl_slave_priv) = HEX('Y') AND HEX(super_priv) = HEX('N')" || exit

case $(sql 'SELECT @@version') in
  *MariaDB*) statement='SHOW ALL SLAVES STATUS' ;;
  8.0.*) statement='SHOW SLAVE STATUS' ;;
  *) statement='SHOW REPLICA STATUS' ;;
esac
channels=$(sql "$statement" --column-names) || exit
printf '%s\n' "$channels" | while IFS= read -r row; do
  printf 'channel\t%s\n' "$row"
done

if [ -n "$channels" ]; then
  cat /proc/net/tcp /proc/net/tcp6 2>/dev/null | while read -r _ near far state _; do
    if [ "$state" = 01 ]; then
      printf 'tcp\t%s %s\n' "${near#*:}" "${far#*:}"
    fi
  done
fi
if view=$(grep -s '^view_id:' gvwstate.dat); then
  printf 'view\t%s\n' "${view#* }"
fi

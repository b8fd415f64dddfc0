# shellcheck shell=sh
# Waits for the server of serve.sh, and checks all its tables. Runs confined.
# $1: the client's program
# Prints the number of the users' tables, and then rows as CHECK TABLE does: the table, the operation, a type and a message.
# Fails if the tables cannot be listed, or the server has ended.
client=$1

# With --binary-mode, the client takes no name for a command of its own.
sql() {
  "$client" --no-defaults --socket=socket --user=root --default-character-set=utf8mb4 --binary-mode --batch --skip-column-names "$@"
}

# quoted COLUMN: the arguments of CONCAT that make an identifier of its value.
quoted() {
  echo "'\`', REPLACE($1, '\`', '\`\`'), '\`'"
}

table="$(quoted table_schema), '.', $(quoted table_name)"
from_tables="
  FROM information_schema.tables
  WHERE table_type IN ('BASE TABLE', 'SYSTEM VERSIONED') AND table_schema NOT IN ('information_schema', 'performance_schema')"

# Log tables are appended to while they are copied.
table_checks="
  SELECT CONCAT('CHECK TABLE ', $table, ';')
  $from_tables AND CONCAT(table_schema, '.', table_name) NOT IN ('mysql.general_log', 'mysql.slow_log')"

# Each plain index of InnoDB, with an expression that sums up its values.
indexes="
  SELECT table_schema, table_name, CONCAT($(quoted index_name)) AS name,
    CONCAT('SUM(CRC32(CONCAT_WS(1, ', GROUP_CONCAT('CAST(', $(quoted column_name), ' AS BINARY)'), ')))') AS digest
  FROM information_schema.statistics
  WHERE index_name <> 'PRIMARY' AND index_type = 'BTREE' /*!80000 AND is_visible = 'YES' */ /*M!100600 AND ignored = 'NO' */
    AND (table_schema, table_name) IN (SELECT table_schema, table_name $from_tables AND engine = 'InnoDB' AND table_schema <> 'mysql')
  GROUP BY CAST(table_schema AS BINARY), CAST(table_name AS BINARY), table_schema, table_name, index_name
  HAVING COUNT(sub_part) = 0 AND COUNT(column_name) = COUNT(*)"

# CHECK TABLE only counts the entries of an index, so these statements compare the values in each index with those in the rows.
index_checks="
  SELECT CONCAT(
    'SELECT ', QUOTE(CONCAT(table_schema, '.', table_name)), ', 1, ''status'', IF(',
    '(SELECT CONCAT_WS(1, ', GROUP_CONCAT(digest ORDER BY name), ') FROM ', $table, ' USE INDEX ())',
    ' = CONCAT_WS(1, ', GROUP_CONCAT('(SELECT ', digest, ' FROM ', $table, ' FORCE INDEX (', name, '))' ORDER BY name), ')',
    ', ''OK'', ''an index differs from the rows'');')
  FROM ($indexes) AS indexes
  WHERE (table_schema, table_name) NOT IN (SELECT table_schema, table_name FROM information_schema.columns WHERE extra LIKE 'VIRTUAL%')
  GROUP BY CAST(table_schema AS BINARY), CAST(table_name AS BINARY), table_schema, table_name"

until [ -S socket ] && sql --execute='DO 1' 2>/dev/null; do
  sleep 0.1
done

sql --raw --execute="SET group_concat_max_len = 1000000; $table_checks; $index_checks" >statements || exit
sql --execute="SELECT COUNT(*) $from_tables AND table_schema NOT IN ('mysql', 'sys')" || exit
sql --force <statements
# The server has started without reading its grant tables.
sql --execute='DO (SELECT COUNT(*) FROM mysql.user), (SELECT COUNT(*) FROM mysql.db)'
sql --execute='DO 1'

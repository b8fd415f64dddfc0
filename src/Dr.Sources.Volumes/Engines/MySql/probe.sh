# shellcheck shell=sh
# Follows client.sh. Fails unless the login is an administrator's. Prints a name, a tab and a value on each line: some variables of the
# server, and these:
#   clone 0 or 1      whether its version has the clone plugin
#   library NAME      the file of a plugin
#   backup found      the image has mariadb-backup
#   elsewhere KIND    it has files outside its data directory
#   engine NAME       a storage engine of MySQL that a clone does not copy
#   time_zone ZONE    its default, as a name or as the present offset
# shellcheck disable=SC2154 # client.sh sets $backup

# Only an administrator may read the table of accounts.
sql "
  SELECT 'accounts', COUNT(*) FROM mysql.user;
  SHOW VARIABLES WHERE Variable_name IN (
    'version', 'tmpdir', 'datadir',
    'innodb_data_home_dir', 'innodb_data_file_path', 'innodb_log_group_home_dir', 'innodb_undo_directory', 'aria_log_dir_path',
    'log_bin_basename', 'log_bin_index', 'relay_log_basename', 'relay_log_index', 'innodb_page_size', 'lower_case_table_names');
  SELECT DISTINCT 'library', plugin_library FROM information_schema.plugins WHERE plugin_status = 'ACTIVE';
  SELECT 'time_zone', IF(@@global.time_zone = 'SYSTEM', TIME_FORMAT(TIMEDIFF(NOW(), UTC_TIMESTAMP()), '%H:%i'), @@global.time_zone);
  SELECT 'clone', 0 /*!80017 + 1 */" || exit

if [ -n "$backup" ]; then
  printf 'backup\tfound\n'
fi

# MariaDB marks a table in another directory with a file .isl, or with links.
for file in */*.isl; do
  if [ -e "$file" ]; then
    printf 'elsewhere\ttable\n'
  fi
done
for file in */ */*.M[AY][DI] */*.ibd; do
  if [ -L "${file%/}" ]; then
    printf 'elsewhere\tlink\n'
  fi
done

case $(sql 'SELECT @@version') in
  *MariaDB* | 5.*) exit 0 ;;
esac

sql "
  SELECT DISTINCT 'engine', engine
  FROM information_schema.tables
  WHERE engine <> 'InnoDB' AND table_schema NOT IN ('mysql', 'performance_schema', 'information_schema');
  SELECT 'elsewhere', 'tablespace'
  FROM information_schema.files
  WHERE engine = 'InnoDB' AND file_name NOT LIKE './%' AND file_type <> 'TEMPORARY' AND LOCATE(@@datadir, file_name) <> 1"

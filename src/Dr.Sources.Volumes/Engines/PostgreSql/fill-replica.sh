# shellcheck shell=sh
# Replaces the data of a staged replica with the archive on its input. It keeps its configuration and its slots. Runs in its sandbox.
# shellcheck disable=SC2154 # Dr sets $entries to the directories in that archive
set -e
umask 077

if [ ! -d pg_wal/archive_status ]; then
  echo 'the point does not say on which volume its pg_wal is' >&2
  exit 1
fi

# Links stay, because they lead to the replica's own volumes.
for entry in $entries; do
  find -L "$entry" -name lost+found -prune -o -type f -exec rm -f {} +
done
find -L base pg_tblspc -name lost+found -prune -o -type d -name '[0-9]*' -empty -prune ! -xtype l -exec rmdir {} +
tar -x -p -f - --keep-directory-symlink --no-overwrite-dir

# Only the primary archives these.
for file in pg_wal/archive_status/*.ready; do
  [ ! -e "$file" ] || mv "$file" "${file%.ready}.done"
done
rm -f backup_label backup_label.old postmaster.pid recovery.signal
touch standby.signal

# shellcheck shell=sh
# Runs in the sandbox. The binary logs were read after the data, so this ends them at the position of the data, and writes their index.
# Prints the names of the logs that remain.
# $1: the path of the logs, without their numbers
# $2: the name of the index, which is beside them
set -e
umask 027
directory=${1%/*}
index=$directory/$2
read -r last position _ <dr-restore.position
last=${last##*/}

fail() {
  echo "its binary log $last $1" >&2
  exit 1
}

[ "$(stat -c %s "$directory/$last")" -ge "$position" ] || fail 'is missing or incomplete'
# MySQL's encryption has another first byte, and a header that positions do not count.
[ "$(od -An -tx1 -N1 "$directory/$last")" = ' fe' ] || fail 'is encrypted'
truncate -s "$position" "$directory/$last"

# The server may have purged the oldest during the backup.
: >"$index"
while IFS= read -r entry; do
  if [ ! -f "$directory/${entry##*/}" ]; then
    : >"$index"
  else
    printf '%s\n' "$entry" >>"$index"
  fi
  [ "${entry##*/}" != "$last" ] || break
done <dr-restore.index
sed 's|.*/||' "$index" >/tmp/kept
grep -qxF "$last" /tmp/kept || fail 'is not in the index'

for log in "$1".[0-9][0-9][0-9][0-9][0-9][0-9]; do
  grep -qxF "${log##*/}" /tmp/kept || rm "$log"
done

# Without that state, MariaDB reads its transaction ids from the last log.
rm -f "$1.state" dr-restore.index dr-restore.position
cat /tmp/kept

# shellcheck shell=sh
# Runs in pg_wal beside promote.sh, and writes the WAL on its input into segments. It stays a few segments ahead of the recovery, and
# removes those behind it, because a day's WAL may be larger than the claim.
# $1: the position after the last byte
# $2: the later timelines, each as NUMBER:START
# $3, $4: the timeline and the position of the first byte
# $5: the size of a segment
end=$1 forks=$2 timeline=$3 position=$4 size=$5
set -e
umask 077
trap 'true >.dr-end' EXIT

name_of() {
  printf %08X%08X%08X "$timeline" $((position >> 32)) $((position % (1 << 32) / size))
}

# The parameters are the segments that have not been removed.
set --
while [ "$position" -lt "$end" ]; do
  if [ $# -ge 6 ]; then
    until [ -e .dr-wanted ] && read -r wanted <.dr-wanted && [ $((0x$wanted)) -ge $((0x${3#????????})) ]; do
      # This fails once Dr is gone.
      echo
      sleep 0.02
    done
    [ -e .dr-keep ] || rm -f "$1" "archive_status/$1.done"
    shift
  fi

  offset=$((position % size))
  count=$((size - offset < end - position ? size - offset : end - position))
  earlier=$(name_of)
  for fork in $forks; do
    [ "${fork#*:}" -ge $((position + count)) ] || timeline=${fork%:*}
  done
  name=$(name_of)
  [ "$offset" = 0 ] || [ "$name" = "$earlier" ] || cp "$earlier" "$name"
  truncate -s "$offset" "$name"
  dd bs=256K iflag=fullblock,count_bytes count="$count" status=none >>"$name"
  if [ "$(stat -c %s "$name")" != $((offset + count)) ]; then
    echo "the WAL has ended in $name" >&2
    exit 1
  fi
  truncate -s "$size" "$name"
  echo "${name#????????}" >.dr-sent
  set -- "$@" "$name"
  position=$((position + count))
done

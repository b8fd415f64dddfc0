# shellcheck shell=sh
# Runs on the node. Prints what it knows about the later history of a database:
#   restored N    an earlier run has put the timeline N in place
#   present N     the directory that is about to be replaced has that timeline
#   waiting FILE  the oldest segment that it has not archived
#   has LogicalSlots NAME  it has that logical slot, whose name is in hex
# $1, $2: that data directory, and its pg_wal
# $3: the system identifier
# $4: this run's marker for the volume, see volume-places.sh
# $5: what follows a marker in the name of a file with a timeline
data=$1 wal=$2 identifier=$3 marker=$4 suffix=$5

for file in "${marker%/*/*}"/*/*"$suffix"; do
  [ ! -e "${file%"$suffix"}" ] || echo "restored $(cat "$file")"
done

# A directory with a label was restored, and has not run since.
[ -f "$data/global/pg_control" ] && [ ! -e "$data/backup_label" ] || exit 0
[ "$(od -An -N8 -tu8 "$data/global/pg_control" | tr -d ' ')" = "$identifier" ] || exit 0
# Only a logical slot has a database, which follows the header and the name.
for file in "$data"/pg_replslot/*/state; do
  if [ -f "$file" ] && [ "$(od -An -j80 -N4 -tu4 "$file" | tr -d ' ')" != 0 ]; then
    slot=${file%/*}
    echo "has LogicalSlots $(printf %s "${slot##*/}" | od -An -v -tx1 | tr -d ' \n')"
  fi
done
find "$wal/" -maxdepth 1 -printf '%f\n' | sed -n 's/^\([0-9A-F]\{8\}\).*/present \1/p' | sort -u
find "$wal/archive_status" -maxdepth 1 -printf '%f\n' | sed -n 's/^\([0-9A-F]\{24\}\)\.ready$/waiting \1/p' | sort | head -n 1

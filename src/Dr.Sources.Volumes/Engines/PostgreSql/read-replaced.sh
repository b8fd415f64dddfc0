# shellcheck shell=sh
# Runs on the node. Prints what it knows about the later history of a database:
#   restored N    an earlier run has put the timeline N in place
#   present N     the directory that is about to be replaced has that timeline
#   waiting FILE  the oldest segment that it has not archived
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
find "$wal/" -maxdepth 1 -printf '%f\n' | sed -n 's/^\([0-9A-F]\{8\}\).*/present \1/p' | sort -u
find "$wal/archive_status" -maxdepth 1 -printf '%f\n' | sed -n 's/^\([0-9A-F]\{24\}\)\.ready$/waiting \1/p' | sort | head -n 1

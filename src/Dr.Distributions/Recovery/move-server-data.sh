# shellcheck shell=sh
# Disables a k3s or RKE2 server, and moves aside the data that would keep it from joining the restored cluster.
# A server refuses to start with certificates that are newer than its datastore, and would apply manifests from after
# the point.
#
# Parameters: $1  the folder of the server
#             $2  the id of the run; the data get the ending `.before-RUN`
#             $3  the unit of the server
# Prints:     only errors
# Exit codes: 0, or that of the command that failed

set -e
server=$1
run=$2
unit=$3
umask 077

systemctl disable -q "$unit"
mkdir -p "$server"
exec 9<"$server"
flock 9

# Once the move is complete, a second attempt uses other folders.
mark=$server/.moved-$run
ending=before-$run
if [ -e "$mark" ]; then
  ending=$ending-attempt-$$
fi

# The manifests are moved only together with a datastore.
manifests=
if [ -e "$server/db" ]; then
  manifests=manifests
fi

for name in $manifests db tls cred token agent-token node-token; do
  path=$server/$name
  if [ -d "$path" ]; then
    # The content of a folder is moved, because the folder may be a mount point.
    mkdir -p "$path.$ending"
    find "$path/" -mindepth 1 -maxdepth 1 ! -name lost+found ! -name snapshots -exec mv -t "$path.$ending" {} +
  elif [ -e "$path" ] || [ -L "$path" ]; then
    mv -T "$path" "$path.$ending"
  fi
done

sync
: >"$mark"
sync

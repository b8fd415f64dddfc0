# shellcheck shell=sh
# Recovers and serves the restored data directory ./data, on the socket ./socket. Runs confined.
# $1: the server's program. Further parameters are options for it.
server=$1
shift

# WiredTiger would load the libraries that this file names. 125 means that this machine could not run the check.
rm -rf socket data/WiredTiger.config || exit 125

# Without a configuration, it is a member of no replica set, and asks for no login.
exec "$server" --dbpath "$PWD/data" --bind_ip ./socket --nounixsocket --quiet --wiredTigerCacheSizeGB 0.5 \
  --setParameter ttlMonitorEnabled=false --setParameter diagnosticDataCollectionEnabled=false \
  --setParameter disableLogicalSessionCacheRefresh=true "$@" >&2

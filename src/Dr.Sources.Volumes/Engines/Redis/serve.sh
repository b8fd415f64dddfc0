# shellcheck shell=sh
# Loads the restored files in ./data, and serves them on the socket ./socket. Runs confined.
# $1: the server's program
# $2: the memory that it may use, in KiB
# Further parameters are options for it.
server=$1 memory=$2
shift 2

# shellcheck disable=SC3045 # dash, bash and BusyBox have this option
ulimit -d "$memory"

# The server changes its directory, and the path of this one may be too long for a socket.
exec "$server" --port 0 --unixsocket /proc/self/fd/7/socket --save '' --auto-aof-rewrite-percentage 0 --maxclients 16 "$@" 7<. >&2

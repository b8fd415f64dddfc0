# shellcheck shell=sh
# Finds the program of a running server, and other programs in its directory. The server may run in a container.
#
# Parameters: $1     the process name of the server
#             $2...  the names of the other programs
# Prints:     the CPU architecture, and then `NAME VERSION SHA256 SIZE PATH` for each program that exists.
#             VERSION is that of the server, or `-` if it reports none.
# Exit code:  0, even if the server is not running

name=$1
shift

uname -m
own=$(readlink /proc/1/ns/net)
# shellcheck disable=SC2013 # These paths contain no spaces.
for file in $(grep -lsx -e "$name" /proc/[0-9]*/comm); do
  process=${file%/comm}
  # Any pod may name its process etcd. Only the cluster's own are in the network of the host.
  if [ "$(readlink "$process/ns/net")" != "$own" ]; then
    continue
  fi
  program=$(readlink "$process/exe") || continue
  version=$(timeout 20 "$process/exe" --version 2>/dev/null | grep -oE '[0-9]+[.][0-9]+[.][0-9]+' | head -n 1)

  for wanted in "$name" "$@"; do
    if [ "$wanted" = "$name" ]; then
      path=$process/exe
    else
      path=$process/root${program%/*}/$wanted
    fi
    if [ -f "$path" ]; then
      digest=$(sha256sum <"$path" | cut -c 1-64)
      size=$(stat -L -c %s "$path")
      echo "$wanted ${version:--} $digest $size $path"
    fi
  done
done

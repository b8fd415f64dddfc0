# shellcheck shell=sh
# Listens on ports with systemd sockets. A TCP port replies with a token, and a UDP port records what it receives.
# Each port has its own socket, so that an unavailable port does not affect the others.
#
# Parameters: $1     the folder for the token and the received datagrams
#             $2     the token
#             $3...  the ports, each as `tcp-NUMBER` or `udp@NUMBER`
# Prints:     each port that is now open, one on each line
# Exit codes: 0 even if ports are unavailable, 17 without root or systemd, otherwise that of the command that failed

folder=$1
token=$2
shift 2

if [ "$(id -u)" != 0 ]; then
  echo "listening takes root: log in as root, or set sudo" >&2
  exit 17
fi
if [ ! -d /run/systemd/system ]; then
  echo "systemd does not run there" >&2
  exit 17
fi

set -e
umask 022
mkdir -p "$folder"
printf '%s\n' "$token" >"$folder/word"
cd /run/systemd/system

cat >dr-preflight-udp@.socket <<'END'
[Unit]
Description=Dr's preflight hears UDP port %i
DefaultDependencies=no
[Socket]
ListenDatagram=%i
BindIPv6Only=both
END
cat >dr-preflight-udp@.service <<END
[Unit]
Description=Dr's preflight hears
DefaultDependencies=no
[Service]
StandardInput=socket
StandardError=null
ExecStart=-/bin/sh -c 'exec cat >>$folder/heard-%i'
END

units=
for port in "$@"; do
  units="$units dr-preflight-$port.socket"
  case $port in
    udp@*) continue ;;
  esac
  # Each TCP socket needs its own unit name: systemd 219 gives all instances of a template the same service, and closes
  # all but one. All hosts connect at once, and without TriggerLimitIntervalSec=0 systemd permanently closes a socket
  # that is triggered 200 times in two seconds.
  cat >"dr-preflight-$port.socket" <<END
[Unit]
Description=Dr's preflight answers on TCP port ${port#tcp-}
DefaultDependencies=no
[Socket]
ListenStream=${port#tcp-}
BindIPv6Only=both
Accept=yes
MaxConnections=4096
TriggerLimitIntervalSec=0
END
  cat >"dr-preflight-$port@.service" <<END
[Unit]
Description=Dr's preflight answers
DefaultDependencies=no
[Service]
StandardInput=socket
StandardOutput=socket
StandardError=null
ExecStart=-/bin/cat $folder/word
END
done
systemctl daemon-reload

if [ $# -eq 0 ]; then
  exit 0
fi
# shellcheck disable=SC2086 # The list is split into its units.
systemctl start $units >/dev/null 2>&1 || :
# The states are printed in the order of the ports.
# shellcheck disable=SC2086 # The list is split into its units.
systemctl is-active $units | while read -r state; do
  if [ "$state" = active ]; then
    echo "$1"
  fi
  shift
done

# shellcheck shell=sh
# Starts stand-ins for the backends of a host: one systemd socket for each port.
#
# Parameters: $1     the folder for the files of the stand-ins
#             $2     the token of this host
#             $3     the Sec-WebSocket-Accept
#             $4     the number of seconds after which the stand-ins stop by themselves
#             $5...  the TCP ports
# Input:      the text of answer-request.sh
# Prints:     each port that was opened, one on each line
# Exit codes: 0 even if ports are in use, 17 without root or systemd, otherwise that of the command that failed

folder=$1
token=$2
accept=$3
lifetime=$4
shift 4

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
cat >"$folder/answer"
printf '%s\n' "$token" >"$folder/word"
printf '%s\n' "$accept" >"$folder/accept"
cd /run/systemd/system

# Each socket is bound to this service, and stops when it ends.
cat >dr-echo-life.service <<END
[Unit]
Description=Stop the test backends of Dr after their time limit
DefaultDependencies=no
[Service]
ExecStart=/bin/sleep $lifetime
END

for port in "$@"; do
  cat >"dr-echo-$port.socket" <<END
[Unit]
Description=Test backend of Dr on TCP port $port
DefaultDependencies=no
BindsTo=dr-echo-life.service
After=dr-echo-life.service
[Socket]
ListenStream=$port
BindIPv6Only=both
Accept=yes
MaxConnections=256
TriggerLimitIntervalSec=0
END
  cat >"dr-echo-$port@.service" <<END
[Unit]
Description=Dr answers for a backend
DefaultDependencies=no
CollectMode=inactive-or-failed
[Service]
StandardInput=socket
StandardOutput=socket
StandardError=null
ExecStart=-/bin/sh $folder/answer $folder
END
done

systemctl daemon-reload
systemctl start dr-echo-life.service
for port in "$@"; do
  if systemctl start "dr-echo-$port.socket" >/dev/null 2>&1; then
    echo "$port" || :
  fi
done

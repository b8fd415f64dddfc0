# shellcheck shell=sh
# Installs and starts the firewall of a rehearsal, with a unit that repeats it at each boot before the kubelet starts.
#
# Parameters: $1     the text of rehearsal-firewall.sh
#             $2...  the addresses and networks that stay reachable
# Prints:     only errors
# Exit codes: 0, or that of the command that failed

set -e
firewall=$1
shift
umask 022

printf '%s' "$firewall" >/etc/dr-rehearsal.sh
cat >/etc/systemd/system/dr-rehearsal.service <<END
# Written by Dr. It isolates a rehearsal, and a real restore removes it.
[Unit]
Description=Isolation of a Dr rehearsal
After=firewalld.service iptables.service netfilter-persistent.service nftables.service
Before=kubelet.service
[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/bin/sh /etc/dr-rehearsal.sh start $*
ExecStop=/bin/sh /etc/dr-rehearsal.sh stop
[Install]
RequiredBy=kubelet.service
END

# If the unit is active already, starting it does not apply the new rules.
/bin/sh /etc/dr-rehearsal.sh start "$@"
systemctl daemon-reload
systemctl enable -q --now dr-rehearsal
sync

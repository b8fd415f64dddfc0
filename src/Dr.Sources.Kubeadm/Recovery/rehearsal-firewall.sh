# shellcheck shell=sh
# Keeps a machine of a Dr rehearsal, and its pods, from opening connections to anything outside the rehearsal.
# Dr installs this file as /etc/dr-rehearsal.sh, and dr-rehearsal.service runs it at each boot.
#
# Parameters: $1     `start` or `stop`
#             $2...  the addresses and networks that stay reachable
# Prints:     only errors
# Exit codes: 0, or that of the command that failed

set -e
action=$1
shift

# The listening TCP ports, in hexadecimal. 0A is the state LISTEN.
listening=$(cat /proc/net/tcp /proc/net/tcp6 2>/dev/null | awk '$4 == "0A" { sub(/.*:/, "", $2); print $2 }' | sort -u)

# Prints the chain for $tool. The parameters are the addresses and networks that stay reachable.
print_rules() {
  printf '%s\n' '*mangle' ':DR-REHEARSAL - [0:0]'

  # Replies pass, so SSH and kubectl still work.
  echo '-A DR-REHEARSAL -m conntrack --ctstate ESTABLISHED,RELATED --ctdir REPLY -j RETURN'
  # If conntrack starts during a connection, it takes the sender of the next packet for the client. So replies from the
  # listening ports pass without it, or an open SSH session, such as Dr's own, could be cut.
  for port in $listening; do
    echo "-A DR-REHEARSAL -p tcp --sport $((0x$port)) ! --syn -j RETURN"
  done

  if [ "$tool" != iptables ]; then
    echo '-A DR-REHEARSAL -p ipv6-icmp -j RETURN'
  fi

  # Traffic that a network plugin tunnels passes through the chain again in its outer packet.
  for link in lo cni+ cali+ tunl+ vxlan+ flannel+ cilium+ lxc+ kube-+ weave antrea+; do
    echo "-A DR-REHEARSAL -o $link -j RETURN"
  done

  # Each tool gets the addresses of its own family. Only an IPv6 address has a colon.
  for address in "$@"; do
    case $tool:$address in
      iptables:*:*) ;;
      ip6tables:*:* | iptables:*) echo "-A DR-REHEARSAL -d $address -j RETURN" ;;
    esac
  done

  printf '%s\n' '-A DR-REHEARSAL -j DROP' COMMIT
}

# POSTROUTING sees the packets of pods and of the host, after Services were translated.
# The mangle table is not flushed by kube-proxy or ufw.
for tool in iptables ip6tables; do
  if [ "$tool" != iptables ] && [ ! -e /proc/net/if_inet6 ]; then
    continue
  fi

  if [ "$action" = stop ]; then
    while "$tool" -w -t mangle -D POSTROUTING -j DR-REHEARSAL 2>/dev/null; do
      :
    done
    continue
  fi

  # The chain is filled in one transaction, so that repeating the script opens no gap.
  print_rules "$@" | "$tool-restore" -w --noflush
  if ! "$tool" -w -t mangle -C POSTROUTING -j DR-REHEARSAL 2>/dev/null; then
    "$tool" -w -t mangle -I POSTROUTING -j DR-REHEARSAL
  fi
done

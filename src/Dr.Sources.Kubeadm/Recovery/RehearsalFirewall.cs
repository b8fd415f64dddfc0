using Dr.Infrastructure.Hosts;
using Dr.Recovery;
using Dr.Sources.Kubeadm.Model;

namespace Dr.Sources.Kubeadm.Recovery;

/// <summary>Keeps the machines of a rehearsal, and their pods, from opening connections to anything else. A unit repeats it at each boot.</summary>
internal static class RehearsalFirewall
{
    // POSTROUTING sees the packets of pods and of the host, after Services were translated. The mangle table is not flushed by kube-proxy
    // or ufw. Replies pass, so SSH and kubectl still work. Traffic that a network plugin tunnels passes again in its outer packet.
    // If conntrack starts during a connection, it takes the sender of the next packet for the client. So replies from the listening
    // ports pass without it, or an open SSH session, such as Dr's own, could be cut.
    // The chain is filled in one transaction, so that repeating the script opens no gap.
    private const string InstallScript = """
        set -e; umask 022
        cat >/etc/dr-rehearsal.sh <<'END'
        set -e
        action=$1; shift
        listening=$(cat /proc/net/tcp /proc/net/tcp6 2>/dev/null | awk '$4 == "0A" { sub(/.*:/, "", $2); print $2 }' | sort -u)
        for tool in iptables ip6tables; do
          [ $tool = iptables ] || [ -e /proc/net/if_inet6 ] || continue
          if [ "$action" = stop ]; then
            while $tool -w -t mangle -D POSTROUTING -j DR-REHEARSAL 2>/dev/null; do :; done
            continue
          fi
          {
            printf '%s\n' '*mangle' ':DR-REHEARSAL - [0:0]' '-A DR-REHEARSAL -m conntrack --ctstate ESTABLISHED,RELATED --ctdir REPLY -j RETURN'
            for port in $listening; do echo "-A DR-REHEARSAL -p tcp --sport $((0x$port)) ! --syn -j RETURN"; done
            [ $tool = iptables ] || echo '-A DR-REHEARSAL -p ipv6-icmp -j RETURN'
            for link in lo cni+ cali+ tunl+ vxlan+ flannel+ cilium+ lxc+ kube-+ weave antrea+; do echo "-A DR-REHEARSAL -o $link -j RETURN"; done
            for address; do
              case $tool:$address in iptables:*:*) ;; ip6tables:*:* | iptables:*) echo "-A DR-REHEARSAL -d $address -j RETURN" ;; esac
            done
            printf '%s\n' '-A DR-REHEARSAL -j DROP' COMMIT
          } | $tool-restore -w --noflush
          $tool -w -t mangle -C POSTROUTING -j DR-REHEARSAL 2>/dev/null || $tool -w -t mangle -I POSTROUTING -j DR-REHEARSAL
        done
        END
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
        /bin/sh /etc/dr-rehearsal.sh start "$@"
        systemctl daemon-reload; systemctl enable -q --now dr-rehearsal; sync
        """;

    // The kernel returns an error for a datagram that a rule drops. Port 9 discards it if it does arrive.
    private const string VerifyScript = """
        endpoint=$1; shift
        [ -z "$endpoint" ] || timeout 20 getent ahosts "$endpoint" >/dev/null || { echo "$endpoint no longer resolves, so add the DNS server to kubeadm.rehearsalEgress" >&2; exit 1; }
        iptables -w -t mangle -C POSTROUTING -j DR-REHEARSAL && bash -c : || exit 1
        for address; do
          ! bash -c 'echo >"/dev/udp/$0/9"' "$address" 2>/dev/null || { echo "a packet to $address was not blocked" >&2; exit 1; }
        done
        """;

    private const string RemoveScript = """
        [ -e /etc/systemd/system/dr-rehearsal.service ] || exit 0
        set -e; systemctl disable -q dr-rehearsal; systemctl stop dr-rehearsal
        rm -f /etc/dr-rehearsal.sh /etc/systemd/system/dr-rehearsal.service; systemctl daemon-reload
        """;

    /// <param name="allowed">Addresses and networks.</param>
    public static Task InstallAsync(IHost host, IReadOnlyList<string> allowed, CancellationToken cancellationToken) =>
        host.RequireAsync("set up the firewall", HostCommand.Syncing(InstallScript, allowed), cancellationToken);

    /// <param name="outside">Addresses that must be blocked.</param>
    public static Task VerifyAsync(
        IHost host,
        ControlPlaneEndpoint endpoint,
        IEnumerable<string> outside,
        CancellationToken cancellationToken
    ) =>
        host.RequireAsync(
            "verify the firewall",
            HostCommand.Shell(VerifyScript, [endpoint.IsAddress ? "" : endpoint.Host, .. outside]),
            cancellationToken
        );

    /// <summary>Unless the run is a rehearsal, removes the firewall that an earlier one left on the machine.</summary>
    public static Task RemoveLeftoverAsync(IHost host, RestorePlan plan, CancellationToken cancellationToken) =>
        plan.Kind.IsIsolated
            ? Task.CompletedTask
            : host.RequireAsync(
                "remove the firewall of a rehearsal",
                HostCommand.Syncing(RemoveScript),
                cancellationToken
            );
}

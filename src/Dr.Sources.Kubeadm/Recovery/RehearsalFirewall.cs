using Dr.Infrastructure.Hosts;
using Dr.Recovery;
using Dr.Sources.Kubeadm.Model;

namespace Dr.Sources.Kubeadm.Recovery;

/// <summary>Keeps the machines of a rehearsal, and their pods, from opening connections to anything else. A unit repeats it at each boot.</summary>
internal static class RehearsalFirewall
{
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

    private static readonly string s_firewallScript = EmbeddedScript.Read(
        typeof(RehearsalFirewall),
        "rehearsal-firewall.sh"
    );
    private static readonly string s_installScript = EmbeddedScript.Read(
        typeof(RehearsalFirewall),
        "install-firewall.sh"
    );

    /// <param name="allowed">Addresses and networks.</param>
    public static Task InstallAsync(IHost host, IReadOnlyList<string> allowed, CancellationToken cancellationToken) =>
        host.RequireAsync(
            "set up the firewall",
            HostCommand.Syncing(s_installScript, [s_firewallScript, .. allowed]),
            cancellationToken
        );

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

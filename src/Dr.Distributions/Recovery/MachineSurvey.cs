using System.Text.RegularExpressions;
using Dr.Distributions.Model;
using Dr.Distributions.Planning;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.KeyMaterial;
using Dr.LiveCluster.Nodes;

namespace Dr.Distributions.Recovery;

/// <summary>What one machine has of the distribution.</summary>
/// <param name="Version">Null if the program of its unit does not report one.</param>
/// <param name="Facts">The words that <see cref="Script"/> printed.</param>
/// <param name="Authority">Of the cluster that it has joined; null if it has joined none.</param>
internal sealed partial record MachineSurvey(
    bool HasUnit,
    string? Version,
    IReadOnlySet<string> Facts,
    Digest? Authority
)
{
    // The static pods of RKE2 keep running when its unit is stopped.
    private const string Script = """
        active() { systemctl show -p ActiveState "$1" | grep -qE '=(activ|reload|deactiv)'; }
        [ ! -e "$1/server/db" ] || echo data
        ! active "$2" || echo server
        ! grep -qsa -e "=$1/server/[d]b/etcd" -e "=$1/server/[t]ls/" /proc/[0-9]*/cmdline || echo server
        ! grep -qsx kube-apiserver /proc/[0-9]*/comm || echo server
        ! active "$3" || echo agent
        ! id etcd >/dev/null 2>&1 || echo etcd-user
        [ -z "$4" ] || timeout 20 "$4" --version 2>/dev/null | head -n 1
        """;

    public bool HasData => Facts.Contains("data");

    public bool RunsServer => Facts.Contains("server");

    public bool RunsAgent => Facts.Contains("agent");

    public bool HasEtcdUser => Facts.Contains("etcd-user");

    /// <exception cref="HostException">The machine cannot be read.</exception>
    public static async Task<MachineSurvey> TakeAsync(
        IHost host,
        Distribution distribution,
        NodeSetup setup,
        CancellationToken cancellationToken
    )
    {
        var unit = await new InstalledUnit(host, setup.Unit).FindAsync(cancellationToken);
        var data = setup.Settings.DataDirectory;
        var output = await host.RequireAsync(
            $"look for {distribution.Name}",
            HostCommand.Shell(Script, data, distribution.ServerUnit, distribution.AgentUnit, unit?.Command[0] ?? ""),
            cancellationToken
        );
        var authority = await RemoteFiles.ReadAsync(host, [$"{data}/agent/server-ca.crt"], cancellationToken);
        return new(
            unit is not null,
            VersionWord().Match(output) is { Success: true } match ? match.Value : null,
            output.Split('\n').ToHashSet(),
            authority is [var file] ? KeyReading.PublicKey(file) : null
        );
    }

    [GeneratedRegex(@"\bv[0-9]+\.[0-9]+\.[0-9]+\S*")]
    private static partial Regex VersionWord();
}

using Dr.Infrastructure.Hosts;

namespace Dr.Sources.Kubeadm.Recovery;

/// <summary>Runs scripts that call kubeadm on a node.</summary>
internal static class KubeadmShell
{
    public const string ConfigurationName = "kubeadm.yaml";

    /// <summary>A file in Dr's folder: the machine was a node before the run, and its kubelet keeps its settings.</summary>
    public const string JoinedMarker = "was-joined";

    /// <summary>The lines that start the kubelet of a control plane.</summary>
    public const string StartKubelet = $"""
        systemctl is-enabled -q kubelet || systemctl enable -q kubelet
        if [ -e "$folder/{JoinedMarker}" ]; then systemctl restart kubelet 9<&-; else phase kubelet-start; fi
        """;

    private static readonly string s_prelude =
        $"configuration_name={ConfigurationName}\n" + EmbeddedScript.Read(typeof(KubeadmShell), "kubeadm-prelude.sh");

    // why: kubeadm itself waits up to five minutes for a join
    private static readonly TimeSpan s_timeout = TimeSpan.FromMinutes(12);

    /// <param name="folder">Dr's folder on the host; the script has it as <c>$folder</c>.</param>
    public static HostCommand Script(string folder, string script, params IReadOnlyList<string> parameters) =>
        HostCommand.Shell(s_prelude + script, [folder, .. parameters]) with
        {
            Timeout = s_timeout,
        };

    /// <exception cref="HostException">It failed; the message has kubeadm's reason.</exception>
    public static async Task RunKubeadmAsync(
        this IHost host,
        string attempt,
        HostCommand command,
        CancellationToken cancellationToken
    )
    {
        var result = await host.RunAsync(command, cancellationToken);
        if (!result.Succeeded)
        {
            var reasons = result
                .Error.Split('\n', StringSplitOptions.TrimEntries)
                .Where(line =>
                    line.StartsWith("error", StringComparison.Ordinal)
                    || line.StartsWith("[ERROR", StringComparison.Ordinal)
                );
            throw new HostException(
                $"cannot {attempt} on {host.Name}: {string.Join(' ', reasons.DefaultIfEmpty(result.LastLine))}",
                $"fix that on {host.Name}; `journalctl -u kubelet` there may say more"
            );
        }
    }
}

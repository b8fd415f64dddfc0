namespace Dr.Recovery;

/// <summary>
/// How a host is reached by <c>ssh</c>. Everything else comes from the operator's SSH configuration: user, port, keys, agent, bastions
/// and known hosts.
/// </summary>
/// <param name="Address">As given to <c>ssh</c>: an address, a name, or an alias of the operator's configuration.</param>
public sealed record SshAccess(string Address)
{
    public string? User { get; init; }

    public int? Port { get; init; }

    /// <summary>A private key's file.</summary>
    public string? IdentityFile { get; init; }

    /// <summary>The only public key that the host may have, as in <c>known_hosts</c> without the names: <c>ssh-ed25519 AAAA…</c></summary>
    public string? HostKey { get; init; }

    /// <summary>Commands run as root by <c>sudo -n</c>.</summary>
    public bool Sudo { get; init; }

    /// <summary>If set, the machine is a node, and is reached through its pod. Only <see cref="Address"/> applies then.</summary>
    public NodeDaemonSet? DaemonSet { get; init; }

    /// <summary>The same, with another login to the API server for its <see cref="DaemonSet"/>.</summary>
    public SshAccess Through(string? kubeconfig, string? context) =>
        DaemonSet is null
            ? this
            : this with
            {
                DaemonSet = DaemonSet with { Kubeconfig = kubeconfig, Context = context },
            };
}

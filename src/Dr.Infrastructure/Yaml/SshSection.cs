using Dr.Recovery;

namespace Dr.Infrastructure.Yaml;

/// <summary>An <c>ssh:</c> section: how a host is reached.</summary>
public static class SshSection
{
    /// <param name="address">The default if the section has no address.</param>
    /// <param name="own">The host's section, if any.</param>
    /// <param name="otherwise">The defaults for all hosts.</param>
    public static SshAccess Read(string address, YamlSection? own, SshAccess otherwise) =>
        own is null
            ? otherwise with
            {
                Address = address,
            }
            : new SshAccess(own.OptionalText("address") ?? address)
            {
                User = own.OptionalText("user") ?? otherwise.User,
                Port = own.Optional<int?>("port", text => YamlValues.Port(text), otherwise.Port),
                IdentityFile = own.OptionalPath("identityFile") ?? otherwise.IdentityFile,
                HostKey = own.Optional<string?>("hostKey", HostKey, null),
                Sudo = own.Optional("sudo", YamlValues.Boolean, otherwise.Sudo),
                DaemonSet = ReadDaemonSet(own) ?? otherwise.DaemonSet,
            };

    private static NodeDaemonSet? ReadDaemonSet(YamlSection section)
    {
        var daemonSet = section.Optional<NodeDaemonSet?>("daemonSet", NodeDaemonSet.Parse, null);
        var kubeconfig = section.OptionalPath("kubeconfig");
        if (kubeconfig is not null && !section.Has("daemonSet"))
        {
            section.Problem("kubeconfig", "applies only to 'daemonSet'");
        }

        return daemonSet is null ? null : daemonSet with { Kubeconfig = kubeconfig };
    }

    private static string HostKey(string text) =>
        text.Split(' ', StringSplitOptions.RemoveEmptyEntries) is [var type, var key, ..]
        && key.StartsWith("AAAA", StringComparison.Ordinal)
            ? $"{type} {key}"
            : throw new FormatException($"'{text}' is not a public key; write it as in ssh_host_ed25519_key.pub");
}

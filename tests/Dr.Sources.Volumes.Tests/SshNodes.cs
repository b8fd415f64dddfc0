using Dr.Testing.Servers;

namespace Dr.Sources.Volumes.Tests;

internal static class SshNodes
{
    /// <summary>Makes it the node SPACE-a of a lab, in its dr.yaml and its inventory.</summary>
    public static void Join(this SshNode node, VolumeFixture lab)
    {
        var name = $"{lab.Space}-a";
        var ssh =
            $"user: {node.User}, port: 2222, identityFile: {node.PathOf("id")}, sudo: {(node.User == "root" ? "false" : "true")}";
        lab.HostKeys[name] = node.HostKey;
        lab.Programs.Reconfigure("port: 1}", ssh + "}");
        lab.Configure($"addresses: {{{name}: {node.Address}}}");
        lab.Programs.Write(
            "inventory.yaml",
            File.ReadAllText(lab.PathOf("inventory.yaml"))
                .Replace(
                    "address: 127.0.0.1,",
                    $"address: {node.Address}, kind: ssh, ssh: {{{ssh}, hostKey: {node.HostKey}}},",
                    StringComparison.Ordinal
                )
                .Replace($"nodes: {{ {lab.Space}-b: {lab.Space}-c }}", "", StringComparison.Ordinal)
        );
    }

    public static Task<string> ShellAsync(this SshNode node, string script) =>
        node.RunAsync(script, VolumeFixture.Cancellation);
}

using System.Collections.Concurrent;
using System.Text;
using Dr.Infrastructure.FileSystem;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.KubernetesApi;
using Dr.Recovery;

namespace Dr.Infrastructure.NodeAccess;

/// <summary>What ssh needs from the Secret of a <see cref="NodeDaemonSet"/>.</summary>
/// <param name="IdentityFile">A path that ends with this process, so that the key of all nodes is left in no file.</param>
/// <param name="HostKey">See <see cref="SshAccess.HostKey"/>.</param>
public sealed record NodeKeys(string IdentityFile, string HostKey)
{
    /// <summary>The entry with Dr's private key. Its public key has the suffix <c>.pub</c>.</summary>
    public const string Client = "client";

    /// <summary>The same for the pods.</summary>
    public const string Host = "host";

    private static readonly ConcurrentDictionary<string, Lazy<AnonymousFile>> s_files = new();

    public static ObjectName SecretOf(NodeDaemonSet daemonSet) =>
        new(ApiTypes.Secrets, daemonSet.Namespace, daemonSet.Name);

    /// <exception cref="HostException">The cluster does not have that Secret.</exception>
    internal static async Task<NodeKeys> ReadAsync(
        ApiClient api,
        NodeDaemonSet daemonSet,
        CancellationToken cancellationToken
    )
    {
        var files = await SecretFiles.FindAsync(api, SecretOf(daemonSet), cancellationToken);
        if (
            files?.TextOf(Client) is not { } key
            || files.TextOf($"{Host}.pub")?.Split(' ') is not [var type, var host, ..]
        )
        {
            throw new HostException(
                $"cannot reach the nodes of {ClusterErrorMap.Name(api.Server)}: it lacks the keys of the DaemonSet {daemonSet}",
                $"install Dr's Helm chart into the namespace {daemonSet.Namespace} of that cluster, and wait for its Job; see deploy/helm/README.md"
            );
        }

        var file = s_files.GetOrAdd(key, text => new(() => Write(text))).Value;
        return new(
            file.Path.Replace("self", $"{Environment.ProcessId}", StringComparison.Ordinal),
            $"{type} {host.Trim()}"
        );
    }

    private static AnonymousFile Write(string key)
    {
        var file = AnonymousFile.Create(SshCommandLine.ControlFolder(), $"dr-key-{Environment.ProcessId}");
        file.Content.Write(Encoding.UTF8.GetBytes(key));
        file.Content.Flush();
        return file;
    }
}

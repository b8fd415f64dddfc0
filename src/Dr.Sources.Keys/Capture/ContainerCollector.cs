using System.Text.Json;
using Dr.Findings;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.KeyMaterial;

namespace Dr.Sources.Keys.Capture;

/// <summary>Reads container configuration from Docker, because a different Rancher image changes the database irreversibly.</summary>
internal sealed class ContainerCollector(IHost host)
{
    private const string Script = $$"""
        ! {{HostProbe.DockerSleeps}} || { echo "it is stopped" >&2; exit 1; }
        docker inspect --type container "$1"
        """;

    /// <returns>One file per container, the missing containers, and Docker failures as findings, so that the bundle's files are kept.</returns>
    public async Task<(
        IReadOnlyList<BundleFile> Files,
        IReadOnlyList<string> Missing,
        IReadOnlyList<Finding> Unread
    )> CollectAsync(KeyBundle bundle, CancellationToken cancellationToken)
    {
        var files = new List<BundleFile>();
        var missing = new List<string>();
        var unread = new List<Finding>();
        foreach (var container in bundle.Containers)
        {
            try
            {
                if (await ReadAsync(container, cancellationToken) is { } file)
                {
                    files.Add(file);
                }
                else
                {
                    missing.Add($"container {container}");
                }
            }
            catch (Exception exception) when (exception is HostException or JsonException)
            {
                unread.Add(
                    new Finding(
                        Severity.Critical,
                        Codes.Keys.ContainerUnread,
                        $"{bundle.Name}: {container}",
                        $"cannot inspect the Docker container {container} on {host.Name}: {exception.Message}",
                        "make sure that Docker is running there and that the account may use it, for example with ssh.sudo: true"
                    )
                );
            }
        }

        return (files, missing, unread);
    }

    private async Task<BundleFile?> ReadAsync(string container, CancellationToken cancellationToken)
    {
        var result = await host.RunAsync(HostCommand.Shell(Script, container), cancellationToken);
        return result.Error.Contains("No such container", StringComparison.OrdinalIgnoreCase) ? null
            : result.Succeeded ? ContainerFile.Of(container, result.Output)
            : throw new HostException(result.LastLine, "");
    }
}

using System.Collections.Concurrent;
using Dr.Errors;
using Dr.Modules.Sources;
using Dr.Sources.Volumes.Gateway;
using Dr.Sources.Volumes.Restic;

namespace Dr.Sources.Volumes.Capture;

/// <summary>Prepares each node for copies when it is first needed. A node that is down is tried once, not once for each volume.</summary>
internal sealed class NodeCopies(
    VolumeOptions options,
    SourceContext context,
    VolumeSurvey survey,
    LocalRestic restic,
    GatewayRights rights,
    CancellationToken cancellationToken
)
{
    private readonly ConcurrentDictionary<string, Lazy<Task<VolumeCopy>>> _nodes = new();

    /// <exception cref="DrException">The node is unknown, cannot be reached, or cannot run restic.</exception>
    public Task<VolumeCopy> OnAsync(string? node) =>
        _nodes.GetOrAdd(node ?? "", _ => new(() => PrepareAsync(node))).Value;

    private async Task<VolumeCopy> PrepareAsync(string? name)
    {
        var node = new NodeRestic(
            await survey.ConnectAsync(name, cancellationToken),
            options.Directory,
            restic,
            context.Random
        );
        await node.InstallAsync(cancellationToken);
        return new VolumeCopy(node, rights, survey.Cluster, options.CopyTimeout, context.Clock);
    }
}

using System.Collections.Concurrent;
using Dr.Catalogs;
using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.KubernetesApi;
using Dr.Manifests;
using Dr.Modules.Nodes;
using Dr.Modules.Sources;
using Dr.Proofs;
using Dr.Recovery;
using Dr.Sources.Volumes.Cluster;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Restic;

namespace Dr.Sources.Volumes.Capture;

/// <summary>One reading of a cluster's storage and its last point, and the logins to its nodes. Captures that start together share it.</summary>
/// <param name="last">The newest point with volumes.</param>
internal sealed class VolumeSite(VolumeOptions options, NodeLogin login, ClusterStorage cluster, RecoveryPoint? last)
{
    private readonly ConcurrentDictionary<string, Lazy<Task<SshAccess>>> _logins = new();
    private readonly ConcurrentDictionary<string, Lazy<Task>> _restics = new();
    private readonly ConcurrentDictionary<string, Lazy<Task<NodeProgram>>> _nodePrograms = new();

    public ClusterStorage Cluster => cluster;

    public RecoveryPoint? Last { get; } = last;

    /// <summary>Of <see cref="Last"/>.</summary>
    public VolumesFacts Facts { get; } = last is null ? new([], 0) : VolumesFacts.Of(last.Manifest);

    /// <summary>See <see cref="ClusterLife.Uid"/>; null if the account may not read it.</summary>
    public string? ClusterUid { get; private init; }

    /// <summary>Null if the account may not read it.</summary>
    public DateTimeOffset? ClusterCreatedAt { get; private init; }

    /// <summary>The last points, with their checks.</summary>
    public IReadOnlyList<CatalogEntry> Checked { get; set; } = [];

    /// <summary>Whether a recent check has failed, so that a backup must not rely on the data of earlier snapshots.</summary>
    public bool MayHaveDamage(string application) =>
        Checked.Any(entry =>
            entry.ControlPlane == PointState.Suspect || entry.Damage.Any(damage => damage.Application == application)
        );

    /// <summary>Whether a recent proof has failed to replay one of its logs.</summary>
    public bool MayHaveDamagedLog(string application) =>
        Checked
            .SelectMany(entry => entry.Proofs)
            .SelectMany(proof => proof.Findings)
            .Any(finding =>
                finding.Code == Codes.Continuous.Damaged
                && finding.Subject.StartsWith($"{application}/", StringComparison.Ordinal)
            );

    /// <exception cref="ClusterException">The API server cannot be reached, or refuses.</exception>
    public static async Task<VolumeSite> ReadAsync(
        VolumeOptions options,
        SourceContext context,
        CancellationToken cancellationToken
    )
    {
        using var api = await options.ConnectAsync(context, cancellationToken);
        await api.RequireEtcdAsync(cancellationToken);
        var last = await FindLastAsync(context, cancellationToken);
        var cluster = await ClusterStorage.ReadAsync(api, needsNodes: last?.HasSharedData == true, cancellationToken);
        var system = await ClusterStorage.FindKubeSystemAsync(api, cancellationToken);
        return new VolumeSite(options, options.LoginWith(context.Configured), cluster, last)
        {
            ClusterUid = system.TextAt("metadata", "uid"),
            ClusterCreatedAt = system.CreatedAt(),
        };
    }

    /// <inheritdoc cref="ResticInstallation.RunAsync"/>
    public Task InstallResticAsync(IHost host, CancellationToken cancellationToken) =>
        _restics
            .GetOrAdd(
                host.Name,
                _ => new(() => ResticInstallation.RunAsync(options.Tools, host, options.Directory, cancellationToken))
            )
            .Value;

    /// <summary>Logs in to a node, and sends dr-node unless it is there.</summary>
    /// <exception cref="DrException">The node is unknown, cannot be reached, or cannot run it.</exception>
    public async Task<NodeProgram> InstallNodeProgramAsync(string? node, CancellationToken cancellationToken)
    {
        var host = await ConnectAsync(node, cancellationToken);
        var installation = _nodePrograms.GetOrAdd(
            host.Name,
            _ => new(() => NodeProgram.InstallAsync(host, options.Directory, cancellationToken))
        );
        return await installation.Value;
    }

    /// <summary>Logs in to the node of some volumes.</summary>
    /// <exception cref="DrException">The node is unknown, or cannot be reached.</exception>
    public async Task<IHost> ConnectAsync(string? node, CancellationToken cancellationToken)
    {
        if (node is null || !Cluster.Nodes.ContainsKey(node))
        {
            throw node is null
                ? new SourceUnavailableException(
                    "its node is unknown: neither its node affinity nor its pods name a node",
                    "recreate the PersistentVolume with a node affinity, or list it under volumes.exclude in dr.yaml"
                )
                : new SourceUnavailableException(
                    $"its node {node} is no longer in the cluster",
                    "restore the volume onto another node with `--only volumes`, or list it under volumes.exclude in dr.yaml"
                );
        }

        var access = _logins.GetOrAdd(
            node,
            _ => new(() => login.FindAsync(node, Cluster, options.Tools.Connect, cancellationToken))
        );
        return options.Tools.Connect(node, await access.Value);
    }

    // The source may have failed for longer than the recent points reach.
    private static async Task<RecoveryPoint?> FindLastAsync(SourceContext context, CancellationToken cancellationToken)
    {
        var point = context.NewestWith(VolumesFacts.Source);
        if (point is null && context is { Recent.Count: > 0, Storage: { } storage })
        {
            var all = await storage.Catalog().ReadRecentAsync(DateTimeOffset.MinValue, cancellationToken);
            point = all.FirstOrDefault(older => older.Sources.Contains(VolumesFacts.Source));
        }
        return point;
    }
}

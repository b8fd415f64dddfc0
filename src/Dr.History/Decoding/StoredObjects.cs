using System.Text;
using Dr.Application.Configuration;
using Dr.Application.Continuous;
using Dr.Errors;
using Dr.EtcdObjects.Comparison;
using Dr.Infrastructure.KubernetesApi;
using Dr.Modules.Restores;
using Dr.Modules.Topology;
using Dr.Sources.Etcd.Browsing;
using Dr.Sources.Kubernetes.Model;

namespace Dr.History.Decoding;

/// <summary>Reads single objects from etcd's snapshots and changes, and has a sandbox decode them. Each version is decoded once.</summary>
/// <param name="scratch">A private folder for temporary files.</param>
internal sealed class StoredObjects(ObjectSandbox sandbox, string scratch)
{
    public const string Prefix = "/registry/";
    public const string KubeSystem = "namespaces/kube-system";

    private readonly Dictionary<ObjectVersion, byte[]> _decoded = [];

    /// <summary>Null unless it was decoded.</summary>
    public byte[]? Find(ObjectVersion version) => _decoded.GetValueOrDefault(version);

    /// <summary>Decodes the versions that can be, for <see cref="Find"/>.</summary>
    public async Task AddAsync(
        ObjectDecoder decoder,
        IEnumerable<(ObjectVersion Version, byte[] Value)> values,
        CancellationToken cancellationToken
    )
    {
        var open = values.Where(value => Find(value.Version) is null).DistinctBy(value => value.Version).ToList();
        var decoded = await decoder.DecodeAsync([.. open.Select(Encoded)], cancellationToken);
        foreach (var (value, json) in open.Zip(decoded).Where(pair => pair.Second is not null))
        {
            _decoded[value.Version] = json!;
        }
    }

    /// <summary>Reads the versions that another process has chosen from the store again.</summary>
    /// <exception cref="DrException">One of them is gone, or cannot be decoded.</exception>
    public async Task FetchAsync(
        IReadOnlyList<ObjectVersion> versions,
        ConfiguredPoints points,
        MomentChoice moments,
        CancellationToken cancellationToken
    )
    {
        var sources = new List<RestoreSource.FromPoint>();
        var values = new List<(ObjectVersion Version, byte[] Value)>();
        foreach (var ofPoint in versions.GroupBy(version => version.Point))
        {
            var source = new RestoreSource.FromPoint(
                await points.OpenAsync($"{ofPoint.Key}", cancellationToken),
                points.Opening()
            );
            sources.Add(source);
            var wanted = ofPoint.ToDictionary(version => (version.Key, version.After));
            await KeyHistory.ReadKeysAsync(source, scratch, (key, value) => Take(key, null, value), cancellationToken);
            if (
                wanted.Count > 0
                && await moments.AfterAsync(RestoreParts.Etcd, source.Point, cancellationToken) is { } replay
            )
            {
                await foreach (var change in KeyHistory.ReadChangesAsync(replay, cancellationToken))
                {
                    if (wanted.Count == 0)
                    {
                        break;
                    }

                    Take(change.Key, change.After, change.Value.Span);
                }
            }

            void Take(string key, long? after, ReadOnlySpan<byte> value) =>
                values.AddRange(wanted.Remove((key, after), out var version) ? [(version, value.ToArray())] : []);
        }

        if (versions.Except(values.Select(value => value.Version)).FirstOrDefault() is { } gone)
        {
            throw new DrException(
                ErrorCode.NoSuchPoint,
                $"the change of {gone.ToName()} after point {gone.Point} is no longer in the store",
                "start a new run"
            );
        }

        var keys = values.Select(value => SecretLocks.KeyOf(value.Value)).OfType<string>().ToHashSet();
        var decoder = await sandbox.DecoderAsync(sources, keys, cancellationToken);
        foreach (
            var (value, json) in values.Zip(
                await decoder.DecodeAllAsync([.. values.Select(Encoded)], cancellationToken)
            )
        )
        {
            _decoded[value.Version] = json;
        }
    }

    /// <inheritdoc cref="IPointSandbox.ReadSecretsAsync"/>
    public async Task<IReadOnlyList<byte[]>> ReadSecretsAsync(
        RestoreSource.FromPoint source,
        IReadOnlySet<string>? namespaces,
        CancellationToken cancellationToken
    )
    {
        var values = new List<EncodedObject>();
        var keys = new HashSet<string>();
        var kubeSystem = (byte[]?)null;
        await KeyHistory.ReadReplayedAsync(
            source,
            scratch,
            (key, value) =>
            {
                kubeSystem = key == Prefix + KubeSystem ? value.ToArray() : kubeSystem;
                keys.UnionWith(SecretLocks.KeyOf(value) is { } encryption ? [encryption] : []);
                if (
                    key.Split('/') is ["", "registry", "secrets", var space, var name]
                    && namespaces?.Contains(space) != false
                )
                {
                    values.Add(new(new(ApiTypes.Secrets, space, name), key, value.ToArray()));
                }
            },
            cancellationToken
        );
        // It gets the keys of all values, because a later call may ask for others.
        var decoder = IsOfCluster(source, kubeSystem)
            ? await sandbox.DecoderAsync([source], keys, cancellationToken)
            : throw ObjectSandbox.OtherCluster(source);
        return await decoder.DecodeAllAsync(values, cancellationToken);
    }

    /// <summary>Whether a snapshot is of the cluster whose objects the point has.</summary>
    /// <param name="kubeSystem">The value of that namespace in the snapshot; null if it has none.</param>
    public static bool IsOfCluster(RestoreSource.FromPoint source, byte[]? kubeSystem) =>
        kubeSystem is not null
        && (
            ObjectsFacts.Of(source.Point.Manifest)?.ClusterUid is not { } uid
            || SecretLocks.KeyOf(kubeSystem) is not null
            || kubeSystem.AsSpan().IndexOf(Encoding.UTF8.GetBytes(uid)) >= 0
        );

    private static EncodedObject Encoded((ObjectVersion Version, byte[] Value) value) =>
        new(value.Version.ToName(), value.Version.Key, value.Value);
}

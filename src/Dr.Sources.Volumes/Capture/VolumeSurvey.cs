using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.KubernetesApi;
using Dr.Manifests;
using Dr.Modules.Restores;
using Dr.Modules.Sources;
using Dr.Sources.Volumes.Cluster;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Capture;

/// <summary>Which volumes a backup copies, from which nodes, and which it does not.</summary>
internal sealed class VolumeSurvey
{
    private readonly VolumeOptions _options;

    private readonly IReadOnlyList<string> _accepted;
    private readonly DateTimeOffset _now;

    /// <param name="captures">The newest of some namespaces. They take precedence over the last point.</param>
    public VolumeSurvey(
        VolumeOptions options,
        SourceContext context,
        VolumeSite site,
        IEnumerable<NamespaceCapture> captures
    )
    {
        (_options, _accepted, Site) = (options, context.Accepted, site);
        _now = context.Clock.GetUtcNow();
        var cluster = site.Cluster;
        Earlier =
        [
            .. captures
                .OrderByDescending(capture => capture.Id)
                .SelectMany(capture => capture.Snapshots().Select(snapshot => snapshot.WithoutLogs()))
                .Concat(site.Facts.Snapshots.Select(snapshot => snapshot with { IsPending = false }))
                .DistinctBy(snapshot => snapshot.Uid)
                .DistinctBy(snapshot => snapshot.Name),
        ];
        var waiting = cluster
            .Volumes.Where(volume => volume.IsWaiting)
            .Select(volume => volume.Name)
            .Intersect(Earlier.Select(snapshot => snapshot.Name))
            .ToHashSet();
        foreach (var volume in cluster.Volumes.Where(volume => !waiting.Contains(volume.Name)))
        {
            Add(volume);
        }

        // A claim that has lost its volume, or waits for a rebuild, keeps its last snapshot, so that no prune removes its files.
        foreach (
            var snapshot in Earlier.Where(snapshot =>
                cluster.LacksVolume(snapshot.Name) || waiting.Contains(snapshot.Name)
            )
        )
        {
            var gone = ClusterVolume.Gone(snapshot.Name, snapshot.Volume, snapshot.Uid, snapshot.StorageClass);
            if (
                !options.Exclude.Concat(options.Acknowledged).Any(selector => selector.Matches(gone))
                && !_accepted.Contains($"{options.Name}:{snapshot.Name}")
                && (
                    waiting.Contains(snapshot.Name)
                    || HeldClaims.IsHeld(cluster.Claims[snapshot.Name])
                    || cluster.Volumes.All(volume => volume.Uid != snapshot.Uid && volume.Name != snapshot.Name)
                )
            )
            {
                Wanted.Add(new WantedVolume(gone, null, snapshot, null) { IsGone = true });
            }
        }

        var keys = options.Hooks.Select(hook => hook.Key).Concat(options.Pauses.Select(pause => pause.Key));
        Findings.AddRange(
            keys.Where(key => !Wanted.Exists(item => item.Hook?.Key == key || item.Pause?.Key == key)).Select(Unused)
        );
    }

    public VolumeSite Site { get; }

    public ClusterStorage Cluster => Site.Cluster;

    /// <summary>The last snapshot of each volume.</summary>
    public IReadOnlyList<VolumeSnapshot> Earlier { get; }

    /// <summary>Those that have a volume to copy.</summary>
    public IReadOnlyList<string> Namespaces =>
        [.. Wanted.Select(wanted => wanted.Volume.Namespace).Distinct().Order(StringComparer.Ordinal)];

    public List<WantedVolume> Wanted { get; } = [];

    public List<Finding> Findings { get; } = [];

    public List<LeftOut> LeftOut { get; } = [];

    public int NotProtected { get; private set; }

    /// <exception cref="ClusterException">The API server cannot be reached, or refuses.</exception>
    public static async Task<VolumeSurvey> ReadAsync(
        VolumeOptions options,
        SourceContext context,
        CancellationToken cancellationToken
    )
    {
        var survey = new VolumeSurvey(
            options,
            context,
            await VolumeSite.ReadAsync(options, context, cancellationToken),
            []
        );
        await survey.ChooseNodesAsync(cancellationToken);
        return survey;
    }

    /// <inheritdoc cref="ChooseNodeAsync"/>
    public async Task ChooseNodesAsync(CancellationToken cancellationToken)
    {
        for (var index = 0; index < Wanted.Count; index++)
        {
            Wanted[index] = await ChooseNodeAsync(Wanted[index], cancellationToken);
        }
    }

    /// <inheritdoc cref="VolumeSite.ConnectAsync"/>
    public Task<IHost> ConnectAsync(string? node, CancellationToken cancellationToken) =>
        Site.ConnectAsync(node, cancellationToken);

    /// <summary>If pods on several nodes use a volume, takes a node that answers, and checks that the others have the same directory.</summary>
    private async Task<WantedVolume> ChooseNodeAsync(WantedVolume wanted, CancellationToken cancellationToken)
    {
        var nodes = Cluster.NodesUsing(wanted.Volume);
        if (nodes.Count < 2 || wanted.Volume.Path is not { } path)
        {
            return wanted;
        }

        var found = new List<(string Node, string Id)>();
        foreach (var node in nodes.OrderBy(node => node != wanted.Node))
        {
            try
            {
                var directories = await NodeDirectories.ReadAsync(
                    await ConnectAsync(node, cancellationToken),
                    [path],
                    cancellationToken
                );
                found.Add((node, directories.Directories[path].Id));
            }
            catch (DrException exception) when (exception is HostException or SourceUnavailableException)
            {
                // If no node answers, the copy reports it.
            }
        }
        return found is [var first, ..]
            ? wanted with
            {
                Node = first.Node,
                UnsharedNodes =
                [
                    .. found.Where(other => other.Id != first.Id && other.Id.Length > 0).Select(other => other.Node),
                ],
            }
            : wanted;
    }

    // A claim that was created again has a new volume. Its last snapshot applies to that.
    private VolumeSnapshot? EarlierOf(ClusterVolume volume) =>
        Earlier.FirstOrDefault(snapshot => snapshot.Uid == volume.Uid)
        ?? Earlier
            .Where(snapshot => snapshot.Name == volume.Name)
            .Select(snapshot =>
                snapshot with
                {
                    Volume = volume.Volume,
                    Uid = volume.Uid,
                    IsOfReplacedVolume = true,
                    Path = volume.Path ?? "",
                    MountedType = volume.MountedType,
                    StorageClass = volume.StorageClass,
                    Node = Cluster.NodeOf(volume, null) ?? snapshot.Node,
                    IsPinned = Cluster.IsPinned(volume),
                    Mounts =
                        volume.Path == snapshot.Path && (Cluster.NodeOf(volume, null) ?? snapshot.Node) == snapshot.Node
                            ? snapshot.Mounts
                            : null,
                }
            )
            .FirstOrDefault();

    private bool IsAccepted(ClusterVolume volume) => _accepted.Contains($"{_options.Name}:{volume.Name}");

    /// <summary>Ends the warning about a loss when its time is over, or the user has dealt with it.</summary>
    private VolumeSnapshot Settle(VolumeSnapshot earlier, ClusterVolume volume, bool isRestored)
    {
        if (isRestored)
        {
            // A drain that the user has undone was not intended, so the next one is reported too.
            var wasUsual = earlier is { Drain.HasRefilled: true, Life.Loss: null };
            return earlier.WithoutLoss() with { Drain = wasUsual ? earlier.Drain : null };
        }
        // The loss of many applications does not become normal with time.
        var isOfMany = Site.Last?.Shrunk.Any(state => state.Source == _options.Name) == true;
        var isOver = !isOfMany && _now - earlier.Life?.Since >= ClaimLife.Reported;
        var mayBeEmpty = _options.MayBeEmpty.Any(selector => selector.Matches(volume));
        return isOver || mayBeEmpty || IsAccepted(volume) || _accepted.Contains(_options.Name) || volume.Claim is null
            ? earlier.WithoutLoss()
            : earlier;
    }

    private RecoveryPointId? LastConsistentPointOf(ClusterVolume volume) =>
        WantedVolume.ConsistentPointOf(
            Site.Facts.Snapshots.FirstOrDefault(snapshot => snapshot.Uid == volume.Uid)
                ?? Site.Facts.Snapshots.FirstOrDefault(snapshot => snapshot.Name == volume.Name),
            Site.Last?.Id
        );

    private static bool IsBorrowed(ClusterVolume volume) =>
        volume.Content.TextAt("spec", "claimRef", "namespace") == ClusterStorage.TemporarySpace
        && volume
            .Content.TextAt("spec", "claimRef", "name")!
            .StartsWith(HeldClaims.HelperPrefix, StringComparison.Ordinal);

    private static Finding Unused(string key) =>
        new(
            Severity.Warning,
            Codes.Volumes.HookUnused,
            key,
            "applies to no volume that is backed up",
            "correct its selector in dr.yaml, or remove it"
        );

    private void Add(ClusterVolume volume)
    {
        bool IsIn(IReadOnlyList<VolumeSelector> selectors) => selectors.Any(selector => selector.Matches(volume));

        var isMounted = _options.CopiesAllTypes && volume.MountedType is not null && !IsIn(_options.Acknowledged);
        if ((_options.Include.Count > 0 && !IsIn(_options.Include)) || IsIn(_options.Exclude))
        {
            LeftOut.Add(new($"volumes/{volume.Name}", "dr.yaml excludes it"));
        }
        else if (IsBorrowed(volume))
        {
            LeftOut.Add(new($"volumes/{volume.Name}", "a restore is filling it, or has failed and left it"));
        }
        else if (isMounted && Cluster.Pods.Any(pod => pod.EphemeralClaims.Contains(volume.Name)))
        {
            LeftOut.Add(new($"volumes/{volume.Name}", "it is ephemeral, and ends with its pod"));
        }
        else if (volume.Path is not null || isMounted)
        {
            var earlier = EarlierOf(volume);
            var restore = volume.Restore?.At > earlier?.CapturedAt ? volume.Restore : null;
            Wanted.Add(
                new WantedVolume(
                    volume,
                    isMounted
                        ? MountedCopy.InOrder(Cluster.PodsOf(volume), earlier).FirstOrDefault()?.Node
                        : Cluster.NodeOf(volume, earlier?.Node),
                    earlier is null ? null : Settle(earlier, volume, restore is { HasLoss: false }),
                    _options.Hooks.FirstOrDefault(hook => hook.Selector.Matches(volume))
                )
                {
                    Pause = _options.Pauses.FirstOrDefault(pause => pause.Selector.Matches(volume)),
                    LeftOut = LeftOutPaths.Of(_options, volume, earlier),
                    MayBeInconsistent = IsIn(_options.MayBeInconsistent),
                    IgnoresDatabases = IsIn(_options.IgnoreDatabases),
                    LastConsistentPoint = LastConsistentPointOf(volume),
                    MayBeEmpty = IsIn(_options.MayBeEmpty),
                    IsReread = _options.Reread.Contains(volume.Name),
                    IsAccepted = IsAccepted(volume),
                    Restore = restore,
                }
            );
        }
        else if (IsIn(_options.Acknowledged))
        {
            LeftOut.Add(
                new($"volumes/{volume.Name}", $"not protected, as acknowledged in dr.yaml: its type is {volume.Type}")
            );
        }
        else
        {
            NotProtected++;
            Findings.Add(Unprotected(volume));
        }
    }

    private static Finding Unprotected(ClusterVolume volume) =>
        new(
            Severity.Warning,
            Codes.Volumes.NotProtected,
            volume.Name,
            $"the data of the PersistentVolume {volume.Volume} is not protected: its type is {volume.Type}",
            volume.MountedType is null
                ? "Dr copies only file systems: back it up with another tool, then list it under volumes.acknowledgeUnprotected in dr.yaml"
                : "set volumes.types to all in dr.yaml; or back it up with another tool, and list it under volumes.acknowledgeUnprotected"
        );
}

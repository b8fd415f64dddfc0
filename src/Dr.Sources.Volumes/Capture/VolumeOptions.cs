using Dr.Capture;
using Dr.Errors;
using Dr.Infrastructure.KubernetesApi;
using Dr.Infrastructure.Yaml;
using Dr.Modules.Checks;
using Dr.Modules.Nodes;
using Dr.Modules.Sources;
using Dr.Recovery;
using Dr.Sources.Volumes.Cluster;
using Dr.Sources.Volumes.Databases;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Logs;
using Dr.Sources.Volumes.Restic;

namespace Dr.Sources.Volumes.Capture;

/// <summary>The <c>volumes:</c> section of a cluster in dr.yaml.</summary>
internal sealed record VolumeOptions(VolumeTools Tools, EngineCatalog Engines) : IConfiguredSource
{
    /// <summary>Null to use the connection of another source.</summary>
    public ClusterConnectionOptions? Connection { get; init; }

    /// <summary>Null to use the login of another source.</summary>
    public SshAccess? Ssh { get; init; }

    /// <summary>By node: the address for SSH, if it is not the node's own.</summary>
    public IReadOnlyDictionary<string, string> Addresses { get; init; } = new Dictionary<string, string>();

    /// <summary>Where restic and dr-node are kept on the nodes.</summary>
    public string Directory { get; init; } = NodeProgram.DefaultFolder;

    /// <summary>For the copy of one volume; null to let it run while it makes progress.</summary>
    public TimeSpan? CopyTimeout { get; init; }

    /// <summary>Whether volumes are also copied where a kubelet has mounted them, such as CSI and NFS volumes.</summary>
    public bool CopiesAllTypes { get; init; }

    /// <summary>Null to find it in each node's mount table.</summary>
    public string? KubeletDirectory { get; init; }

    /// <summary>The account that starts a pod for a claim which no pod mounts; null to start none.</summary>
    public ClusterConnectionOptions? Reader { get; init; }

    /// <summary>Of the pod that mounts a volume for Dr; null for the nodes' pause image.</summary>
    public string? HelperImage { get; init; }

    /// <summary>Empty for all volumes.</summary>
    public IReadOnlyList<VolumeSelector> Include { get; init; } = [];

    public IReadOnlyList<VolumeSelector> Exclude { get; init; } = [];

    /// <summary>All that match a volume apply.</summary>
    public IReadOnlyList<PathExclusion> ExcludedPaths { get; init; } = [];

    /// <summary>Volumes of other types that the user knows to be unprotected.</summary>
    public IReadOnlyList<VolumeSelector> Acknowledged { get; init; } = [];

    /// <summary>Volumes that are empty at times, such as a queue.</summary>
    public IReadOnlyList<VolumeSelector> MayBeEmpty { get; init; } = [];

    /// <summary>The first that matches a volume applies.</summary>
    public IReadOnlyList<VolumeHook> Hooks { get; init; } = [];

    /// <summary>The first that matches a volume applies.</summary>
    public IReadOnlyList<VolumePause> Pauses { get; init; } = [];

    /// <summary>Volumes whose databases are copied file by file, without a warning.</summary>
    public IReadOnlyList<VolumeSelector> IgnoreDatabases { get; init; } = [];

    /// <summary>Volumes that cause no warning if a backup gets no consistent state of them.</summary>
    public IReadOnlyList<VolumeSelector> MayBeInconsistent { get; init; } = [];

    /// <summary>A followed database that was copied since this time costs only its log. Null to copy all.</summary>
    public DateTimeOffset? CopiedSince { get; init; }

    /// <summary>Shared by the captures and the followers of one service.</summary>
    public FollowerSignals Followers { get; } = new();

    /// <summary>For a rollback: the claims to copy. The others keep their entries of the last capture. Null for all.</summary>
    public IReadOnlyList<string>? Only { get; init; }

    /// <summary>For a rollback: its helper pods, as <c>NAMESPACE/NAME</c>. A claim that no other pod uses is read through them.</summary>
    public IReadOnlyList<string> OwnPods { get; init; } = [];

    /// <summary>For a rollback: the servers are about to stop, and are then captured again while the application is down.</summary>
    public bool PrecedesStop { get; init; }

    /// <summary>For a restore: the claims all of whose files are read, also those whose size and times have not changed.</summary>
    public IReadOnlyList<string> Reread { get; init; } = [];

    /// <summary>For a restore: the snapshots that it is about to write. Null for any other backup.</summary>
    public IReadOnlyList<VolumeSnapshot>? RestoredSnapshots { get; init; }

    public string Name => VolumesFacts.Source;

    public string? LoginFile => Connection?.Kubeconfig;

    public IReadOnlyList<ResourceType> ListedTypes => Connection is null ? ClusterStorage.Types : [];

    /// <param name="others">The cluster's sources, whose login is the default.</param>
    public NodeLogin LoginWith(IReadOnlyList<IConfiguredSource> others)
    {
        var ssh =
            Ssh
            ?? others.Select(source => source.NodeLogin).FirstOrDefault(login => login is not null)
            ?? new SshAccess("");
        // The DaemonSet is in the cluster whose volumes are listed.
        var api = Connection ?? others.Select(source => source.Api).FirstOrDefault(api => api is not null);
        return new(
            ssh.DaemonSet is { Kubeconfig: null } ? ssh.Through(api?.Kubeconfig, api?.Context) : ssh,
            Addresses,
            Directory
        );
    }

    /// <exception cref="ClusterException">The API server cannot be reached, or refuses.</exception>
    public Task<ApiClient> ConnectAsync(SourceContext context, CancellationToken cancellationToken) =>
        ApiClient.ConnectAsync(ConnectionIn(context), context.Clock, cancellationToken);

    public ClusterConnectionOptions ConnectionIn(SourceContext context) =>
        Connection ?? context.Configured.Select(source => source.Api).First(api => api is not null)!;

    public ISource CreateSource(SourceContext context) =>
        new VolumeSource(this, context, context.Jobs?.Since ?? context.Clock.GetUtcNow(), []);

    public async Task<Func<SourceContext, ISource>?> PrepareAsync(
        SourceContext context,
        CancellationToken cancellationToken
    )
    {
        if (context.Jobs is not null)
        {
            return null;
        }

        var since = context.Clock.GetUtcNow();
        try
        {
            var captures = await new ManualCaptures(context).ForPointAsync(cancellationToken);
            return later => new VolumeSource(this, later, since, captures);
        }
        catch (DrException exception) when (exception is not LeaseHeldException)
        {
            // The other sources still get their point.
            return _ => new UnavailableSource(Name, exception);
        }
    }

    public async Task<IReadOnlyList<string>> ListAcceptableAsync(
        SourceContext context,
        CancellationToken cancellationToken
    )
    {
        // An accepted claim that has lost its volume would be left out.
        var survey = await VolumeSurvey.ReadAsync(this, context with { Accepted = [] }, cancellationToken);
        return
        [
            .. survey
                .Wanted.Select(wanted => wanted.Volume.Name)
                .Union(survey.Earlier.Select(snapshot => snapshot.Name)),
        ];
    }

    public Task CheckAsync(SourceContext context, CheckList list, CancellationToken cancellationToken) =>
        new VolumeCheck(this, context, list).RunAsync(cancellationToken);

    public static TimeSpan Timeout(string text) =>
        YamlValues.Duration(text) is var time && time >= TimeSpan.FromSeconds(1) && time <= TimeSpan.FromDays(7)
            ? time
            : throw new FormatException($"'{text}' must be 1s to 7d");

    public static VolumeOptions Bind(YamlSection section, bool hasObjects, VolumeOptions standard)
    {
        var addresses = section.SectionOrEmpty("addresses");
        var kubeconfig = section.OptionalPath("kubeconfig");
        if (kubeconfig is null && !hasObjects)
        {
            section.Problem(
                $"'{section.Name}' needs 'kubeconfig', or 'objects' beside it: Dr finds the volumes through the API"
            );
        }

        var ssh = section.Section("ssh") is { } login ? SshSection.Read("", login, new SshAccess("")) : null;
        if (ssh is { Address.Length: > 0 } or { HostKey: not null })
        {
            section.Problem(
                "ssh",
                "applies to all nodes, so it cannot hold 'address' or 'hostKey'; use 'addresses' and known_hosts"
            );
        }

        return standard with
        {
            Connection = kubeconfig is null ? null : new ClusterConnectionOptions { Kubeconfig = kubeconfig },
            Ssh = ssh,
            Addresses = addresses.Keys.ToDictionary(node => node, addresses.RequiredText),
            Directory = section.Optional("directory", YamlValues.AbsolutePath, standard.Directory),
            CopyTimeout = section.Optional<TimeSpan?>("timeout", text => Timeout(text), null),
            CopiesAllTypes = section.Optional("types", YamlValues.OneOf("local", "all"), "local") == "all",
            KubeletDirectory = section.Optional<string?>("kubeletDirectory", YamlValues.AbsolutePath, null),
            Reader = section.OptionalPath("readerKubeconfig") is { } reader ? new() { Kubeconfig = reader } : null,
            HelperImage = section.OptionalText("helperImage"),
            Include = section.List("include", VolumeSelector.Bind),
            Exclude = section.List("exclude", VolumeSelector.Bind),
            ExcludedPaths = section.List("excludePaths", PathExclusion.Bind),
            Acknowledged = section.List("acknowledgeUnprotected", VolumeSelector.Bind),
            MayBeEmpty = section.List("mayBeEmpty", VolumeSelector.Bind),
            Hooks = section.List("hooks", VolumeHook.Bind),
            Pauses = section.List("pause", VolumePause.Bind),
            MayBeInconsistent = section.List("acknowledgeInconsistent", VolumeSelector.Bind),
            IgnoreDatabases = section.List("ignoreDatabases", VolumeSelector.Bind),
        };
    }
}

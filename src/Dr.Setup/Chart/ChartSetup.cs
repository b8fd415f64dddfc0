using System.Text;
using Dr.Application.Configuration;
using Dr.Errors;
using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.KubernetesApi;
using Dr.Pipelines.Age;
using Dr.Runs;
using Dr.Setup.Discovery;
using Dr.Setup.Tools;
using Dr.Sources.Kubernetes.Capture;
using Dr.Sources.Volumes.Cluster;
using Dr.Stores;

namespace Dr.Setup.Chart;

/// <summary>
/// <c>dr-service setup</c>, the Job of the Helm chart: from the values to the keys and the dr.yaml of the service. It runs again every
/// hour, and changes only what the cluster or the values have outdated.
/// </summary>
/// <param name="given">The folder with <c>values.yaml</c> and the user's own key files.</param>
/// <param name="file">Where the service has its dr.yaml. Here that folder is empty and private.</param>
public sealed class ChartSetup(
    ApiClient api,
    HelmRelease release,
    string given,
    string file,
    ProgramEnvironment environment,
    IProgress<RunEvent> progress
)
{
    /// <summary>The entry that has dr.yaml while its store has the points of another installation.</summary>
    internal const string Waiting = "waiting.yaml";

    /// <summary>The variable of the Job that has <see cref="SetupState.Revision"/>.</summary>
    internal const string RevisionVariable = "DR_SETUP_REVISION";

    private static readonly ResourceType s_roles = new(
        "rbac.authorization.k8s.io",
        "v1",
        "ClusterRole",
        "clusterroles",
        false
    );

    private readonly ReleaseFolder _folder = new(release, given, file, environment.Clock);
    private readonly ChartPreflight _preflight = new(api, release);
    private readonly ReleaseKeys _keys = new(api, release, environment);
    private readonly ServicePods _service = new(api, release);
    private SetupState _state = new();

    /// <summary>For a service that is set up by other means.</summary>
    public Task CreateNodeKeysAsync(CancellationToken cancellationToken) =>
        _keys.CreateForNodesAsync(cancellationToken);

    /// <summary>A failure is also recorded, for the service and for the command that writes the kit.</summary>
    public async Task<DiscoveredCluster> RunAsync(Recipient recovery, CancellationToken cancellationToken)
    {
        await CreateNodeKeysAsync(cancellationToken);
        if (!await _keys.HasSigningKeyAsync(cancellationToken))
        {
            // The Secret was deleted. The kubelet would give a running service the new keys, which no kit trusts.
            await _service.StopAsync(cancellationToken);
        }

        var files = await _keys.CreateForServiceAsync(cancellationToken);
        _state = SetupState.Parse(files.TextOf(SetupState.Entry)) with
        {
            Revision = environment.Variable(RevisionVariable),
        };
        try
        {
            var cluster = await SetUpAsync(files, recovery, cancellationToken);
            await SaveAsync(_state with { Failure = null, Notes = cluster.NotDiscovered }, cancellationToken);
            return cluster;
        }
        catch (DrException exception) when (exception.Code != ErrorCode.Cancelled)
        {
            var since = _state.Failure?.Since ?? environment.Clock.GetUtcNow();
            var failure = new SetupFailure(
                exception.Message,
                exception.Hint,
                since,
                exception is { Code: ErrorCode.Usage } or StoreException { IsTransient: false }
            );
            await SaveAsync(_state with { Failure = failure }, cancellationToken);
            throw;
        }
    }

    private static string LocationOf(DrConfiguration configuration) =>
        $"{configuration.Store.Settings.Locate(configuration.Store.Prefix)} {configuration.Clusters[0].Name}";

    private async Task<DiscoveredCluster> SetUpAsync(
        SecretFiles files,
        Recipient recovery,
        CancellationToken cancellationToken
    )
    {
        var notes = await _preflight.CheckNodesAsync(cancellationToken);
        var cluster = await new ClusterDiscovery(
            api,
            new("") { DaemonSet = release.DaemonSet },
            environment.Random
        ).RunAsync(cancellationToken);
        var entries = ReleaseKeys.RenewEtcd(files, cluster.EtcdCredentials, environment.Clock.GetUtcNow());
        var text = await _folder.WriteAsync(files, entries, recovery, cluster, cancellationToken);
        var configuration = ReadConfiguration();
        var active = files.TextOf(ConfigurationFile.Name) is { } earlier ? TryParse(earlier) : null;
        RefuseLostEtcd(active, cluster);
        foreach (var path in ReleaseFolder.PublicFilesOf(configuration).Distinct().Where(File.Exists))
        {
            entries[Path.GetFileName(path)] = await File.ReadAllTextAsync(path, cancellationToken);
        }

        await SetAsync(files, entries, cancellationToken);
        if (active is null || LocationOf(active) != LocationOf(configuration))
        {
            await RefuseUsedAsync(configuration, text, cancellationToken);
        }

        await GrantTypesAsync(cancellationToken);
        notes.AddRange(await StoreProgramsAsync(configuration, cluster, cancellationToken));
        await PublishAsync(text, cancellationToken);
        await _preflight.RequireStateAsync(cancellationToken);
        return cluster with { NotDiscovered = [.. notes, .. cluster.NotDiscovered] };
    }

    private DrConfiguration ReadConfiguration()
    {
        try
        {
            return DrConfiguration.Read(file, environment.Variable);
        }
        catch (ConfigurationException exception)
        {
            throw exception.WithHint(
                "that file is written from the value `config`: correct the key there, and upgrade the release"
            );
        }
    }

    private DrConfiguration? TryParse(string text)
    {
        try
        {
            return DrConfiguration.Parse(text, file, environment.Variable);
        }
        catch (ConfigurationException)
        {
            // A later release has written it, before a downgrade.
            return null;
        }
    }

    // Without this, one odd answer of the cluster would end the backups of etcd in silence.
    private void RefuseLostEtcd(DrConfiguration? active, DiscoveredCluster cluster)
    {
        var hadKeys =
            active?.Clusters[0].Sources.Any(source => source.KeyRecipients.Count > 0 && source.NodeLogin is not null)
            == true;
        if (hadKeys && cluster.ControlPlanes.Count == 0)
        {
            throw new DrException(
                ErrorCode.Failed,
                "the cluster no longer shows the control planes that Dr backs up",
                $"check the labels of those nodes, and the ConfigMap kube-system/kubeadm-config; if they are gone for good, remove the entry {ConfigurationFile.Name} from the Secret {release.Secret.Name}"
            );
        }
    }

    private async Task RefuseUsedAsync(DrConfiguration configuration, string text, CancellationToken cancellationToken)
    {
        var cluster = configuration.Clusters[0];
        using var points = new ConfiguredPoints(
            configuration with
            {
                Store = configuration.Store.WithoutRetries(),
            },
            cluster,
            environment
        );
        if (
            await points.ListIdsAsync(cancellationToken) is []
            || await points.Catalog.ReadRecentAsync(DateTimeOffset.MaxValue, cancellationToken) is not []
        )
        {
            return;
        }

        await SecretFiles.SetAsync(
            api,
            release.Secret,
            new Dictionary<string, string?> { [Waiting] = text },
            cancellationToken
        );
        throw new DrException(
            ErrorCode.Usage,
            $"{points.Reader.Description} already has points of {cluster.Name}, from another installation",
            $"to continue that protection, run `dr-service init --kit FILE --release {release} --name {cluster.Name}` on your own machine; for another cluster, or if the kit is lost, set another name in the value `config.clusters[0].name`, and upgrade the release"
        );
    }

    // The chart creates this role without rules, so that Helm never owns them.
    private async Task GrantTypesAsync(CancellationToken cancellationToken)
    {
        var plan = await TypePlan.DiscoverAsync(api, cancellationToken);
        var rules = ExportRole.Rules(plan.Types.UnionBy(ClusterStorage.Types, type => type.Name));
        await api.PatchAsync(
            new(s_roles, null, $"{release.Name}-discovered"),
            new { Rules = rules },
            cancellationToken
        );
    }

    /// <returns>What was not stored, one sentence each.</returns>
    private async Task<IEnumerable<string>> StoreProgramsAsync(
        DrConfiguration configuration,
        DiscoveredCluster cluster,
        CancellationToken cancellationToken
    )
    {
        var purpose = $"{cluster.KubernetesVersion} {LocationOf(configuration)}";
        if (cluster.ControlPlanes.Count == 0 || _state.ProgramsFor == purpose)
        {
            return [];
        }

        var findings = await new ToolsFetch(configuration, configuration.Clusters[0], environment).RunAsync(
            progress,
            cancellationToken
        );
        _state = _state with { ProgramsFor = findings.Count == 0 ? purpose : null };
        return findings.Select(finding => $"{finding.Subject}: {finding.Message}; {finding.Hint}.");
    }

    private async Task PublishAsync(string text, CancellationToken cancellationToken)
    {
        var entries = new Dictionary<string, string?> { [ConfigurationFile.Name] = text, [Waiting] = null };
        await SecretFiles.SetAsync(api, release.Secret, entries, cancellationToken);

        var digest = $"{Digest.Of(Encoding.UTF8.GetBytes(text + _folder.EtcdCertificate))}";
        if (_state.StartedWith == digest)
        {
            return;
        }

        await _service.RestartAsync(cancellationToken);

        _state = _state with { StartedWith = digest };
    }

    private Task SetAsync(SecretFiles files, Dictionary<string, string> entries, CancellationToken cancellationToken) =>
        SecretFiles.SetAsync(
            api,
            release.Secret,
            entries
                .Where(entry => files.TextOf(entry.Key) != entry.Value)
                .ToDictionary(entry => entry.Key, string? (entry) => entry.Value),
            cancellationToken
        );

    private Task SaveAsync(SetupState state, CancellationToken cancellationToken) =>
        SecretFiles.SetAsync(
            api,
            release.Secret,
            new Dictionary<string, string?> { [SetupState.Entry] = state.ToText() },
            cancellationToken
        );
}

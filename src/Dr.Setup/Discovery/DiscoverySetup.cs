using Dr.Application.Configuration;
using Dr.Errors;
using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.Files;
using Dr.Infrastructure.KubernetesApi;
using Dr.Modules.Checks;
using Dr.Modules.Topology;
using Dr.Pipelines.Age;
using Dr.Recovery;
using Dr.Runs;
using Dr.Setup.Keys;
using Dr.Sources.Volumes;
using Dr.Stores;

namespace Dr.Setup.Discovery;

/// <summary><c>dr-service init --discover</c>: from a kubeconfig to a dr.yaml with its keys. It overwrites no file.</summary>
/// <param name="file">The dr.yaml to write. Keys go into the folder <c>keys</c> beside it.</param>
public sealed class DiscoverySetup(
    string file,
    ClusterName name,
    StoreChoice store,
    SshAccess ssh,
    ProgramEnvironment environment
)
{
    private static readonly string[] s_files =
    [
        RescueKit.Name,
        ConfigurationText.RecoveryIdentity,
        ConfigurationText.ProverIdentity,
        ConfigurationText.Kubeconfig,
        ConfigurationText.ReaderKubeconfig,
        ConfigurationText.EtcdAuthority,
        ConfigurationText.EtcdCertificate,
        ConfigurationText.EtcdKey,
        $"keys/{NewKeyFiles.SigningKeyName}",
        $"keys/{NewKeyFiles.PublicKeyName}",
    ];

    private readonly SetupFolder _folder = new(file, environment.Clock);

    /// <summary>Whether the user has chosen the name. If not, points under any name may be those of this cluster.</summary>
    public bool IsNamed { get; init; }

    /// <summary>Whether the packaged service is set up too. The recovery identity is then only in the rescue kit.</summary>
    public bool ForService { get; init; }

    private string Kit => _folder.PathOf(RescueKit.Name);

    /// <summary>What is created in the cluster.</summary>
    public IReadOnlyList<string> Changes =>
        ClusterAccounts.ListChanges(withReader: true, ForService && ssh.DaemonSet is null);

    /// <param name="confirm">Called before anything is changed; it throws to stop.</param>
    public async Task<SetupReport> RunAsync(
        string kubeconfig,
        Func<DiscoveredCluster, Task> confirm,
        IProgress<RunEvent> progress,
        CancellationToken cancellationToken
    )
    {
        var service = await CheckAsync(cancellationToken);
        using var api = await ApiClient.ConnectAsync(
            new() { Kubeconfig = kubeconfig },
            environment.Clock,
            cancellationToken
        );
        var cluster = await new ClusterDiscovery(api, ssh, environment.Random).RunAsync(cancellationToken);
        using var recovery = Identity.New(environment.Random);
        using var prover = Identity.New(environment.Random);
        var text =
            $"{new ConfigurationText(name, cluster, ssh, store, $"{recovery.Recipient}", $"{prover.Recipient}")}";

        await confirm(cluster);
        _folder.Create(store.Directory);
        var logins = await new ClusterAccounts(api, withReader: true).CreateAsync(
            _folder.PathOf("keys"),
            cancellationToken
        );
        WriteKeys(cluster, recovery, prover, logins);
        NewFile.Write(file, text);
        var configuration = DrConfiguration.Read(file, environment.Variable);
        var unrecorded = new RescueKitWriter(configuration, environment).Write(Kit, [recovery]);
        var (programs, gaps) = await ProofPrograms.FetchAsync(
            configuration,
            configuration.Clusters[0],
            cluster,
            environment,
            progress,
            cancellationToken
        );
        var refused = await TryEtcdAsync(configuration, cancellationToken);
        gaps.AddRange(new[] { unrecorded, refused }.OfType<string>().Concat(logins.Notes));
        var databases = await ListDatabasesAsync(configuration, gaps, progress, cancellationToken);
        if (service is not null)
        {
            var machines = await PackagedService.ListMachinesAsync(api, cluster, cancellationToken);
            gaps.AddRange(await service.InstallAsync(machines, cancellationToken));
            // A unit that was enabled too early has started as soon as its first keys existed, without the others.
            await service.RestartIfRunningAsync(cancellationToken);
        }

        return new SetupReport(
            file,
            name,
            cluster with
            {
                NotDiscovered = [.. cluster.NotDiscovered, .. gaps],
            },
            Changes,
            _folder.PathOf(ForService ? RescueKit.Name : ConfigurationText.RecoveryIdentity),
            ForService ? [] : [file, _folder.PathOf($"keys/{NewKeyFiles.PublicKeyName}")]
        )
        {
            Kit = Kit,
            Programs = programs,
            Trial = await KitTrial.RunAsync(RescueKit.Read(Kit), configuration, environment, cancellationToken),
            Databases = databases,
            Works = refused is null,
        };
    }

    /// <returns>Null unless the service is to be set up.</returns>
    private async Task<PackagedService?> CheckAsync(CancellationToken cancellationToken)
    {
        var configuration = DrConfiguration.Parse(
            $"clusters: [{{name: {YamlQuoting.Text($"{name}")}}}]\nstore:\n{store.Yaml}",
            file,
            environment.Variable
        );
        var service = ForService ? new PackagedService(configuration, ssh, environment) : null;
        await (service?.CheckAsync(cancellationToken) ?? Task.CompletedTask);
        RefuseExisting();
        await RefuseUsedAsync(configuration.Store, cancellationToken);
        return service;
    }

    private async Task RefuseUsedAsync(StoreOptions options, CancellationToken cancellationToken)
    {
        var reader = ConfiguredStore.OpenReader(options.WithoutRetries(), environment);
        using var connections = reader as IDisposable;
        try
        {
            // The user may have left out the prefix below which the points are.
            var owners = reader
                .ListAsync($"{options.Prefix}/".TrimStart('/'), cancellationToken)
                .Select(entry => StoredClusters.FolderOf(entry.Key))
                .Where(owner => !IsNamed || owner == "" || Path.GetFileName(owner) == $"{name}");
            if (await owners.FirstOrDefaultAsync(owner => owner is not null, cancellationToken) is { } owner)
            {
                throw new DrException(
                    ErrorCode.Usage,
                    $"will not create new keys: {reader.Description} already has points of {Path.GetFileName(owner)}, which they would not open",
                    "to continue that protection, run `dr-service init --kit FILE` with its rescue kit; for another cluster, or if the kit is lost, choose a new --name"
                );
            }
        }
        catch (StoreException)
        {
            // The directory is new, or only the service gets the bucket's credentials. The trial of the kit says what was not read.
        }
    }

    /// <returns>Why the new login does not work; null if it does.</returns>
    private async Task<string?> TryEtcdAsync(DrConfiguration configuration, CancellationToken cancellationToken)
    {
        var cluster = configuration.Clusters[0];
        var quiet = new Progress<RunEvent>();
        var list = new CheckList(quiet);
        foreach (var source in cluster.Sources.Where(source => source.Name == RestoreParts.Etcd))
        {
            await source.CheckAsync(configuration.ContextOf(cluster, [], environment, quiet), list, cancellationToken);
        }

        return list.Report.Items.FirstOrDefault(item => !item.Passed) is { } failed
            ? $"A working login to etcd: {failed.Text}; {failed.Hint}."
            : null;
    }

    private async Task<IReadOnlyList<string>> ListDatabasesAsync(
        DrConfiguration configuration,
        List<string> gaps,
        IProgress<RunEvent> progress,
        CancellationToken cancellationToken
    )
    {
        try
        {
            var context = configuration.ContextOf(configuration.Clusters[0], [], environment, progress);
            var check = await VolumesModule.CheckDatabasesAsync(context, cancellationToken);
            gaps.AddRange(check.Findings.Select(finding => $"{finding.Subject}: {finding.Message}; {finding.Hint}."));
            return [.. check.Items.Select(item => $"{item.Subject}: {item.Text}")];
        }
        catch (DrException exception) when (exception.Code != ErrorCode.Cancelled)
        {
            gaps.Add($"The databases on volumes: {exception.Message}; `dr-service check` lists them.");
            return [];
        }
    }

    private void RefuseExisting()
    {
        var existing = s_files
            .Select(_folder.PathOf)
            .Prepend(file)
            .Where(path => Path.Exists(path) && !(path == file && NewFile.IsBlank(path)))
            .ToList();
        if (existing.Count > 0)
        {
            throw new DrException(
                ErrorCode.Usage,
                $"will not overwrite {string.Join(", ", existing)}",
                "after a rebuild, run `dr-service init --kit FILE`; otherwise name a file in another folder with --to; never delete keys that points were made with"
            );
        }
    }

    private void WriteKeys(DiscoveredCluster cluster, Identity recovery, Identity prover, ClusterLogins logins)
    {
        new NewKeyFiles(_folder.PathOf("keys"), environment.Clock, environment.Random).Write(KeyKinds.Signing);
        if (!ForService)
        {
            _folder.Write(ConfigurationText.RecoveryIdentity, NewKeyFiles.TextOf(recovery, environment.Clock));
        }

        _folder.Write(ConfigurationText.ProverIdentity, NewKeyFiles.TextOf(prover, environment.Clock));
        _folder.WriteLogins(cluster, logins, path => path);
    }
}

using System.Text;
using Dr.Application.Configuration;
using Dr.Application.Tools;
using Dr.Errors;
using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.Files;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.KubernetesApi;
using Dr.LiveCluster.Nodes;
using Dr.Modules.Checks;
using Dr.Modules.Sources;
using Dr.Modules.Topology;
using Dr.Pipelines.Age;
using Dr.Recovery;
using Dr.Runs;
using Dr.Setup.Keys;
using Dr.Setup.Tools;
using Dr.Sources.Volumes;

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
    private const UnixFileMode Private = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    private static readonly string[] s_files =
    [
        RescueKit.Name,
        ConfigurationText.RecoveryIdentity,
        ConfigurationText.ProverIdentity,
        ConfigurationText.Kubeconfig,
        ConfigurationText.EtcdAuthority,
        ConfigurationText.EtcdCertificate,
        ConfigurationText.EtcdKey,
        $"keys/{NewKeyFiles.SigningKeyName}",
        $"keys/{NewKeyFiles.PublicKeyName}",
    ];

    /// <summary>Whether the packaged service is set up too. The recovery identity is then only in the rescue kit.</summary>
    public bool ForService { get; init; }

    /// <summary>What is created in the cluster.</summary>
    public IReadOnlyList<string> Changes =>
        ForService ? [.. ExportAccount.Changes, PackagedService.Change] : ExportAccount.Changes;

    /// <param name="confirm">Called before anything is changed; it throws to stop.</param>
    public async Task<SetupReport> RunAsync(
        string kubeconfig,
        Func<DiscoveredCluster, Task> confirm,
        IProgress<RunEvent> progress,
        CancellationToken cancellationToken
    )
    {
        var service = ForService ? new PackagedService(file, store, ssh, environment) : null;
        await (service?.CheckAsync(cancellationToken) ?? Task.CompletedTask);
        RefuseExisting();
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
        // why now: a wrong store option must be reported before anything is changed
        DrConfiguration.Parse(text, file, environment.Variable);
        await confirm(cluster);
        OnDisk(MakeFolders);
        var account = await ExportAccount.CreateAsync(api, PathOf("keys"), cancellationToken);
        OnDisk(() => WriteKeys(cluster, recovery, prover, account.Kubeconfig));
        NewFile.Write(file, text);
        var configuration = DrConfiguration.Read(file, environment.Variable);
        var unrecorded = new RescueKitWriter(configuration, environment).Write(PathOf(RescueKit.Name), [recovery]);
        var (programs, gaps) = await FetchToolsAsync(configuration, cluster, progress, cancellationToken);
        var refused = await TryEtcdAsync(configuration, cancellationToken);
        gaps.AddRange(new[] { unrecorded, account.Note, refused }.OfType<string>());
        var databases = await ListDatabasesAsync(configuration, gaps, progress, cancellationToken);
        gaps.AddRange(
            service is null
                ? []
                : await service.InstallAsync(
                    name,
                    await ListMachinesAsync(api, cluster, cancellationToken),
                    cancellationToken
                )
        );
        return new SetupReport(
            file,
            name,
            cluster with
            {
                NotDiscovered = [.. cluster.NotDiscovered, .. gaps],
            },
            Changes,
            PathOf(ForService ? RescueKit.Name : ConfigurationText.RecoveryIdentity),
            ForService ? [] : [file, PathOf($"keys/{NewKeyFiles.PublicKeyName}")]
        )
        {
            Kit = PathOf(RescueKit.Name),
            Programs = programs,
            Databases = databases,
            Works = refused is null,
        };
    }

    /// <returns>Why the new login does not work; null if it does.</returns>
    private async Task<string?> TryEtcdAsync(DrConfiguration configuration, CancellationToken cancellationToken)
    {
        var (cluster, quiet) = (configuration.Clusters[0], new Progress<RunEvent>());
        var list = new CheckList(quiet);
        foreach (var source in cluster.Sources.Where(source => source.Name == RestoreParts.Etcd))
        {
            await source.CheckAsync(configuration.ContextOf(cluster, [], environment, quiet), list, cancellationToken);
        }

        return list.Report.Items.FirstOrDefault(item => !item.Passed) is { } failed
            ? $"A working login to etcd: {failed.Text}; {failed.Hint}."
            : null;
    }

    private static async Task<List<IReadOnlyList<string>>> ListMachinesAsync(
        ApiClient api,
        DiscoveredCluster cluster,
        CancellationToken cancellationToken
    ) =>
        [
            .. (await api.ListAsync(ApiTypes.Nodes, ClusterNode.Of, cancellationToken)).Select(node =>
                new[] { node.Address, node.Name }.OfType<string>().ToList()
            ),
            .. cluster.EtcdEndpoints.Where(_ => cluster.HasEtcdLogin).Select(url => new[] { new Uri(url).IdnHost }),
        ];

    private async Task<(IReadOnlyList<RequiredProgram>, List<string> Gaps)> FetchToolsAsync(
        DrConfiguration configuration,
        DiscoveredCluster cluster,
        IProgress<RunEvent> progress,
        CancellationToken cancellationToken
    )
    {
        var gaps = new List<string>();
        try
        {
            var findings =
                cluster.ControlPlanes.Count == 0
                    ? []
                    : await new ToolsFetch(configuration, configuration.Clusters[0], environment).RunAsync(
                        progress,
                        cancellationToken
                    );
            gaps.AddRange(findings.Select(finding => $"{finding.Subject}: {finding.Message}; {finding.Hint}."));
        }
        catch (DrException exception) when (exception.Code != ErrorCode.Cancelled)
        {
            gaps.Add($"The programs for proofs: {exception.Message}; {exception.Hint}.");
        }

        var programs = await new RequiredPrograms(configuration, configuration.Clusters[0], environment).FindAsync(
            cancellationToken
        );
        return (
            programs,
            [
                .. gaps,
                .. programs
                    .Where(program => program.Path is null)
                    .Select(program => $"{program.Name} on this machine, for {program.Purpose}: {program.Hint}."),
            ]
        );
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
            .Select(PathOf)
            .Prepend(file)
            .Where(path => Path.Exists(path) && !(path == file && NewFile.IsBlank(path)))
            .ToList();
        if (existing.Count > 0)
        {
            throw new DrException(
                ErrorCode.Usage,
                $"will not overwrite {string.Join(", ", existing)}",
                "name a file in another folder with --to; never delete keys that points were made with"
            );
        }
    }

    private void MakeFolders()
    {
        Directory.CreateDirectory(Path.GetDirectoryName(file)!);
        Directory.CreateDirectory(PathOf("keys"), Private);
        if (store.Directory is { } points)
        {
            Directory.CreateDirectory(points);
        }
    }

    private void WriteKeys(DiscoveredCluster cluster, Identity recovery, Identity prover, string account)
    {
        new NewKeyFiles(PathOf("keys"), environment.Clock, environment.Random).Write(KeyKinds.Signing);
        if (!ForService)
        {
            WriteSecret(ConfigurationText.RecoveryIdentity, NewKeyFiles.TextOf(recovery, environment.Clock));
        }

        WriteSecret(ConfigurationText.ProverIdentity, NewKeyFiles.TextOf(prover, environment.Clock));
        WriteSecret(ConfigurationText.Kubeconfig, account);
        if (cluster.EtcdCredentials is { } etcd)
        {
            WriteSecret(ConfigurationText.EtcdAuthority, etcd.Authority);
            WriteSecret(ConfigurationText.EtcdCertificate, etcd.Certificate);
            WriteSecret(ConfigurationText.EtcdKey, etcd.Key);
        }
    }

    private void WriteSecret(string path, string text)
    {
        using var stream = LocalFiles.Create(PathOf(path));
        stream.Write(Encoding.UTF8.GetBytes(text));
        stream.Flush(flushToDisk: true);
    }

    private static void OnDisk(Action write)
    {
        try
        {
            write();
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new DrException(
                ErrorCode.Usage,
                $"cannot write the keys or create the store: {exception.Message}",
                "name folders that you may write to, or run this as root",
                exception
            );
        }
    }

    private string PathOf(string relative) => Path.Combine(Path.GetDirectoryName(file)!, relative);
}

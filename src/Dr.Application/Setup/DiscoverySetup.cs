using System.Text;
using Dr.Application.Configuration;
using Dr.Errors;
using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.Files;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.KubernetesApi;
using Dr.Modules.Sandboxes;
using Dr.Pipelines.Age;
using Dr.Recovery;
using Dr.Sources.Volumes.Restic;

namespace Dr.Application.Setup;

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
        ConfigurationText.RecoveryIdentity,
        ConfigurationText.ProverIdentity,
        ConfigurationText.Kubeconfig,
        ConfigurationText.EtcdAuthority,
        ConfigurationText.EtcdCertificate,
        ConfigurationText.EtcdKey,
        $"keys/{NewKeyFiles.SigningKeyName}",
        $"keys/{NewKeyFiles.PublicKeyName}",
    ];

    /// <summary>The objects that are created in the cluster.</summary>
    public static IReadOnlyList<string> Changes => ExportAccount.Changes;

    /// <param name="confirm">Called before anything is changed; it throws to stop.</param>
    public async Task<SetupReport> RunAsync(
        string kubeconfig,
        Func<DiscoveredCluster, Task> confirm,
        CancellationToken cancellationToken
    )
    {
        RefuseExisting();
        using var api = await ApiClient.ConnectAsync(
            new ClusterConnectionOptions { Kubeconfig = kubeconfig },
            environment.Clock,
            cancellationToken
        );
        var cluster = WithLocalGaps(
            await new ClusterDiscovery(api, ssh, environment.Random).RunAsync(cancellationToken)
        );
        using var recovery = Identity.New(environment.Random);
        using var prover = Identity.New(environment.Random);
        var text =
            $"{new ConfigurationText(name, cluster, ssh, store, $"{recovery.Recipient}", $"{prover.Recipient}")}";
        // why now: a wrong store option must be reported before anything is changed
        DrConfiguration.Parse(text, file, environment.Variable);
        await confirm(cluster);
        OnDisk(MakeFolders);
        var account = await ExportAccount.CreateAsync(api, cancellationToken);
        OnDisk(() => WriteKeys(cluster, recovery, prover, account));
        NewFile.Write(file, text);
        return new SetupReport(
            file,
            name,
            cluster,
            Changes,
            PathOf(ConfigurationText.RecoveryIdentity),
            [file, PathOf($"keys/{NewKeyFiles.PublicKeyName}")]
        );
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

    private DiscoveredCluster WithLocalGaps(DiscoveredCluster cluster)
    {
        var (programs, gaps) = (new ServerPrograms(environment.Variable("PATH")), cluster.NotDiscovered.ToList());
        if (cluster.Etcd is not null && programs.Find(null, "etcd") is null)
        {
            gaps.Add(
                "etcd on this machine. Backups work without it, but proofs need it: install etcd and etcdutl here, or set `proof.binaries.etcd`."
            );
        }

        if (programs.Find(null, "restic") is null)
        {
            gaps.Add($"restic on this machine. Volumes are not backed up without it: {VolumeTools.InstallHint}.");
        }

        return cluster with
        {
            NotDiscovered = gaps,
        };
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
        WriteSecret(ConfigurationText.RecoveryIdentity, NewKeyFiles.TextOf(recovery, environment.Clock));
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

/// <summary>The result of <c>init --discover</c>. It holds no secret.</summary>
/// <param name="Created">Objects in the cluster.</param>
/// <param name="MoveToSafe">The identity that must leave this machine.</param>
/// <param name="CopyToSafe">Other files that a restore needs.</param>
public sealed record SetupReport(
    string File,
    ClusterName Cluster,
    DiscoveredCluster Discovered,
    IReadOnlyList<string> Created,
    string MoveToSafe,
    IReadOnlyList<string> CopyToSafe
);

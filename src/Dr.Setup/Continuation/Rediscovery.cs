using Dr.Application.Configuration;
using Dr.Errors;
using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.KubernetesApi;
using Dr.Infrastructure.Yaml;
using Dr.Manifests;
using Dr.Recovery;
using Dr.Setup.Discovery;

namespace Dr.Setup.Continuation;

/// <summary>Called before the cluster is changed, with what is created in it. It throws to stop.</summary>
public delegate Task ConfirmChanges(ClusterName name, DiscoveredCluster cluster, IReadOnlyList<string> changes);

/// <summary>Discovers a cluster that a dr.yaml already has, and renews its accounts, logins and addresses.</summary>
/// <param name="old">What <paramref name="yaml"/> says now.</param>
internal sealed class Rediscovery(
    YamlEditor yaml,
    SetupFolder folder,
    DrConfiguration old,
    ClusterOptions cluster,
    ProgramEnvironment environment
)
{
    /// <summary>Null unless the login has changed.</summary>
    public SshAccess? NewSsh { get; init; }

    public bool ForService { get; init; }

    /// <summary>The cluster may be another one than that of the newest point.</summary>
    public bool MayBeReplaced { get; init; }

    /// <summary>The kubeconfig of the export, if the cluster was not rebuilt since; otherwise null.</summary>
    public string? EarlierLogin { get; init; }

    public SshAccess Ssh =>
        NewSsh
        ?? cluster.Sources.Select(source => source.NodeLogin).FirstOrDefault(login => login is not null)
        ?? new("");

    /// <summary>Writes the logins, and changes the text of dr.yaml, but not its file.</summary>
    /// <param name="newest">The cluster's newest point; null if it has none.</param>
    /// <param name="hint">The next step if the cluster is another one.</param>
    public async Task<Rediscovered> RunAsync(
        string kubeconfig,
        RecoveryPoint? newest,
        string hint,
        ConfirmChanges confirm,
        CancellationToken cancellationToken
    )
    {
        using var api = await ApiClient.ConnectAsync(
            new() { Kubeconfig = kubeconfig },
            environment.Clock,
            cancellationToken
        );
        // Its points would take the place of the real cluster's.
        if (
            !MayBeReplaced
            && (newest?.ClusterUid ?? await FindEarlierUidAsync(cancellationToken)) is { } uid
            && uid != await KubeSystem.ReadUidAsync(api, cancellationToken)
        )
        {
            throw OtherCluster(api, newest is null ? old.File : $"point {newest.Id}", hint);
        }
        var found = await new ClusterDiscovery(api, Ssh, environment.Random).RunAsync(cancellationToken);
        var addresses = new ContinuedAddresses(yaml, folder) { KeepsOwnLogins = EarlierLogin is not null };
        var withReader = addresses.NeedsReader(old, cluster);
        var changes = ClusterAccounts.ListChanges(withReader, ForService && Ssh.DaemonSet is null);
        await confirm(cluster.Name, found, changes);
        folder.Create(null);
        var logins = await new ClusterAccounts(api, withReader) { Earlier = EarlierLogin }.CreateAsync(
            folder.PathOf("keys"),
            cancellationToken
        );
        addresses.SetCluster(old, cluster, found, logins, NewSsh);
        return new(
            found,
            changes,
            await PackagedService.ListMachinesAsync(api, found, cancellationToken),
            logins.Notes
        );
    }

    public static DrException OtherCluster(ApiClient api, string known, string hint) =>
        new(
            ErrorCode.Usage,
            $"{ClusterErrorMap.Name(api.Server)} is not the cluster of {known}, nor was it rebuilt from its etcd",
            $"check --kubeconfig; if this cluster has replaced that one, {hint}"
        );

    private async Task<string?> FindEarlierUidAsync(CancellationToken cancellationToken)
    {
        if (EarlierLogin is null)
        {
            return null;
        }
        try
        {
            using var api = await ApiClient.ConnectAsync(
                new() { Kubeconfig = EarlierLogin },
                environment.Clock,
                cancellationToken
            );
            return await KubeSystem.ReadUidAsync(api, cancellationToken);
        }
        catch (DrException exception) when (exception.Code != ErrorCode.Cancelled)
        {
            // That login is what the user wants to have renewed.
            return null;
        }
    }
}

/// <param name="Machines">For each machine, the addresses to try.</param>
internal sealed record Rediscovered(
    DiscoveredCluster Cluster,
    IReadOnlyList<string> Changes,
    IReadOnlyList<IReadOnlyList<string>> Machines,
    IReadOnlyList<string> Notes
);

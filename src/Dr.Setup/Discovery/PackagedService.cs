using Dr.Application.Configuration;
using Dr.Errors;
using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.FileSystem;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.KubernetesApi;
using Dr.LiveCluster.Nodes;
using Dr.Recovery;

namespace Dr.Setup.Discovery;

/// <summary>Gives the systemd unit of the package what a discovered configuration needs: its secrets, its store and a login on the nodes.</summary>
internal sealed class PackagedService(DrConfiguration configuration, SshAccess ssh, ProgramEnvironment environment)
{
    public const string Change = "the SSH key of the service, in authorized_keys of the login on every node";

    public const string User = "dr";

    private const string DropIn = "/etc/systemd/system/dr-service.service.d/discovered.conf";

    private static readonly string[] s_hidden = ["/home", "/root", "/run/user", "/tmp", "/var/tmp"];

    private readonly LocalHost _host = new("this machine", environment.Clock);
    private readonly string _file = configuration.File;
    private readonly List<StoreOptions> _stores =
    [
        configuration.Store,
        .. configuration.Copies.Select(copy => copy.Store),
    ];

    private IEnumerable<string> Directories =>
        _stores.Select(store => store.Settings).OfType<FileSystemStoreOptions>().Select(store => store.Root);

    public static bool IsSetUpFor(string file) => file == ConfigurationFile.SystemWide && File.Exists(DropIn);

    /// <exception cref="DrException">The service cannot be set up like this (<see cref="ErrorCode.Usage"/>).</exception>
    public async Task CheckAsync(CancellationToken cancellationToken)
    {
        var (why, hint) =
            !Environment.IsPrivilegedProcess ? ("that needs root", "run the command in a root shell (`sudo -i`)")
            : _file != ConfigurationFile.SystemWide ? ($"it reads {ConfigurationFile.SystemWide}", "remove --to")
            : !(
                await _host.RunAsync(
                    HostCommand.Shell($"id {User} && systemctl cat dr-service.service"),
                    cancellationToken
                )
            ).Succeeded
                ? (
                    $"this machine lacks its unit or the user {User}",
                    "install Dr's package first; see docs/guides/install.md"
                )
            : Directories.FirstOrDefault(IsUnusable) is { } points
                ? (
                    $"it cannot use {points}",
                    "choose a directory without spaces, outside home directories and /tmp, such as /mnt/recovery-points"
                )
            : default;
        if (why is not null)
        {
            throw new DrException(ErrorCode.Usage, $"cannot set up the service: {why}", hint);
        }
    }

    public static async Task<List<IReadOnlyList<string>>> ListMachinesAsync(
        ApiClient api,
        DiscoveredCluster cluster,
        CancellationToken cancellationToken
    )
    {
        var nodes = await api.ListAsync(ApiTypes.Nodes, ClusterNode.Of, cancellationToken);
        List<IReadOnlyList<string>> machines =
        [
            .. nodes.Select(node => new[] { node.Address, node.Name }.OfType<string>().ToList()),
        ];
        if (cluster.HasEtcdLogin)
        {
            machines.AddRange(cluster.EtcdEndpoints.Select(url => new[] { new Uri(url).IdnHost }));
        }

        return machines;
    }

    /// <param name="machines">For each machine, the addresses to try.</param>
    /// <returns>What the user still has to do, one sentence each.</returns>
    public async Task<List<string>> InstallAsync(
        IReadOnlyList<IReadOnlyList<string>> machines,
        CancellationToken cancellationToken
    )
    {
        await RunAsync(
            "create the SSH key of the service",
            """(umask 077; mkdir -p "$1"); [ -f "$1/id_ed25519" ] || ssh-keygen -q -t ed25519 -N '' -C dr-service -f "$1/id_ed25519" """,
            [ServiceLogins.Folder],
            cancellationToken
        );
        // The DaemonSet has a key of its own.
        machines = ssh.DaemonSet is null ? machines : [];
        var logins = new ServiceLogins(_host, ssh, environment.Clock);
        var gaps = await logins.SetUpAsync(machines, cancellationToken);
        Directory.CreateDirectory(Path.GetDirectoryName(DropIn)!);
        await File.WriteAllTextAsync(DropIn, Unit(), cancellationToken);
        await RunAsync(
            "give the service its files",
            $$"""
            chmod 755 "${1%/*}" "${2%/*}" && chmod 644 "$2" && chmod 600 "$3"/config* && chown -R {{User}}: "${3%/*}" || exit
            systemctl daemon-reload
            """,
            [_file, DropIn, ServiceLogins.Folder],
            cancellationToken
        );
        await GiveStoresAsync(cancellationToken);
        gaps.AddRange(await logins.TryAsync(gaps.Count == 0 ? machines : [], cancellationToken));
        gaps.AddRange(
            _stores.Exists(store => store.Settings is not FileSystemStoreOptions)
            && !File.Exists("/var/lib/dr/.aws/credentials")
                ?
                [
                    $"The service's access to the bucket. Write it to /var/lib/dr/.aws/credentials, owned by {User}: deploy/s3/README.md.",
                ]
                : []
        );
        return [.. gaps.Distinct()];
    }

    /// <summary>A service that is running gets its new keys only through a restart.</summary>
    public Task StartAsync(CancellationToken cancellationToken) =>
        RunAsync(
            "start dr-service",
            "systemctl enable dr-service && systemctl restart dr-service",
            [],
            cancellationToken
        );

    public Task RestartIfRunningAsync(CancellationToken cancellationToken) =>
        RunAsync("restart dr-service", "systemctl try-restart dr-service", [], cancellationToken);

    private static bool IsUnusable(string directory) =>
        directory.Any(char.IsWhiteSpace)
        || s_hidden.Any(folder => $"{directory}/".StartsWith($"{folder}/", StringComparison.Ordinal));

    private async Task GiveStoresAsync(CancellationToken cancellationToken)
    {
        const string Script = $"""
            cd "$1" || exit 0
            chown {User}: . "./$2" || exit
            shift 2
            for written; do [ ! -e "./$written" ] || chown -R {User}: "./$written" || exit; done
            """;
        foreach (var store in _stores)
        {
            if (store.Settings is FileSystemStoreOptions { Root: var root })
            {
                var prefix = Directory.Exists(Path.Combine(root, store.Prefix)) ? store.Prefix : "";
                var folders = configuration.Clusters.Select(cluster => Path.Combine(store.Prefix, $"{cluster.Name}"));
                await _host.RequireAsync(
                    $"give {root} to the service",
                    HostCommand.Syncing(Script, [root, prefix, "~incoming", .. folders]),
                    cancellationToken
                );
            }
        }
    }

    private string Unit() =>
        string.Join(
            '\n',
            [
                "# Written by `dr-service init --discover --service`.",
                "[Service]",
                "LoadCredential=",
                .. Directory
                    .GetFiles(Path.Combine(Path.GetDirectoryName(_file)!, "keys"))
                    .Order(StringComparer.Ordinal)
                    .Select(path => $"LoadCredential={Path.GetFileName(path)}:{path}"),
                .. Directories.Select(points =>
                    $"ReadWritePaths=-{points.Replace("%", "%%", StringComparison.Ordinal)}"
                ),
                "",
            ]
        );

    private Task<string> RunAsync(
        string attempt,
        string script,
        IReadOnlyList<string> parameters,
        CancellationToken cancellationToken
    ) => _host.RequireAsync(attempt, HostCommand.Shell(script, parameters), cancellationToken);
}

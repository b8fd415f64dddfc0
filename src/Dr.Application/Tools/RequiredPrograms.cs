using System.Text.RegularExpressions;
using Dr.Application.Configuration;
using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.Hosts;
using Dr.Modules.Sandboxes;
using Dr.Modules.Topology;
using Dr.Runs;
using Dr.Sources.MySql;
using Dr.Sources.Volumes;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Restic;

namespace Dr.Application.Tools;

/// <summary>Finds the programs that a cluster's configuration needs on this machine.</summary>
public sealed partial class RequiredPrograms(
    DrConfiguration configuration,
    ClusterOptions cluster,
    ProgramEnvironment environment
)
{
    private const string Fetch = "run `dr-service tools fetch`";

    private readonly ServerPrograms _programs = new(environment.Variable("PATH"));
    private readonly ToolFolder _folder = new(cluster.Proof);

    public static bool EtcdctlRestores(string? etcdVersion) => MinorOf(etcdVersion) < new Version(3, 6);

    /// <summary>What keeps this machine from proving the cluster's points.</summary>
    /// <param name="versions">By source: the version of its server.</param>
    public static IEnumerable<Finding> Evaluate(
        IReadOnlyList<RequiredProgram> programs,
        IReadOnlyDictionary<string, string> versions
    ) =>
        from program in programs
        where program.ProvesPart is not null
        let live = versions.GetValueOrDefault(program.ProvesPart!)
        where program.Path is null || MinorOf(program.Version) is { } own && own < MinorOf(live)
        select program.Path is null
            ? new Finding(
                program.IsRequired ? Severity.Warning : Severity.Notice,
                Codes.Tools.Missing,
                program.Name,
                program.IsRequired
                    ? "is not on this machine, so no point can be proven here"
                    : $"is not on this machine; it is needed for {program.Purpose}",
                program.Hint
            )
            : new Finding(
                Severity.Warning,
                Codes.Tools.Outdated,
                program.Name,
                $"is version {program.Version} here, but the cluster has {live}, so proofs may fail",
                $"{Fetch}, or replace {program.Path}"
            );

    public async Task<IReadOnlyList<RequiredProgram>> FindAsync(CancellationToken cancellationToken)
    {
        var (found, fetched) = (new List<RequiredProgram>(), _folder.Read()?.Programs ?? []);
        var (hasEtcd, hasObjects) = (Has(RestoreParts.Etcd), Has(RestoreParts.Objects));
        if (hasEtcd || hasObjects)
        {
            var etcd = await OfClusterAsync(Tool.Etcd, RestoreParts.Etcd, "proofs", isRequired: true);
            found.Add(etcd);
            if (hasEtcd)
            {
                var restorer = await OfClusterAsync(Tool.Etcdutl, RestoreParts.Etcd, "proofs", isRequired: true);
                var older = await OfClusterAsync(Tool.Etcdctl, RestoreParts.Etcd, "proofs", isRequired: true);
                found.Add(
                    restorer.Path is null && older.Path is not null && EtcdctlRestores(etcd.Version) ? older
                    : etcd.Origin is null ? restorer
                    : restorer with
                    {
                        Hint =
                            $"the cluster's image has none, and a rebuild needs it too: put etcdutl {etcd.Version} from etcd's release on the PATH, then {Fetch}",
                    }
                );
            }
        }

        if (hasObjects)
        {
            found.Add(
                await OfClusterAsync(
                    Tool.ApiServer,
                    RestoreParts.Objects,
                    "proofs of objects, and `restore` of Secrets or at a moment",
                    isRequired: !hasEtcd
                )
            );
        }

        return [.. found, .. Others()];

        async Task<RequiredProgram> OfClusterAsync(string name, string part, string purpose, bool isRequired)
        {
            var path = _programs.Find(cluster.Proof.FolderOf(Tool.FolderOf(name)!), name);
            var tool = fetched.FirstOrDefault(tool => _folder.PathOf(tool) == path);
            return new RequiredProgram(name, purpose, path, $"{Fetch}, or install the cluster's version on the PATH")
            {
                Version =
                    tool is not null ? tool.Version
                    : name is Tool.Etcd or Tool.ApiServer ? await AskVersionAsync(path, cancellationToken)
                    : null,
                Origin = tool?.Origin,
                Sha256 = tool?.Sha256,
                ProvesPart = cluster.Proof.ExcludedParts.Contains(hasEtcd ? part : RestoreParts.Objects) ? null : part,
                IsRequired = isRequired,
            };
        }
    }

    /// <summary>The servers that check the databases on the volumes of the newest point. <c>check</c> asks the cluster instead.</summary>
    /// <exception cref="DrException">The store or the trusted keys cannot be read.</exception>
    public async Task<IReadOnlyList<RequiredProgram>> FindDatabaseServersAsync(CancellationToken cancellationToken)
    {
        if (!Has(VolumesFacts.Source))
        {
            return [];
        }

        using var points = new ConfiguredPoints(configuration, cluster, environment);
        var newest = (await points.ListAsync(cancellationToken)).Points.FirstOrDefault(entry =>
            entry.Point.Sources.Contains(VolumesFacts.Source)
        );
        var context = configuration.ContextOf(cluster, [], environment, new Progress<RunEvent>());
        return
        [
            .. (
                newest is null
                    ? []
                    : await VolumesModule.FindServersAsync(newest.Point.Manifest, context, cancellationToken)
            ).Select(server => new RequiredProgram(server.Name, server.Purpose, server.Path, server.Hint)
            {
                IsRequired = false,
            }),
        ];
    }

    private static Version? MinorOf(string? version) =>
        Version.TryParse(Minor().Match(version ?? "").Value, out var parsed) ? parsed : null;

    [GeneratedRegex(@"[0-9]+\.[0-9]+")]
    private static partial Regex Minor();

    [GeneratedRegex(@"[0-9]+\.[0-9]+\.[0-9]+")]
    private static partial Regex Full();

    private bool Has(string source) => cluster.Sources.Any(configured => configured.Name == source);

    private IEnumerable<RequiredProgram> Others()
    {
        if (Has(RestoreParts.MySql))
        {
            var (server, hint) = MySqlModule.FindServer(cluster.Proof, _programs);
            yield return new("mariadbd or mysqld", "proofs", server, hint)
            {
                ProvesPart = cluster.Proof.ExcludedParts.Contains(RestoreParts.MySql) ? null : RestoreParts.MySql,
            };
        }

        if (Has(RestoreParts.MySql) && cluster.Continuous is not null)
        {
            var context = configuration.ContextOf(cluster, [], environment, new Progress<RunEvent>());
            yield return new(
                "mariadb-binlog or mysqlbinlog",
                "continuous protection",
                MySqlModule.FindLogReader(context),
                "install the client package of the server's flavour, such as mariadb-client"
            );
        }

        if (Has(VolumesFacts.Source))
        {
            yield return new(
                "restic",
                "volumes",
                (VolumeTools.Standard with { Path = environment.Variable("PATH") }).Program,
                VolumeTools.InstallHint
            );
        }

        if (
            Has(VolumesFacts.Source)
            || cluster.Sources.Any(source => source.NodeLogin is not null || source.HostLogins.Any())
        )
        {
            yield return new("ssh", "keys and volumes", _programs.Find(null, "ssh"), "install openssh-client");
        }
    }

    private async Task<string?> AskVersionAsync(string? path, CancellationToken cancellationToken)
    {
        try
        {
            return
                path is not null
                && Full()
                    .Match(
                        (
                            await new LocalHost("this machine", environment.Clock).RunAsync(
                                new HostCommand([path, "--version"]),
                                cancellationToken
                            )
                        ).Output
                    )
                    is { Success: true } match
                ? match.Value
                : null;
        }
        catch (HostException)
        {
            // The proof reports why it does not start.
            return null;
        }
    }
}

/// <param name="Path">Null if it was not found.</param>
/// <param name="Hint">Where to get it.</param>
public sealed record RequiredProgram(string Name, string Purpose, string? Path, string Hint)
{
    public string? Version { get; init; }

    /// <summary>The machine that it was fetched from; null if it is installed here.</summary>
    public string? Origin { get; init; }

    /// <summary>As recorded when it was fetched.</summary>
    public string? Sha256 { get; init; }

    /// <summary>False if points are proven without it.</summary>
    public bool IsRequired { get; init; } = true;

    /// <summary>The part whose proof runs it; null if none does.</summary>
    internal string? ProvesPart { get; init; }
}

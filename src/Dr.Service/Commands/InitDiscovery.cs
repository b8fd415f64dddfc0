using System.CommandLine;
using Dr.Application.Configuration;
using Dr.Errors;
using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.Wording;
using Dr.Setup.Discovery;
using Spectre.Console;

namespace Dr.Service.Commands;

/// <summary>The options and the output of <c>init --discover</c>.</summary>
internal sealed class InitDiscovery
{
    private readonly Option<bool> _discover = new("--discover")
    {
        Description = "read a running cluster, generate the keys, and write a complete dr.yaml",
    };
    private readonly Option<string> _kubeconfig = Text(
        "--kubeconfig",
        "FILE",
        "a cluster administrator's kubeconfig; default: $KUBECONFIG or ~/.kube/config"
    );
    private readonly Option<string> _name = Text(
        "--name",
        "NAME",
        "the name of the cluster in Dr; default: production"
    );
    private readonly Option<string> _directory = Text("--store-directory", "DIR", "store the points in this directory");
    private readonly Option<string> _s3 = Text(
        "--store-s3",
        "URL",
        "store the points in this bucket: s3://BUCKET/PREFIX"
    );
    private readonly Option<string> _endpoint = Text("--store-endpoint", "URL", "the S3 server, unless it is Amazon's");
    private readonly Option<bool> _service = new("--service")
    {
        Description =
            $"also set up the packaged service: {ConfigurationFile.SystemWide}, its secrets, its store and its SSH key",
    };
    private readonly SshOptions _ssh = new();
    private readonly Option<bool> _yes = new("--yes") { Description = "do not ask before the cluster is changed" };

    public IReadOnlyList<Option> Options =>
        [_discover, _service, _kubeconfig, _name, _directory, _s3, _endpoint, .. _ssh.All, _yes];

    /// <exception cref="DrException">One of the options is given without <c>--discover</c> (<see cref="ErrorCode.Usage"/>).</exception>
    public bool IsWanted(Invocation invocation) =>
        invocation.Value(_discover)
        || (
            Options.FirstOrDefault(invocation.IsGiven) is { } stray
                ? throw new DrException(
                    ErrorCode.Usage,
                    $"{stray.Name} has no effect without --discover",
                    "add --discover"
                )
                : false
        );

    public bool IsForService(Invocation invocation) => invocation.Value(_service);

    /// <returns>Null for exit code 0.</returns>
    public async Task<ErrorCode?> RunAsync(Invocation invocation, string file, CancellationToken cancellationToken)
    {
        var name = ClusterName.Parse(invocation.Value(_name) ?? "production");
        var store = StoreChoice.Of(invocation.PathOf(_directory), invocation.Value(_s3), invocation.Value(_endpoint));
        var isConfirmed = invocation.Value(_yes);
        if (!isConfirmed)
        {
            invocation.EnsureCanConfirm();
        }

        var setup = new DiscoverySetup(file, name, store, _ssh.Read(invocation), invocation.ProgramEnvironment)
        {
            ForService = IsForService(invocation),
        };
        var report = await setup.RunAsync(
            invocation.PathOf(_kubeconfig) ?? DefaultKubeconfig(invocation.ProgramEnvironment),
            cluster =>
                isConfirmed
                    ? Task.CompletedTask
                    : invocation.ConfirmAsync(
                        console => Describe(console, cluster, "Will be created in the cluster", setup.Changes),
                        $"{name}",
                        cancellationToken
                    ),
            invocation.LineProgress,
            cancellationToken
        );
        invocation.Write(report, console => Show(console, report, setup.ForService));
        return report.Works ? null : ErrorCode.Degraded;
    }

    private static string DefaultKubeconfig(ProgramEnvironment environment) =>
        environment.PathOf(
            environment.Variable("KUBECONFIG")?.Split(':')[0]
                ?? Path.Combine(environment.Variable("HOME") ?? "", ".kube/config")
        );

    private static void Show(IAnsiConsole console, SetupReport report, bool isService)
    {
        Describe(console, report.Discovered, "Created in the cluster", report.Created);
        List(console, "Databases on volumes", report.Databases);
        List(
            console,
            "Copied from the cluster, for proofs",
            [
                .. report
                    .Programs.Where(program => program.Origin is not null)
                    .Select(program => $"{program.Name} {program.Version}, sha256 {program.Sha256}"),
            ]
        );
        List(
            console,
            "Put into the safe now",
            [
                $"{report.Kit}. {KitCommand.Advice}",
                .. isService ? [] : new[] { $"Then delete {report.MoveToSafe}, which the kit includes." },
            ]
        );
        List(
            console,
            $"Wrote {report.File}. Next",
            isService
                ? ["systemctl enable --now dr-service    # takes the first backup, and proves it", "dr-restore status"]
                :
                [
                    .. ((string[])["check", "backup", "prove"]).Select(command =>
                        $"dr-service {command} --config {report.File}"
                    ),
                ]
        );
    }

    private static void Describe(
        IAnsiConsole console,
        DiscoveredCluster cluster,
        string heading,
        IReadOnlyList<string> changes
    )
    {
        console.Facts(
            (
                "distribution",
                $"{cluster.Distribution}, Kubernetes {cluster.KubernetesVersion}{(cluster.IsProvisionedByRancher ? ", provisioned by Rancher" : "")}"
            ),
            ("control planes", string.Join(", ", cluster.ControlPlanes.DefaultIfEmpty("none found"))),
            (
                "etcd",
                cluster.Sqlite is { } sqlite ? $"in SQLite: {sqlite.Path} on {sqlite.Server}"
                : cluster.Etcd is null ? "not found"
                : $"{cluster.Etcd}: {string.Join(", ", cluster.EtcdEndpoints)}"
            ),
            ("key material", HumanText.Count(cluster.KeyMaterial.Count, "file")),
            (
                "encryption at rest",
                cluster.EncryptionConfiguration ?? (cluster.ControlPlanes.Count > 0 ? "off" : "not checked")
            )
        );
        List(console, "Not discovered", cluster.NotDiscovered);
        List(console, heading, changes);
    }

    private static void List(IAnsiConsole console, string heading, IReadOnlyList<string> lines)
    {
        if (lines.Count > 0)
        {
            console.Heading(heading);
            foreach (var line in lines)
            {
                console.WriteLine($"  {TerminalText.Escape(line)}");
            }
        }
    }

    private static Option<string> Text(string name, string value, string description) =>
        new(name) { Description = description, HelpName = value };
}

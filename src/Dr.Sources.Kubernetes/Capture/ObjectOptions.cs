using Dr.Capture;
using Dr.Catalogs;
using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.Files;
using Dr.Infrastructure.KubernetesApi;
using Dr.Infrastructure.Wording;
using Dr.Infrastructure.Yaml;
using Dr.Modules.Checks;
using Dr.Modules.Sources;
using Dr.Modules.Topology;
using Dr.Sources.Kubernetes.Git;
using Dr.Sources.Kubernetes.Leaks;

namespace Dr.Sources.Kubernetes.Capture;

/// <summary>Connection and capture options for a cluster's objects.</summary>
public sealed record ObjectOptions(ClusterConnectionOptions Connection, ObjectCaptureOptions Capture)
    : IConfiguredSource
{
    private static readonly ObjectCaptureOptions s_capture = new();

    /// <summary>Checks the local files, so that errors in them are reported before the capture starts.</summary>
    /// <exception cref="ConfigurationException">The rules are invalid.</exception>
    /// <exception cref="DrException">The kubeconfig or the rules are not there (<see cref="ErrorCode.Usage"/>).</exception>
    public ExportRules ReadRules()
    {
        if (Connection.Kubeconfig is { } file && !File.Exists(file))
        {
            throw new DrException(
                ErrorCode.Usage,
                $"cannot read the kubeconfig {file}: there is no such file",
                KeyFile.HintForMissing(
                    file,
                    "first set objects.kubeconfig to your own kubeconfig and run `dr-service rbac` to print the account that an export needs; then switch to that account's kubeconfig"
                )
            );
        }

        return ExportRules.Read(Capture.RulesFile);
    }

    internal static SourceIdentity Identity { get; } =
        new(RestoreParts.Objects, "clusterUid", "Kubernetes cluster", Codes.Objects.OtherCluster);

    public string Name => RestoreParts.Objects;

    ClusterConnectionOptions IConfiguredSource.Api => Connection;

    public string? LoginFile => Connection.Kubeconfig;

    public ISource CreateSource(SourceContext context) =>
        Identity.Watch(
            new ObjectSource(
                Connection,
                Capture with
                {
                    HasEtcd = HasEtcd(context),
                },
                ReadRules(),
                context.Cluster,
                Path.Combine(context.State, Name),
                context.Progress,
                context.Clock
            ),
            context.Cluster,
            context.Recent
        );

    /// <summary>Checks that the account may list everything that would be exported, and no Secret.</summary>
    public Task CheckAsync(SourceContext context, CheckList list, CancellationToken cancellationToken) =>
        list.CheckAsync(
            Name,
            Connection.Kubeconfig ?? "in-cluster",
            () => InspectAsync(context, list, cancellationToken)
        );

    private static bool HasEtcd(SourceContext context) =>
        context.Configured.Any(source => source.Name == RestoreParts.Etcd);

    private async Task<string> InspectAsync(SourceContext context, CheckList list, CancellationToken cancellationToken)
    {
        var rules = ReadRules();
        var inspection = await ListPermissions.RunAsync(Connection, HasEtcd(context), context.Clock, cancellationToken);
        list.Find(inspection.Findings);
        list.Versions[Name] = inspection.Version;
        if (Capture.Leaks == LeakPolicy.Block)
        {
            using var client = await ApiClient.ConnectAsync(Connection, context.Clock, cancellationToken);
            list.Find(
                await BlockingLeaks.FindAsync(
                    client,
                    rules,
                    context.Cluster,
                    Path.Combine(context.State, Name),
                    cancellationToken
                )
            );
        }

        list.Find(Identity.Compare(context.Cluster, inspection.ClusterUid, context.Newest));
        return $"Kubernetes {inspection.Version}, {HumanText.Count(inspection.Types, "type")} to export";
    }

    public static ObjectOptions Bind(YamlSection section)
    {
        var kubeconfig = section.OptionalPath("kubeconfig");
        var context = section.OptionalText("context");
        var inCluster = section.Optional("inCluster", YamlValues.Boolean, false);
        if (kubeconfig is null == !inCluster)
        {
            section.Problem($"'{section.Name}' must hold exactly one of 'kubeconfig' and 'inCluster: true'");
        }

        if (context is not null && inCluster)
        {
            section.Problem("context", "applies only to a kubeconfig, not to 'inCluster: true'");
        }

        return new ObjectOptions(
            new ClusterConnectionOptions { Kubeconfig = kubeconfig, Context = context },
            new ObjectCaptureOptions
            {
                Leaks = section.Optional("leaks", YamlValues.Word<LeakPolicy>, s_capture.Leaks),
                RulesFile = section.OptionalPath("rules"),
                Git = section.Section("git", BindGit),
            }
        );
    }

    private static GitFolders BindGit(YamlSection section)
    {
        var folders = new GitFolders(section.OptionalPath("generic"), section.OptionalPath("deployment"));
        if (folders is { Generic: null, Deployment: null })
        {
            section.Problem($"'{section.Name}' must hold 'generic', 'deployment' or both");
        }

        return folders;
    }
}

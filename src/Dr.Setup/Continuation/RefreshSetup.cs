using Dr.Application.Checks;
using Dr.Application.Configuration;
using Dr.Errors;
using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.Yaml;
using Dr.Manifests;
using Dr.Runs;
using Dr.Setup.Discovery;

namespace Dr.Setup.Continuation;

/// <summary>
/// <c>dr-service init --discover</c> for a dr.yaml that it has written. It renews what belongs to the cluster, and keeps the keys and
/// the user's settings.
/// </summary>
public sealed class RefreshSetup(KitRequest request, ProgramEnvironment environment, IProgress<RunEvent> progress)
{
    private readonly SetupFolder _folder = new(request.File, environment.Clock);

    /// <summary>Whether discovery has written the logins in this dr.yaml, so that it may replace them.</summary>
    public static bool WasDiscovered(string configuration) =>
        configuration.Contains("kubeconfig: keys/", StringComparison.Ordinal)
        && configuration.Contains(Path.GetFileName(ConfigurationText.Kubeconfig), StringComparison.Ordinal);

    public async Task<RefreshReport> RunAsync(ConfirmChanges confirm, CancellationToken cancellationToken)
    {
        var old = DrConfiguration.Read(request.File, environment.Variable);
        var yaml = new YamlEditor(await File.ReadAllTextAsync(request.File, cancellationToken));
        RefuseNewName(old);
        var cluster = old.Cluster(request.Cluster, "--name NAME");
        RefuseOtherStore(old);
        RefuseOwnCluster(yaml, old, cluster);
        var rediscovery = new Rediscovery(yaml, _folder, old, cluster, environment)
        {
            NewSsh = request.Ssh,
            ForService = request.ForService || PackagedService.IsSetUpFor(request.File),
            EarlierLogin = cluster
                .Sources.Select(source => source.Api?.Kubeconfig)
                .FirstOrDefault(file => file is not null),
        };
        var service = rediscovery.ForService ? new PackagedService(old, rediscovery.Ssh, environment) : null;
        await (service?.CheckAsync(cancellationToken) ?? Task.CompletedTask);
        var found = await rediscovery.RunAsync(
            request.Kubeconfig!,
            await FindNewestAsync(old, cluster, cancellationToken),
            $"run `dr-service init --kit FILE --name {cluster.Name}` with its rescue kit",
            confirm,
            cancellationToken
        );
        var configuration = DrConfiguration.Parse(
            yaml.Text,
            request.File,
            environment.Variable,
            SourceModules.Of(environment)
        );
        _folder.Write(Path.GetFileName(request.File), yaml.Text, isPublic: true);

        cluster = configuration.Cluster($"{cluster.Name}");
        var (_, gaps) = await ProofPrograms.FetchAsync(
            configuration,
            cluster,
            found.Cluster,
            environment,
            progress,
            cancellationToken
        );
        var check = await new InstallationCheck(configuration, environment, progress).RunAsync(
            [cluster],
            cancellationToken
        );
        List<string> problems =
        [
            .. SetupCheck.ProblemsOf(check),
            .. await RenewServiceAsync(service, found, cancellationToken),
        ];
        List<string> notes = [.. found.Notes, .. gaps, .. SetupCheck.NotesOf(check), .. NoteOfReplacedFiles()];
        return new(request.File, cluster.Name, found.Cluster, found.Changes, problems, notes)
        {
            HasService = service is not null,
        };
    }

    private List<string> NoteOfReplacedFiles() =>
        _folder.Replaced is null
            ? []
            : [$"The files that were replaced are in {_folder.Replaced}. Delete them when a backup has succeeded."];

    private static async Task<List<string>> RenewServiceAsync(
        PackagedService? service,
        Rediscovered found,
        CancellationToken cancellationToken
    )
    {
        if (service is null)
        {
            return [];
        }
        try
        {
            var problems = await service.InstallAsync(found.Machines, cancellationToken);
            // Also with a node that does not answer: the others need the new logins.
            await service.RestartIfRunningAsync(cancellationToken);
            return problems;
        }
        catch (HostException exception)
        {
            return [SetupCheck.OfService(exception)];
        }
    }

    private void RefuseOwnCluster(YamlEditor yaml, DrConfiguration old, ClusterOptions cluster)
    {
        if (!new ContinuedAddresses(yaml, _folder).IsDiscovered(old, cluster))
        {
            throw new DrException(
                ErrorCode.Usage,
                $"will not change the cluster {cluster.Name} in {request.File}: discovery has not written its logins",
                "change them by hand, and apply what `dr-service rbac` prints"
            );
        }
    }

    private void RefuseNewName(DrConfiguration old)
    {
        if (request.Cluster is { } name && old.Clusters.All(cluster => $"{cluster.Name}" != name))
        {
            throw new DrException(
                ErrorCode.Usage,
                $"cannot add the cluster '{name}' to {request.File}, which protects {string.Join(", ", old.Clusters.Select(cluster => cluster.Name))}",
                "a second cluster needs its own dr.yaml: run this on another machine, or without --service and with --to FILE in another folder"
            );
        }
    }

    // The user may repeat the first command, with its store.
    private void RefuseOtherStore(DrConfiguration old)
    {
        var named = request.Store is null
            ? old.Store
            : RescueOptions.WithMovedStore(old, request.Store, environment).Store;
        if (named.Settings.Locate(named.Prefix) != old.Store.Settings.Locate(old.Store.Prefix))
        {
            throw new DrException(
                ErrorCode.Usage,
                $"will not change the store: {request.File} has {old.Store.Settings.Describe(old.Store.Prefix)}",
                "leave out the store to refresh that file, or name a file in another folder with --to"
            );
        }
    }

    private async Task<RecoveryPoint?> FindNewestAsync(
        DrConfiguration old,
        ClusterOptions cluster,
        CancellationToken cancellationToken
    )
    {
        var (recent, _) = await CopyQuery.AskAsync<IReadOnlyList<RecoveryPoint>>(
            old,
            cluster,
            environment,
            async (points, stop) => await points.Catalog.ReadRecentAsync(DateTimeOffset.MaxValue, stop),
            cancellationToken
        );
        return recent is [var newest, ..] ? newest : null;
    }
}

/// <summary>The result of a repeated <c>init --discover</c>. It holds no secret.</summary>
/// <param name="Created">Objects in the cluster that were created or updated.</param>
/// <param name="Problems">What keeps a backup from working, one sentence each.</param>
/// <param name="Notes">What else the user should know.</param>
public sealed record RefreshReport(
    string File,
    ClusterName Cluster,
    DiscoveredCluster Discovered,
    IReadOnlyList<string> Created,
    IReadOnlyList<string> Problems,
    IReadOnlyList<string> Notes
)
{
    /// <summary>The packaged service has got the new logins.</summary>
    public bool HasService { get; init; }
}

using Dr.Application.Checks;
using Dr.Application.Configuration;
using Dr.Errors;
using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.Files;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.Yaml;
using Dr.Manifests;
using Dr.Pipelines.Age;
using Dr.Runs;
using Dr.Setup.Discovery;
using Dr.Setup.Keys;

namespace Dr.Setup.Continuation;

/// <summary><c>dr-service init --kit</c>: continues a protection on a new machine, or for a rebuilt cluster. It can be repeated.</summary>
public sealed class KitSetup(
    RescueKit kit,
    KitRequest request,
    ProgramEnvironment environment,
    IProgress<RunEvent> progress
)
{
    private readonly SetupFolder _folder = new(request.File, environment.Clock);
    private readonly bool _isHere = File.Exists(request.File) && !NewFile.IsBlank(request.File);
    private readonly List<string> _problems = [];
    private readonly List<string> _notes = [];

    private string NewKit => _folder.PathOf(RescueKit.Name);

    public async Task<KitReport> RunAsync(ConfirmChanges confirm, CancellationToken cancellationToken)
    {
        var yaml = new YamlEditor(
            _isHere ? await File.ReadAllTextAsync(request.File, cancellationToken) : kit.ConfigurationText
        );
        var old = Parse(yaml);
        var found = WithStores(old);
        var newest = await ReadNewestAsync(found, cancellationToken);
        var replaced = File.Exists(NewKit) ? RescueKit.Read(NewKit) : kit;
        var cluster = request.Kubeconfig is null ? old.Clusters[0] : old.Cluster(request.Cluster, "--name NAME");
        var rediscovery = new Rediscovery(yaml, _folder, old, cluster, environment)
        {
            NewSsh = request.Ssh,
            ForService = request.ForService,
            MayBeReplaced = request.Cluster is not null,
        };
        var service = request.ForService
            ? new PackagedService(found with { File = request.File }, rediscovery.Ssh, environment)
            : null;
        await (service?.CheckAsync(cancellationToken) ?? Task.CompletedTask);

        var discovered = request.Kubeconfig is null
            ? null
            : await rediscovery.RunAsync(
                request.Kubeconfig,
                newest.GetValueOrDefault(cluster.Name),
                $"add `--name {cluster.Name}`",
                confirm,
                cancellationToken
            );
        _notes.AddRange(discovered?.Notes ?? []);

        var configuration = Write(yaml, old, found, newest, replaced);
        if (discovered is not null)
        {
            var (_, gaps) = await ProofPrograms.FetchAsync(
                configuration,
                configuration.Cluster($"{cluster.Name}"),
                discovered.Cluster,
                environment,
                progress,
                cancellationToken
            );
            _notes.AddRange(gaps);
        }
        var report = await FinishAsync(configuration, service, discovered?.Machines ?? [], cancellationToken);
        return report with
        {
            Discovered = discovered?.Cluster,
            NotRestored = await ListNotRestoredAsync(found, cluster.Name, cancellationToken),
        };
    }

    private async Task<List<DataToRestore>> ListNotRestoredAsync(
        DrConfiguration found,
        ClusterName name,
        CancellationToken cancellationToken
    )
    {
        if (request.Kubeconfig is null)
        {
            return [];
        }

        string[] options =
        [
            $"--kit {SshCommandLine.QuoteIfNeeded(NewKit)}",
            $"--kubeconfig {SshCommandLine.QuoteIfNeeded(request.Kubeconfig)}",
            .. found.Clusters.Count > 1 ? [$"--cluster {name}"] : Array.Empty<string>(),
        ];
        try
        {
            using var points = new ConfiguredPoints(found, found.Cluster($"{name}"), environment);
            return await DataToRestore.ListAsync(
                points,
                request.Kubeconfig,
                options,
                environment.Clock,
                cancellationToken
            );
        }
        catch (DrException exception) when (!cancellationToken.IsCancellationRequested)
        {
            _notes.Add(
                $"Dr cannot say which applications lack their data: {exception.Message}. `dr-restore status` lists them after the first backup."
            );
            return [];
        }
    }

    private DrConfiguration Parse(YamlEditor yaml) =>
        DrConfiguration.Parse(yaml.Text, request.File, environment.Variable, SourceModules.Of(environment));

    /// <summary>With the keys of the kit, and the stores where they are now.</summary>
    private DrConfiguration WithStores(DrConfiguration old)
    {
        var found = _isHere ? old with { Kit = kit } : kit.ToConfiguration(environment.Variable);
        return request.Store is null ? found : RescueOptions.WithMovedStore(found, request.Store, environment);
    }

    /// <returns>By cluster: its newest point in the primary store that the kit trusts.</returns>
    /// <exception cref="DrException">The kit opens no point in any store.</exception>
    private async Task<Dictionary<ClusterName, RecoveryPoint>> ReadNewestAsync(
        DrConfiguration found,
        CancellationToken cancellationToken
    )
    {
        await ContinuedStore.RequirePointsAsync(kit, found, environment, cancellationToken);
        var newest = new Dictionary<ClusterName, RecoveryPoint>();
        foreach (var cluster in found.Clusters)
        {
            var (recent, _) = await CopyQuery.AskAsync<IReadOnlyList<RecoveryPoint>>(
                found,
                cluster,
                environment,
                async (points, stop) => await points.Catalog.ReadRecentAsync(DateTimeOffset.MaxValue, stop),
                cancellationToken
            );
            if (recent is [var point, ..])
            {
                newest[cluster.Name] = point;
            }
            else if (found.Copies is [var copy, ..])
            {
                _problems.Add(
                    $"The primary store has no point of {cluster.Name}. Refill it with `dr-service copy {cluster.Name} --from {copy.Name}`, then run this command again."
                );
            }
        }

        return newest;
    }

    private DrConfiguration Write(
        YamlEditor yaml,
        DrConfiguration old,
        DrConfiguration found,
        Dictionary<ClusterName, RecoveryPoint> newest,
        RescueKit replaced
    )
    {
        _folder.Create(null);
        new ContinuedAddresses(yaml, _folder).SetStores(old, found);
        var keys = new ContinuedKeys(_folder, kit, old, _isHere, environment);
        List<Identity> identities = [.. keys.Identities, .. replaced.ReadIdentities()];
        keys.WriteSigning(yaml);
        using var prover = keys.WriteProver(
            yaml,
            newest.ToDictionary(pair => pair.Key, pair => pair.Value.Manifest.Contents.Recipients)
        );
        if (prover is not null && !request.ForService)
        {
            _folder.Write(
                ConfigurationText.RecoveryIdentity,
                string.Concat(kit.ReadIdentities().Select(identity => NewKeyFiles.TextOf(identity, environment.Clock)))
            );
        }

        if (_folder.PathOf(ConfigurationText.RecoveryIdentity) is var recovery && File.Exists(recovery))
        {
            _notes.Add($"When the kit is in the safe, delete {recovery}, which it includes.");
        }

        var configuration = Parse(yaml);
        _folder.Write(Path.GetFileName(request.File), yaml.Text, isPublic: true);
        var unrecorded = new RescueKitWriter(configuration, environment)
        {
            ContinuedAt = environment.Clock.GetUtcNow(),
        }.Write(NewKit, identities);
        _notes.AddRange(unrecorded is null ? [] : [unrecorded]);
        _notes.AddRange(_folder.Replaced is null ? [] : [$"The files that were replaced are in {_folder.Replaced}."]);
        return configuration;
    }

    private async Task<KitReport> FinishAsync(
        DrConfiguration configuration,
        PackagedService? service,
        IReadOnlyList<IReadOnlyList<string>> machines,
        CancellationToken cancellationToken
    )
    {
        var written = RescueKit.Read(NewKit);
        var (problems, notes) = await ContinuedStore.OpenSharedDataAsync(
            configuration with
            {
                Kit = written,
            },
            environment,
            cancellationToken
        );
        _problems.AddRange(problems);
        _notes.AddRange(notes);
        var check = await new InstallationCheck(configuration, environment, progress).RunAsync(
            configuration.Clusters,
            cancellationToken
        );
        _problems.AddRange(SetupCheck.ProblemsOf(check));
        _notes.AddRange(SetupCheck.NotesOf(check));
        var trial = await KitTrial.RunAsync(written, configuration, environment, cancellationToken);
        try
        {
            _problems.AddRange(service is null ? [] : await service.InstallAsync(machines, cancellationToken));
            await (
                _problems.Count == 0 && service is not null ? service.StartAsync(cancellationToken) : Task.CompletedTask
            );
        }
        catch (HostException exception)
        {
            _problems.Add(SetupCheck.OfService(exception));
        }

        return new(request.File, NewKit, trial, _problems, _notes)
        {
            IsServiceStarted = service is not null && _problems.Count == 0,
        };
    }
}

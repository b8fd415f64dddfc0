using Dr.Application.Configuration;
using Dr.Application.Continuous;
using Dr.Application.Proving;
using Dr.Capture;
using Dr.Catalogs;
using Dr.Errors;
using Dr.EtcdObjects.Sandboxes;
using Dr.Findings;
using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.FileSystem;
using Dr.Infrastructure.Hosts;
using Dr.Leases;
using Dr.Modules.Restores;
using Dr.Modules.Sandboxes;
using Dr.Modules.Sources;
using Dr.Modules.Topology;
using Dr.Opening;
using Dr.Pipelines.Age;
using Dr.Recovery;
using Dr.Runs;
using Dr.Signing;
using Dr.Sources.MySql;
using Dr.Stores;

namespace Dr.History.Decoding;

/// <summary>Serves the objects and tables of one point, with its replayed changes, from a sandbox. Starts nothing until it is needed.</summary>
public sealed class PointSandbox(DrConfiguration configuration, ClusterOptions cluster, ProgramEnvironment environment)
    : IPointSandbox,
        IAsyncDisposable
{
    private const int Slots = 4;

    // What makes a table in the sandbox differ from the one that was captured.
    private static readonly string[] s_doubts =
    [
        Codes.Mysql.ChangeNotExact,
        Codes.Mysql.ClauseSkipped,
        Codes.Mysql.DefinitionDiffers,
    ];

    private readonly ServerPrograms _programs = new(environment.Variable("PATH"));
    private readonly Dictionary<string, RestoreSource.FromPoint> _captured = [];
    private readonly Identity _identity = Identity.New(environment.Random);
    private readonly Lock _lock = new();
    private RestoreSource.FromPoint? _source;
    private Task<Sandbox>? _sandbox;
    private bool _isClosed;

    internal ObjectSandbox Servers => field ??= new(OpenOnceAsync, cluster, environment);

    internal StoredObjects Objects => field ??= new(Servers, configuration.State);

    private RestoreSource.FromPoint Source => _source ?? throw new InvalidOperationException("no point is attached");

    /// <returns>The source with this sandbox.</returns>
    public RestoreSource.FromPoint Attach(RestoreSource.FromPoint source)
    {
        _source = source with { Catalog = null };
        return source with { Sandbox = this };
    }

    /// <summary>Why this machine lacks the programs for a part; null if it has them.</summary>
    public DrException? FindMissingProgram(string part) =>
        part == RestoreParts.MySql
            ? MySqlModule.FindSandboxObstacle(cluster.Proof, _programs)
            : SandboxCluster.FindObstacle(cluster.Proof, environment);

    public DrException? FindObstacle(string part) =>
        part == RestoreParts.Objects && !Source.Holds.Contains(RestoreParts.Etcd)
            ? new(
                ErrorCode.Usage,
                "it holds no etcd snapshot",
                "choose a point that holds etcd, or restore the Secrets from where you keep them"
            )
            : FindMissingProgram(part);

    public async Task<IReadOnlyList<byte[]>> ReadObjectsAsync(
        IReadOnlyList<ObjectVersion> versions,
        CancellationToken cancellationToken
    )
    {
        if (versions.Any(version => Objects.Find(version) is null))
        {
            using var points = new ConfiguredPoints(configuration, cluster, environment);
            var moments = new MomentChoice(
                points,
                SourceModules.Of(environment),
                configuration.State,
                environment.Clock
            )
            {
                DefersVerification = true,
            };
            await Objects.FetchAsync(versions, points, moments, cancellationToken);
        }

        return [.. versions.Select(version => Objects.Find(version)!)];
    }

    public Task<IReadOnlyList<byte[]>> ReadSecretsAsync(
        IReadOnlySet<string>? namespaces,
        CancellationToken cancellationToken
    ) => Objects.ReadSecretsAsync(Source, namespaces, cancellationToken);

    public async Task<RestoreSource.FromPoint> CaptureAsync(
        string part,
        Func<ServedPart, string, ISource> capture,
        IProgress<RunEvent> progress,
        CancellationToken cancellationToken
    )
    {
        if (!_captured.TryGetValue(part, out var point))
        {
            var served = await StartAsync(part, progress, cancellationToken);
            var sandbox = await OpenOnceAsync();
            point = await progress.StepAsync(
                $"sandbox/read-{part}",
                $"read {part} as of the moment",
                () => StoreAsync(capture(served, sandbox.NewFolder("scratch")), sandbox, cancellationToken),
                _ => "read"
            );
            _captured[part] = point = point with { Base = Source, Sandbox = this, SandboxFindings = served.Findings };
        }

        return point;
    }

    /// <summary>For a source that starts its own servers in this sandbox.</summary>
    public async Task<ProofContext> OpenContextAsync() =>
        new(
            Source.Point.Manifest,
            await OpenOnceAsync(),
            cluster.Proof,
            _programs,
            new SkippedParts([], cluster.Proof, []),
            environment.Random
        );

    /// <summary>It can be repeated.</summary>
    public async ValueTask DisposeAsync()
    {
        if (_isClosed)
        {
            return;
        }

        _isClosed = true;
        await Servers.DisposeAsync();
        if (_sandbox is { IsCompletedSuccessfully: true })
        {
            await (await _sandbox).DisposeAsync();
        }

        _identity.Dispose();
    }

    private Task<ServedPart> StartAsync(
        string part,
        IProgress<RunEvent> progress,
        CancellationToken cancellationToken
    ) =>
        FindObstacle(part) is { } obstacle
            ? throw obstacle
            : progress.StepAsync(
                $"sandbox/{part}",
                $"restore {(part == RestoreParts.MySql ? "the Rancher database" : "etcd")} of {Source.Origin} on this machine",
                async () =>
                    part == RestoreParts.MySql
                        ? await StartDatabaseAsync(await OpenOnceAsync(), cancellationToken)
                        : await Servers.ServeAsync(Source, cancellationToken),
                _ => "ready to be read"
            );

    private Task<Sandbox> OpenOnceAsync()
    {
        lock (_lock)
        {
            return _sandbox ??= OpenAsync();
        }
    }

    private async Task<Sandbox> OpenAsync()
    {
        for (var slot = 1; ; slot++)
        {
            try
            {
                return await Sandbox.OpenAsync(
                    PointProof.ReadingFolderOf(configuration, cluster, slot),
                    environment.Clock
                );
            }
            catch (LeaseHeldException) when (slot < Slots)
            {
                // Another command uses that folder.
            }
        }
    }

    private async Task<ServedPart> StartDatabaseAsync(Sandbox sandbox, CancellationToken cancellationToken)
    {
        var manifest = Source.Point.Manifest;
        var inventory = await new MySqlModule().PrepareProofAsync(
            await OpenContextAsync(),
            new Inventory(manifest.Cluster, []),
            cancellationToken
        );
        var (_, report) = await new SandboxRestore(sandbox, environment, new Progress<RunEvent>())
        {
            KeepsAllFindings = true,
        }.RunAsync(inventory, Source, cancellationToken);
        return report.Findings.FirstOrDefault(finding => finding.IsDamage) is { } damage
            ? throw new IntegrityException(
                $"the Rancher database of point {manifest.Id} is damaged: {damage.Subject} {damage.Message}",
                "restore from another point"
            )
            : new ServedPart(inventory, [.. report.Findings.Where(finding => s_doubts.Contains(finding.Code))]);
    }

    // An ordinary point, so that everything that reads points can read it. Its keys exist in this process only.
    private async Task<RestoreSource.FromPoint> StoreAsync(
        ISource source,
        Sandbox sandbox,
        CancellationToken cancellationToken
    )
    {
        var clock = environment.Clock;
        var random = environment.Random;
        var silent = new Progress<RunEvent>();
        var store = new FileSystemObjectStore(
            new FileSystemStoreOptions { Root = sandbox.NewFolder($"{source.Name}-point") },
            clock,
            random
        );
        var layout = new StoreLayout("", cluster.Name);
        using var key = SigningKey.New(random);
        var report = await new BackupRun(
            [source],
            store,
            layout,
            new ArtifactSealer(store, layout, [_identity.Recipient], random, silent),
            new StoreLeases(store, layout, new LinuxLeaseHolders(), clock),
            key,
            Source.Point.Manifest.CreatedBy,
            [],
            clock,
            random,
            silent
        ).RunAsync(cancellationToken);
        return new(
            await new Catalog(store, layout, [key.Public]).OpenAsync(report.Id, cancellationToken),
            new PointReader(store, layout, [_identity])
        );
    }
}

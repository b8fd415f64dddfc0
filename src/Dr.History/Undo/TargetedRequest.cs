using Dr.Errors;
using Dr.History.Browsing;
using Dr.Infrastructure.KubernetesApi;
using Dr.Manifests;
using Dr.Modules.Restores;
using Dr.Modules.Sources;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Sources.Kubernetes.Comparison;
using Dr.Sources.Kubernetes.Planning;
using Dr.Sources.Volumes.Format;

namespace Dr.History.Undo;

/// <summary>What <c>restore</c> or <c>rollback</c> was asked for, and the inventory that describes it. Pure.</summary>
public sealed record TargetedRequest(ItemRequest Options, StateRequest State)
{
    public IReadOnlyList<ItemPath> Items =>
        [.. Options.Names.SelectMany(part => part.Select(name => new ItemPath(part.Key, name)))];

    public bool WithFiles { get; init; } = true;

    /// <summary>Null for <c>restore</c>. The one item of a rollback is its namespace.</summary>
    public Rollback? Rollback { get; init; }

    /// <summary>Of the cluster to restore into; null if it is not known.</summary>
    public string? TargetUid { get; init; }

    /// <inheritdoc cref="Rollback.Options"/>
    public IReadOnlyList<string> Repeated { get; init; } = [];

    /// <inheritdoc cref="ObjectsInventory.Resolved"/>
    public ResolvedObjects? Resolved { get; init; }

    /// <inheritdoc cref="ObjectsInventory.NamedState"/>
    public string? NamedState { get; init; }

    /// <summary>The parts that a point should hold.</summary>
    public IReadOnlyList<string> Parts =>
        [
            .. Items.Select(item => item.Part).Distinct(),
            .. WithFiles
            && (
                Selection?.MayCover(ApiTypes.Claims) == true
                || Resolved?.Objects.Any(item => item.Version.Kind == ApiTypes.Claims.Kind) == true
            )
                ? [RestoreParts.Volumes]
                : Array.Empty<string>(),
        ];

    private ObjectSelection? Selection =>
        Options.Names[RestoreParts.Objects].ToList() is [_, ..] entries ? new([], entries) : null;

    /// <summary>Whether the target is another cluster than that of a point.</summary>
    public bool IsElsewhere(RecoveryPoint point) =>
        (TargetUid, point.ClusterUid) is ({ } target, { } own) && target != own;

    /// <summary>With what the chosen state says about its cluster and its claims.</summary>
    public TargetedRequest For(RestoreSource.FromPoint source)
    {
        var request = this with { Options = Options with { IsElsewhere = IsElsewhere(source.Point) } };
        if (Rollback?.Data is not { } data)
        {
            return request;
        }

        var manifest = source.Point.Manifest;
        var snapshots = VolumesFacts
            .Of(manifest)
            .Snapshots.Where(snapshot => snapshot.Application() == Rollback.Namespace)
            .ToList();
        data = data with
        {
            Claims = snapshots.ConvertAll(snapshot => snapshot.Name),
            Databases =
            [
                .. snapshots
                    .Where(snapshot => snapshot.Databases?.Any(database => database.Version is not null) == true)
                    .Select(snapshot => snapshot.Name),
            ],
            LeftOut =
            [
                .. manifest
                    .LeftOut.Select(left => left.What.Split('/', 2))
                    .Where(parts => parts is [RestoreParts.Volumes, _])
                    .Select(parts => parts[1]),
            ],
        };
        return request with { Rollback = Rollback with { Data = data } };
    }

    /// <summary>The parts to plan. Without volumes in the point, the plan names the claims that get no files.</summary>
    public IReadOnlyList<string> PartsIn(RestoreSource source) =>
        [.. Parts.Where(part => source.Holds.Contains(part) || Items.Any(item => item.Part == part))];

    /// <exception cref="DrException">The request cannot work (<see cref="ErrorCode.Usage"/>).</exception>
    public Inventory ToInventory(ClusterName cluster, IReadOnlyList<ISourceModule> modules)
    {
        var inventory = Items.FirstOrDefault(item => item.Name.Length == 0) is { } whole
            ? throw NotSingle(whole)
            : new Inventory(cluster, []) { Rollback = Rollback };
        foreach (var part in Parts)
        {
            inventory =
                modules.First(module => module.Name == part).Target(Options, inventory)
                ?? throw NotSingle(Items.First(item => item.Part == part));
        }

        return inventory with
        {
            Objects = inventory.Objects is { } objects
                ? objects with
                {
                    Resolved = Resolved,
                    NamedState = NamedState,
                }
                : null,
        };
    }

    /// <exception cref="DrException">An entry is not <c>OLD=NEW</c>, or repeats a class (<see cref="ErrorCode.Usage"/>).</exception>
    public static Dictionary<string, string> ParseStorageClasses(IEnumerable<string> entries)
    {
        var classes = new Dictionary<string, string>();
        foreach (var entry in entries)
        {
            if (
                entry.Split('=', StringSplitOptions.TrimEntries) is not [{ Length: > 0 } old, { Length: > 0 } name]
                || !classes.TryAdd(old, name)
            )
            {
                throw new DrException(
                    ErrorCode.Usage,
                    $"--storage-class: '{entry}' is not OLD=NEW, or repeats OLD",
                    "write for example --storage-class local-path=longhorn"
                );
            }
        }

        return classes;
    }

    private static DrException NotSingle(ItemPath item) =>
        new(
            ErrorCode.Usage,
            $"cannot restore {item}: `restore` takes namespaces, objects, claims, schemas and tables",
            "write namespace/NAME, KIND/NAME or mysql:SCHEMA.TABLE; `dr-restore run` restores whole parts"
        );
}

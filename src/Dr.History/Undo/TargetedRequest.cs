using Dr.Application.Configuration;
using Dr.Errors;
using Dr.History.Browsing;
using Dr.Infrastructure.KubernetesApi;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Sources.Kubernetes.Comparison;
using Dr.Sources.Kubernetes.Model;
using Dr.Sources.Kubernetes.Planning;
using Dr.Sources.MySql.Capture;
using Dr.Sources.MySql.Planning;
using Dr.Sources.Volumes;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Planning;

namespace Dr.History.Undo;

/// <summary>What <c>restore</c> was asked for, and the inventory that describes it. Pure.</summary>
/// <param name="Items">Entries of a selection of objects, and tables.</param>
public sealed record TargetedRequest(IReadOnlyList<ItemPath> Items)
{
    /// <summary>Null if no objects are restored.</summary>
    public KubectlContext? Target { get; init; }

    /// <summary>The name of the copy of the namespace or schema; null to restore the original.</summary>
    public string? As { get; init; }

    public bool Overwrite { get; init; }

    /// <summary>By storage class: the one that restored claims get instead.</summary>
    public IReadOnlyDictionary<string, string> StorageClasses { get; init; } = new Dictionary<string, string>();

    public bool WithFiles { get; init; } = true;

    /// <inheritdoc cref="ObjectsInventory.Wait"/>
    public TimeSpan Wait { get; init; }

    /// <summary>An account to use instead of the one in dr.yaml, which may be allowed to read only.</summary>
    public (string User, string? PasswordFile)? DatabaseAccount { get; init; }

    /// <inheritdoc cref="ObjectsInventory.Resolved"/>
    public ResolvedObjects? Resolved { get; init; }

    /// <summary>The parts that a point should hold.</summary>
    public IReadOnlyList<string> Parts =>
        [
            .. Items.Select(item => item.Part).Distinct(),
            .. WithFiles
            && (
                Selection?.MayCover(CoreTypes.Claims) == true
                || Resolved?.Objects.Any(item => item.Version.Kind == CoreTypes.Claims.Kind) == true
            )
                ? [VolumesFacts.Source]
                : Array.Empty<string>(),
        ];

    private ObjectSelection? Selection => NamesOf(RestoreParts.Objects) is [_, ..] entries ? new([], entries) : null;

    /// <exception cref="DrException">The request cannot work (<see cref="ErrorCode.Usage"/>).</exception>
    public Inventory ToInventory(ClusterOptions cluster)
    {
        if (
            Items.FirstOrDefault(item =>
                item.Part is not (RestoreParts.Objects or RestoreParts.MySql) || item.Name.Length == 0
            ) is
            { } other
        )
        {
            throw new DrException(
                ErrorCode.Usage,
                $"cannot restore {other}: `restore` takes namespaces, objects, claims, schemas and tables",
                "write namespace/NAME, KIND/NAME or mysql:SCHEMA.TABLE; `dr-restore run` restores whole parts"
            );
        }

        if (NamesOf(RestoreParts.MySql).DistinctBy(IsSchema).Count() > 1)
        {
            throw new DrException(
                ErrorCode.Usage,
                "cannot restore a whole schema and single tables at once",
                "use one command for each"
            );
        }

        var inventory = new Inventory(cluster.Name, []);
        if (Selection is { } selection)
        {
            inventory = inventory with
            {
                Objects = new ObjectsInventory
                {
                    Kubeconfig = Target!.Kubeconfig,
                    Context = Target.Context,
                    Select = NamesOf(RestoreParts.Objects),
                    IsTargeted = true,
                    Resolved = Resolved,
                    Wait = Wait,
                    WithSecrets = true,
                    NamespaceMapping = As is null ? null : Mapping("namespace", selection.Namespaces),
                    Existing = Overwrite ? ExistingMode.Replace : ExistingMode.Keep,
                    CronJobs = As is null ? CronJobMode.Keep : CronJobMode.Suspend,
                    Volumes = VolumeMode.Keep,
                    StorageClasses = StorageClasses,
                },
                Volumes = Parts.Contains(VolumesFacts.Source)
                    ? VolumesModule.ForClaims(cluster.Sources, Target, Overwrite)
                    : null,
            };
        }

        return NamesOf(RestoreParts.MySql) is [_, ..] tables
            ? inventory with
            {
                MySql = Database(cluster, tables),
            }
            : inventory;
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

    private static bool IsSchema(string name) => !name.Contains('.');

    private List<string> NamesOf(string part) => [.. Items.Where(item => item.Part == part).Select(item => item.Name)];

    private MySqlInventory Database(ClusterOptions cluster, List<string> tables)
    {
        var server = MySqlInventory.Of(
            cluster.Source<MySqlOptions>()?.Connection
                ?? throw new DrException(
                    ErrorCode.Usage,
                    $"cannot restore {tables[0]}: cluster {cluster.Name} has no 'mysql' section in dr.yaml",
                    "add it, or describe the server in an inventory for `dr-restore run POINT --inventory FILE --table SCHEMA.TABLE`"
                )
        );
        return server with
        {
            User = DatabaseAccount?.User ?? server.User,
            PasswordFile = DatabaseAccount is { } account ? account.PasswordFile : server.PasswordFile,
            Tables = IsSchema(tables[0]) ? null : tables,
            OnlySchemas = IsSchema(tables[0]) ? tables : null,
            // A schema cannot be replaced in one step.
            Overwrite =
                IsSchema(tables[0]) ? OverwriteMode.Refuse
                : Overwrite ? OverwriteMode.Replace
                : OverwriteMode.Keep,
            Schemas = As is null
                ? server.Schemas
                : Mapping("schema", [.. tables.Select(table => table.Split('.')[0]).Distinct()]),
            // The server is in use already, so its settings for Rancher are no reason to refuse a table.
            RancherNodes = 0,
        };
    }

    private Dictionary<string, string> Mapping(string noun, IReadOnlyCollection<string>? originals)
    {
        try
        {
            return
                originals is { Count: 1 }
                && originals.Single() is var original
                && original != As
                && Items.DistinctBy(item => item.Part).Count() == 1
                ? new() { [original] = noun == "namespace" ? NamespaceMapping.CheckName(As!) : As! }
                : throw new FormatException($"it needs items of exactly one {noun}, and a name that differs from it");
        }
        catch (FormatException exception)
        {
            throw new DrException(
                ErrorCode.Usage,
                $"--as: {exception.Message}",
                "write for example `dr-restore restore namespace/shop --as shop-copy`"
            );
        }
    }
}

using System.Text.Json.Nodes;
using Dr.Errors;
using Dr.Infrastructure.KubernetesApi;
using Dr.Infrastructure.Wording;
using Dr.Modules.Restores;
using Dr.Sources.Kubernetes.Comparison;
using Dr.Sources.Kubernetes.Model;
using Dr.Sources.Kubernetes.Planning;
using Dr.Sources.Kubernetes.Secrets;
using Dr.Sources.Kubernetes.Selection;

namespace Dr.Sources.Kubernetes.Recovery;

/// <summary>The objects and Secrets that a selection covers, read while the plan is made.</summary>
/// <param name="decoded">Null unless the request was resolved.</param>
internal sealed class SelectedObjects(ObjectsInventory inventory, DecodedObjects? decoded)
{
    private readonly ObjectSelection _selection = new(inventory.Namespaces, inventory.Select);
    private readonly NamespaceMapping _mapping = new(inventory.NamespaceMapping);
    private readonly HashSet<string> _unmatched = [.. inventory.Select, .. inventory.Namespaces];
    private readonly List<ObjectName> _others = [];
    private readonly HashSet<ObjectName> _usedClaims = [];
    private (ObjectName Name, LeftOutRule Rule)? _leftOut;

    public List<SelectedObject> All { get; } = [];

    /// <summary>The Secrets of a clone's original that are not selected. They are restored if a selected object refers to them.</summary>
    public List<SelectedObject> OtherSecrets { get; } = [];

    /// <summary>The captured PersistentVolumes, by name.</summary>
    public Dictionary<string, JsonObject> Volumes { get; } = new(StringComparer.Ordinal);

    public IReadOnlyList<string> Unmatched => [.. _unmatched.Order(StringComparer.Ordinal)];

    /// <summary>The claims of the state that are not selected, although a selected workload uses them.</summary>
    public IEnumerable<ObjectName> ClaimsLeftOut => _others.Where(_usedClaims.Contains);

    public bool RefersToSecrets { get; private set; }

    public Reconcilers Reconcilers { get; } = new();

    public ClaimUsers ClaimUsers { get; } = new();

    /// <summary>As captured: the selected Services that are left to an operator.</summary>
    public List<ObjectName> OperatorServices { get; } = [];

    /// <summary>Whether any of them is read from the export, because an aggregated API has stored it.</summary>
    public bool HasExported { get; private set; }

    public void Read(IEnumerable<StoredObject> objects, CancellationToken cancellationToken)
    {
        var needsVolumes = decoded is not null || _selection.MayCover(ApiTypes.Claims);
        foreach (var stored in objects)
        {
            cancellationToken.ThrowIfCancellationRequested();
            if (needsVolumes && stored.Name.Type == ApiTypes.Volumes)
            {
                Volumes[stored.Name.Name] = stored.Parse();
            }

            if (!stored.IsIn(_selection, null) || stored.Parse() is var content && !stored.IsIn(_selection, content))
            {
                _others.Add(stored.Name);
            }
            else if (RestoreRules.Why(stored.Name, stored.Entry, inventory) is { } rule)
            {
                _leftOut ??= (stored.Name, rule);
                if (rule == RestoreRules.OperatorService)
                {
                    OperatorServices.Add(stored.Name);
                }
            }
            else
            {
                RefersToSecrets |= SecretReferences.In(stored.Name, content).Any();
                HasExported |= decoded is not null && stored.IsSelected is null;
                Add(stored.Name, content, stored.Entry.Owners);
            }
        }
    }

    /// <param name="isSelected">Null if the selection decides that.</param>
    public void AddSecret(JsonObject secret, bool? isSelected = null)
    {
        var name = ObjectName.Of(ApiTypes.Secrets, secret);
        if (isSelected ?? _selection.Covers(name, secret))
        {
            Add(name, secret, OwnerReference.Of(secret));
        }
        else
        {
            _others.Add(name);
            OtherSecrets.AddRange(
                _mapping.Of(name) == name
                    ? []
                    : [new(name, _mapping.Of(name), secret) { Owners = OwnerReference.Of(secret) }]
            );
        }
    }

    /// <summary>Adds the names from which <see cref="Nothing"/> suggests some.</summary>
    public void AddOthers(ObjectArchive archive) =>
        _others.AddRange(archive.ReadStored(_ => true).Select(item => item.Name));

    /// <summary>The error for a selection that matches nothing.</summary>
    public DrException Nothing(RestoreSource source, ObjectNames names)
    {
        var entry = Unmatched[0];
        var isNamespace =
            inventory.Namespaces.Contains(entry)
            || (
                _selection.Namespaces is { } spaces
                && !_others.Exists(name => spaces.Contains(name.Namespace ?? ""))
                && entry.StartsWith("namespace/", StringComparison.Ordinal)
            );
        var nearest = Spelling.NearestNames(
            entry,
            isNamespace
                ? _others
                    .Where(name => name.Type == ApiTypes.Namespaces)
                    .Select(name => $"namespace/{name.Name}")
                    .Distinct()
                : _others.Select(names.Of).Distinct()
        );
        return new DrException(
            ErrorCode.Usage,
            $"{string.Join(" or ", Unmatched)} matches no object that can be restored from {source.Origin}",
            _leftOut is var (left, rule)
                    ? inventory.Hint(
                        $"{names.Of(left)} is left out: {rule.Sentence}",
                        $"{names.Of(left)} is left out, like all objects {RestoreRules.Describe(rule.Code)}; `dr-restore get` prints it"
                    )
                : !inventory.WithSecrets && !isNamespace && ObjectSelection.NamesTypeAmong(entry, [ApiTypes.Secrets])
                    ? "the export has no Secrets: add --with-secrets to read them from the etcd snapshot"
                : $"the nearest names are {string.Join(", ", nearest)}; `dr-restore history` shows what was deleted, and when"
        );
    }

    private void Add(ObjectName name, JsonObject content, IReadOnlyList<OwnerReference> owners)
    {
        if (_mapping.IsDisplaced(name))
        {
            throw new DrException(
                ErrorCode.Usage,
                $"cannot restore {name}: another namespace is restored under the name of its namespace",
                "select only the namespace that is renamed, or choose a name that the point does not have"
            );
        }

        _unmatched.ExceptWith(_selection.SelectorsOf(name, content));
        var mapped = _mapping.Of(name);
        Reconcilers.Note(name, decoded?.Find(mapped) ?? content, owners);
        ClaimUsers.Note(mapped, content, owners);
        _usedClaims.UnionWith(
            ClaimUse.NamesIn(content).Select(claim => new ObjectName(ApiTypes.Claims, name.Namespace, claim))
        );
        var isNeeded =
            inventory.IsElsewhere || mapped != name || name.Type == ApiTypes.Claims || name.Type == ApiTypes.Services;
        All.Add(new SelectedObject(name, mapped, isNeeded ? content : null) { Owners = owners });
    }
}

/// <param name="Name">In the target.</param>
/// <param name="Content">As captured. Null unless it is a claim, a Service or a copy, or the target is another cluster.</param>
internal sealed record SelectedObject(ObjectName Captured, ObjectName Name, JsonObject? Content)
{
    public IReadOnlyList<OwnerReference> Owners { get; init; } = [];

    public bool IsCopy => Captured != Name;
}

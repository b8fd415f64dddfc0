using System.Globalization;
using Dr.Findings;
using Dr.Infrastructure.KubernetesApi;
using Dr.Modules.Restores;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Sources.Kubernetes.Comparison;
using Dr.Sources.Kubernetes.Model;
using Dr.Sources.Kubernetes.Planning;

namespace Dr.Sources.Kubernetes.Recovery;

/// <summary>Finds the objects that a selection covers in the target, and that the named state lacks. A restore deletes none of them.</summary>
internal sealed class LaterObjects(
    LiveContents contents,
    ObjectsInventory inventory,
    RestoreSource source,
    TimeProvider clock
)
{
    // The API server dates an object, and Dr a state.
    private static readonly TimeSpan s_clockSkew = TimeSpan.FromMinutes(5);

    // The list of a type whose conversion webhook is down hangs, and that webhook may be what is being restored.
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(30);

    public List<Finding> Findings { get; } = [];

    /// <param name="restored">The selected objects of the state.</param>
    /// <param name="withSecrets">Whether its Secrets are known.</param>
    public async Task<List<RestoreItem>> FindAsync(
        IEnumerable<ObjectName> restored,
        ObjectNames names,
        bool withSecrets,
        CancellationToken cancellationToken
    )
    {
        var resolved = inventory.Resolved ?? new([]);
        var versions = resolved
            .Objects.Select(item => item.Version)
            .Concat(resolved.Losses.Where(loss => loss.Kind != LossKind.Concurrent).Select(loss => loss.Version));
        var known = restored.Concat(versions.Select(version => version.ToName())).Select(name => $"{name}").ToHashSet();
        var rows = new List<RestoreItem>();

        // An entry that names one object has a row already if the state lacks that.
        foreach (
            var selection in inventory
                .Select.Select(entry => new ObjectSelection([], [entry]))
                .Where(selection => !selection.IsOfSingleObjects)
        )
        {
            var live = await ListAsync(
                selection.Namespaces?.Single(),
                type => selection.MayCover(type) && (withSecrets || type != ApiTypes.Secrets),
                cancellationToken
            );
            var later = live.FindAll(item =>
                !known.Contains(item.Key)
                && selection.Covers(item.Name, item.Content)
                && IsLater(item)
                && IsOfUser(item)
            );
            known.UnionWith(later.Select(item => item.Key));
            rows.AddRange(later.Select(item => RowOf(item, names.Of(item.Name))));
        }

        if (contents.Unlisted.Keys.Min(type => type.Name) is { } first)
        {
            Findings.Add(Unlisted($"the objects of {contents.Unlisted.Count} of the target's types, such as {first}"));
        }

        return rows;
    }

    // Without --overwrite, such objects would not change the outcome.
    private Finding Unlisted(string what) =>
        new(
            inventory.Existing == ExistingMode.Keep ? Severity.Notice : Severity.Warning,
            Codes.Objects.HistoryUnread,
            "later objects",
            $"cannot list {what}, so those that are newer than the restored state get no row",
            "use an account that may list all types; `dr-restore history` also lists what was created"
        );

    private async Task<List<ServedObject>> ListAsync(
        string? space,
        Func<ResourceType, bool> isWanted,
        CancellationToken cancellationToken
    )
    {
        using var timeout = new CancellationTokenSource(s_timeout, clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            return await contents.InAsync(space, isWanted, either.Token);
        }
        catch (Exception exception)
            when (exception is ClusterException or OperationCanceledException
                && !cancellationToken.IsCancellationRequested
            )
        {
            Findings.Add(Unlisted($"the objects of {space ?? "the target"}"));
            return [];
        }
    }

    // An older object is one that the backup has left out, or that had other labels.
    private bool IsLater(ServedObject item) =>
        DateTimeOffset.TryParse(
            item.Content.TextAt("metadata", "creationTimestamp"),
            CultureInfo.InvariantCulture,
            out var created
        )
        && created > (source.Origin.At ?? source.CapturedAt) - s_clockSkew;

    // An owner or a release has the row for what belongs to it.
    private static bool IsOfUser(ServedObject item) =>
        item.Owners.Count == 0
        && HelmRecord.Of(item.Content) is null
        && !Terminations.IsTerminating(item.Content)
        && !RestoreRules.IsEveryClusters(item.Name)
        && RestoreRules.Why(item.Name, IndexEntry.IsFinished(item.Name.Type, item.Content), new()) is null;

    private RestoreItem RowOf(ServedObject item, string name)
    {
        var nextStep = item.Name.Namespace is { } space
            ? $"`{new Rollback(space).CommandFor(inventory.NamedState)}` removes it"
            : Terminations.DeleteAfterBackup("`kubectl delete`");
        var reason = $"the restored state does not have it, and `restore` deletes nothing; {nextStep}";

        // Without --overwrite, the user has asked only for what is missing.
        var isForOneTask =
            item.Name.Type == ApiTypes.Pods || item.Content.TextAt("metadata", "generateName") is not null;
        return inventory.Existing == ExistingMode.Keep || isForOneTask
            ? RestoreItem.Kept(RestoreParts.Objects, name, reason)
            : new(RestoreParts.Objects, name, ItemState.NotRestored) { Reason = reason };
    }
}

using System.Text;
using Dr.EtcdObjects.Comparison;
using Dr.History.Changes;
using Dr.History.Decoding;
using Dr.Infrastructure.KubernetesApi;
using Dr.Modules.Restores;
using Dr.Sources.Kubernetes.Comparison;
using Dr.Sources.Kubernetes.Model;
using Dr.Sources.Kubernetes.Selection;

namespace Dr.History.Undo;

/// <summary>What one object was from one change on, or at the start of a timeline.</summary>
/// <param name="facts">Null if the change has deleted its key.</param>
internal sealed class ObjectState(ObjectName name, string key, StateFacts? facts, DateTimeOffset time)
{
    public ObjectName Name => name;

    public string Key => key;

    public DateTimeOffset Time => time;

    /// <summary>They are replaced when an encrypted value is decoded.</summary>
    public StateFacts? Facts { get; set; } = facts;

    public HistoryInterval Interval { get; init; } = null!;

    /// <summary>The revision before the change; null if it was found by comparing two points.</summary>
    public long? After { get; init; }

    /// <summary>The change was read after a disconnection, so its time says little.</summary>
    public bool IsLate { get; set; }

    /// <summary>Its place in the timeline: 0 at the start, and the same for all that one comparison has found.</summary>
    public int Order { get; set; }

    /// <summary>Null if this change has created the object, and at the start.</summary>
    public ObjectState? Previous { get; set; }

    /// <summary>Whether more than its status has changed.</summary>
    public bool IsDifferent => Facts?.Fingerprint != Previous?.Facts!.Fingerprint;

    /// <summary>Null unless this change is an apply.</summary>
    public Applier? Applier =>
        Facts is { IsRestored: false } ? Facts.Appliers.Except(Previous?.Facts!.Appliers ?? []).FirstOrDefault() : null;

    /// <summary>Where its value is.</summary>
    public (ObjectVersion Version, ValueSpool.Place Place) Value { get; set; }

    /// <summary>Its namespace, or its name if it is one.</summary>
    public string? Space => Name.Type == ApiTypes.Namespaces ? Name.Name : Name.Namespace;

    /// <summary>It exists, and nothing announces its removal.</summary>
    public bool IsAlive => Facts is { IsTerminating: false, Record: not { IsRemoval: true } };
}

/// <summary>What an undo needs to know about a value.</summary>
/// <param name="Items">The numbers of the requested items that cover it.</param>
internal sealed record StateFacts(UInt128 Fingerprint, Keeper Keeper, IReadOnlyList<int> Items)
{
    private static readonly byte[] s_manager = Encoding.UTF8.GetBytes(ApiWrite.FieldManager);
    private static readonly byte[] s_stopMark = Encoding.UTF8.GetBytes(StopMark.Annotation);

    public string? Uid { get; init; }

    public bool IsTerminating { get; init; }

    /// <summary>The key with which it is encrypted, as long as it is not decoded. Nothing else is known until then.</summary>
    public string? Lock { get; init; }

    /// <summary>Their uids. A token belongs to its service account.</summary>
    public IReadOnlyList<string> Owners { get; init; } = [];

    public HelmRecord? Record { get; init; }

    public IReadOnlyList<Applier> Appliers { get; init; } = [];

    /// <summary>The Helm release that it belongs to or records.</summary>
    public string? Release { get; init; }

    /// <summary>A restore has just written it.</summary>
    public bool IsRestored { get; init; }

    /// <summary>A rollback has stopped it.</summary>
    public bool IsStopped { get; init; }

    public static StateFacts Of(
        ObjectName name,
        StoredValue value,
        ReadOnlySpan<byte> bytes,
        IReadOnlyList<ObjectSelection> items
    )
    {
        var outline = value.Outline ?? [];
        var keeper = KeeperOf(name, value, bytes);
        return new(
            value.Fingerprint,
            keeper == Keeper.Cluster && items.Any(item => item.Names(name)) ? Keeper.Routine : keeper,
            [.. Enumerable.Range(0, items.Count).Where(item => items[item].Covers(name, value.Outline))]
        )
        {
            Uid = value.Uid,
            IsTerminating = value.IsTerminating,
            Lock = SecretLocks.KeyOf(bytes),
            Owners =
            [
                .. OwnerReference
                    .Of(outline)
                    .Select(owner => owner.Uid)
                    .Append(outline.Annotation("kubernetes.io/service-account.uid"))
                    .OfType<string>(),
            ],
            Record = HelmRecord.Of(outline),
            Appliers = keeper == Keeper.User && value.Object is not null ? Applier.In(bytes) : [],
            Release = HelmRecord.Of(outline)?.Release ?? HelmRecord.ReleaseOf(outline),
            IsStopped = bytes.IndexOf(s_stopMark) >= 0,
            IsRestored = bytes.IndexOf(s_manager) >= 0,
        };
    }

    private static Keeper KeeperOf(ObjectName name, StoredValue value, ReadOnlySpan<byte> bytes)
    {
        var outline = value.Outline ?? [];
        var isHook = outline.Annotation("helm.sh/hook") is not null;
        var isRoutine = name.Type.Name switch
        {
            "leases.coordination.k8s.io" => true,
            "endpoints" => bytes.IndexOf("kube-controller-manager"u8) >= 0 || bytes.IndexOf("k3s"u8) >= 0,
            "secrets" when bytes.IndexOf("kubernetes.io/service-account-token"u8) >= 0 =>
                ClusterRecords.IsGeneratedToken(name.Name),
            "pods" or "jobs.batch" => isHook || value is { HasEnded: true, Expires: true },
            _ => HelmRecord.Of(outline) is { Status: "superseded" }
                || outline
                    .Annotation("helm.sh/hook-delete-policy")
                    ?.Contains("hook-succeeded", StringComparison.Ordinal) == true,
        };
        var isOfController =
            isHook
            || value.HasEnded
            || OwnerReference.Of(outline).Count > 0
            || (name.Type.Name, name.Name)
                is
                    ("pods" or "persistentvolumes" or "endpoints", _)
                    or
                    ("serviceaccounts", "default");
        return ClusterRecords.Have(name, outline) ? Keeper.Cluster
            : isRoutine ? Keeper.Routine
            : isOfController ? Keeper.Controller
            : Keeper.User;
    }
}

/// <summary>Who usually creates and deletes an object.</summary>
internal enum Keeper
{
    /// <summary>Kubernetes itself. It is never restored.</summary>
    Cluster,

    /// <summary>It comes and goes all the time. It returns with a mistake, but its deletion alone is none.</summary>
    Routine,

    /// <summary>A controller, or an upgrade of its Helm release. Its deletion may be a mistake.</summary>
    Controller,

    User,
}

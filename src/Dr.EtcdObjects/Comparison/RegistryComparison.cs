using System.Globalization;
using Dr.Findings;
using Dr.Sources.Kubernetes.Model;

namespace Dr.EtcdObjects.Comparison;

/// <summary>Compares the number of listed objects of each type with the number of etcd keys at the revision of that list. Pure.</summary>
public static class RegistryComparison
{
    /// <summary>Types whose objects are stored in the cluster's own etcd.</summary>
    public static IEnumerable<ObjectTypeFacts> StoredHere(ObjectsFacts facts) =>
        facts.Types.Where(type => !facts.StoredElsewhere.Contains(type.ApiVersion));

    /// <summary>The resource versions of their lists that are valid etcd revisions.</summary>
    public static IEnumerable<long> Revisions(ObjectsFacts facts) =>
        StoredHere(facts).Select(type => RevisionOf(type.ResourceVersion)).OfType<long>();

    /// <summary>Null if the resource version of an object or list is not a valid etcd revision.</summary>
    public static long? RevisionOf(string resourceVersion) =>
        long.TryParse(resourceVersion, NumberStyles.None, CultureInfo.InvariantCulture, out var revision)
            ? revision
            : null;

    /// <param name="counts">By revision, then by prefix below <c>/registry/</c>. Revisions that the snapshot does not cover are absent.</param>
    public static IReadOnlyList<Finding> Compare(
        ObjectsFacts facts,
        IReadOnlyDictionary<long, IReadOnlyDictionary<string, long>> counts
    )
    {
        var own = StoredHere(facts).ToList();
        var reported = own.Where(type =>
                RevisionOf(type.ResourceVersion) is { } revision && counts.ContainsKey(revision)
            )
            .ToList();
        var differing = reported
            .Select(type =>
                (Type: type, Stored: StoredType.Count(type, counts[RevisionOf(type.ResourceVersion)!.Value]))
            )
            .Where(count => count.Stored != count.Type.Listed)
            .ToLookup(count => count.Stored == 0);
        var unreported = own.Except(reported).Select(type => type.Type).ToList();
        var elsewhere = differing[true].Select(count => count.Type.Type).ToList();
        return
        [
            .. differing[false].Select(count => Differs(count.Type, count.Stored)),
            .. unreported.Count == 0 ? [] : new[] { Unknown(unreported, reported.Count == 0) },
            .. elsewhere.Count == 0 ? [] : new[] { NotInSnapshot(elsewhere) },
        ];
    }

    /// <summary>Not damage: the API server has another <c>--etcd-prefix</c>, or keeps these types in another etcd.</summary>
    public static Finding NotInSnapshot(IReadOnlyList<string> types) =>
        new(
            Severity.Warning,
            Codes.Objects.NotInSnapshot,
            types.Count == 1 ? types[0] : $"{types.Count} types",
            $"the etcd snapshot has no key below /registry for these exported types, so they were not compared: {string.Join(", ", types)}",
            "with another --etcd-prefix nothing is missing; with --etcd-servers-overrides only the export holds them; otherwise check that clusters[].etcd is this cluster's"
        );

    private static Finding Differs(ObjectTypeFacts type, long stored) =>
        new(
            Severity.Critical,
            Codes.Objects.CountDiffers,
            type.Type,
            $"{type.Listed} were listed at revision {type.ResourceVersion}, but the etcd snapshot of the point has {stored} at that revision",
            "restore this type from the etcd snapshot; check that the API server and clusters[].etcd belong to the same cluster"
        )
        {
            IsDamage = true,
        };

    // An API server compacts to the revision of five minutes earlier, so if both are of one cluster, some list is nearly always comparable.
    private static Finding Unknown(List<string> types, bool isAll) =>
        new(
            isAll ? Severity.Warning : Severity.Notice,
            Codes.Objects.CountUntold,
            types.Count == 1 ? types[0] : $"{types.Count} types",
            $"the etcd snapshot of the point does not cover the revisions at which these types were listed: {string.Join(", ", types)}",
            isAll
                ? "nothing could be compared: check that the API server and clusters[].etcd belong to the same cluster; if so, a slow member delayed the snapshot by minutes"
                : "compare another point; etcd is compacted every few minutes, and a capture that is slower than that cannot be compared"
        );
}

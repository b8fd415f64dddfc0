using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.KubernetesApi;
using Dr.Modules.Restores;
using Dr.Sources.Kubernetes.Model;
using Dr.Sources.Kubernetes.Planning;

namespace Dr.Sources.Kubernetes.Recovery;

/// <summary>Provides the facts and the archive of the objects to restore.</summary>
public static class RecordedObjects
{
    /// <exception cref="DrException">It cannot be read, or holds no objects.</exception>
    public static ObjectsSourceFacts Facts(RestoreSource source) =>
        source switch
        {
            RestoreSource.FromPoint point => OfPoint(point),
            RestoreSource.FromArchive archive => OfArchive(archive.Path),
            _ => throw Holds(source),
        };

    /// <summary>The same for what a restore reads.</summary>
    public static ObjectsSourceFacts Facts(RestoreSource source, ObjectsInventory inventory)
    {
        var facts = Facts(source);
        if (inventory.Resolved is not { } resolved)
        {
            return facts;
        }

        List<SourceType> types =
        [
            .. resolved
                .Objects.CountBy(item => item.Version.ToName().Type)
                .Where(type => type.Key != ApiTypes.Secrets)
                .Select(type => new SourceType(
                    type.Key.Name,
                    type.Key.ApiVersion,
                    type.Key.Kind,
                    type.Key.IsNamespaced,
                    type.Value
                )),
            .. facts.Types.Where(type => OutsideEtcd(source, resolved).Contains(type.ApiVersion)),
        ];
        return facts with { Types = types };
    }

    /// <summary>The aggregated APIs of a point that have exported objects. The cluster's etcd does not hold those.</summary>
    public static IReadOnlySet<string> OutsideEtcd(RestoreSource source, ResolvedObjects? resolved = null) =>
        resolved?.ExcludesExport != true && StoredFacts(source) is { } facts
            ? facts
                .Types.Where(type => type.Exported > 0)
                .Select(type => type.ApiVersion)
                .Intersect(facts.StoredElsewhere)
                .ToHashSet()
            : [];

    /// <summary>The objects that a restore chooses from.</summary>
    /// <param name="decoded">Null for all objects of the archive.</param>
    /// <param name="archive">With decoded objects, it is needed only for <paramref name="outside"/>.</param>
    /// <param name="outside">See <see cref="OutsideEtcd"/>.</param>
    internal static IEnumerable<StoredObject> Read(
        DecodedObjects? decoded,
        ObjectArchive? archive,
        IReadOnlySet<string> outside
    ) =>
        (decoded?.Objects ?? []).Concat(
            archive?.ReadStored(entry => decoded is null || outside.Contains(entry.ApiVersion)) ?? []
        );

    /// <summary>A readable local tar: the source file itself, or the point's archive, unsealed and verified in the run's folder.</summary>
    public static async Task<string> TarAsync(RestoreSource source, string folder, CancellationToken cancellationToken)
    {
        if (source is RestoreSource.FromArchive archive)
        {
            return archive.Path;
        }

        var point = source as RestoreSource.FromPoint ?? throw Holds(source);
        var path = TarIn(folder);
        await using var file = LocalFiles.Create(path);
        await point.CopyAsync(ObjectsFacts.Archive, file, cancellationToken);
        return path;
    }

    /// <summary>Those of the stored point, also if the source is a temporary one; null for a file.</summary>
    public static ObjectsFacts? StoredFacts(RestoreSource source) =>
        source is RestoreSource.FromPoint point ? ObjectsFacts.Of((point.Base ?? point).Point.Manifest) : null;

    /// <summary>The types, and APIs as <c>group/version</c>, that could not be listed.</summary>
    public static IReadOnlyList<string> GapsOf(RestoreSource source, bool isResolved = false) =>
        [
            .. source
                .Findings.Where(finding => finding.Code == Codes.Objects.TypeUnlisted)
                .Select(finding => finding.Subject)
                // etcd has the objects of a type that the backup could not list.
                .Where(gap => !isResolved || gap.Contains('/', StringComparison.Ordinal))
                // No aggregated API runs in a sandbox. Most of them store nothing.
                .Where(gap =>
                    (
                        source is not RestoreSource.FromPoint { Base: not null }
                        && !(isResolved && source.Origin.At is not null)
                    )
                    || !gap.Contains('/', StringComparison.Ordinal)
                    || StoredFacts(source)!.Types.Any(type => type.ApiVersion == gap && type.Exported > 0)
                ),
        ];

    /// <summary>The path of a point's tar while it is unpacked.</summary>
    public static string TarIn(string folder) => Path.Combine(folder, "staged.tar");

    private static ObjectsSourceFacts OfPoint(RestoreSource.FromPoint source)
    {
        var facts = ObjectsFacts.Of(source.Point.Manifest) ?? throw Holds(source);
        var stored = StoredFacts(source)!;
        return new ObjectsSourceFacts(
            facts.Objects,
            [
                .. facts
                    .Types.Where(type => type.Exported > 0)
                    .Select(type => new SourceType(
                        type.Type,
                        type.ApiVersion,
                        type.Kind,
                        type.IsNamespaced,
                        type.Exported
                    )),
            ],
            stored.ServerVersion,
            stored.StartedAt
        );
    }

    private static ObjectsSourceFacts OfArchive(string path)
    {
        var types = new ObjectArchive(path)
            .ReadIndex()
            .GroupBy(entry => (entry.Type, entry.ApiVersion, entry.Kind, IsNamespaced: entry.Namespace is not null))
            .Select(group => new SourceType(
                group.Key.Type,
                group.Key.ApiVersion,
                group.Key.Kind,
                group.Key.IsNamespaced,
                group.LongCount()
            ))
            .ToList();
        return new ObjectsSourceFacts(types.Sum(type => type.Objects), types);
    }

    private static InvalidOperationException Holds(RestoreSource source) =>
        new($"{source.Origin} holds no cluster objects");
}

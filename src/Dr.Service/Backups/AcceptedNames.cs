using Dr.Catalogs;
using Dr.Errors;
using Dr.Manifests;
using Dr.Modules.Sources;

namespace Dr.Service.Backups;

/// <summary>Refuses a value of <c>backup --accept</c> that names nothing, because the backup would accept nothing.</summary>
internal static class AcceptedNames
{
    /// <param name="compared">The points that the backup is compared with.</param>
    /// <exception cref="DrException">A name is unknown (<see cref="ErrorCode.Usage"/>), or its source cannot be reached.</exception>
    public static async Task RequireKnownAsync(
        IReadOnlyList<IConfiguredSource> sources,
        SourceContext context,
        IReadOnlyList<RecoveryPoint> compared,
        CancellationToken cancellationToken
    )
    {
        // A source that was removed from dr.yaml can be accepted too.
        var valid = sources
            .Select(source => source.Name)
            .Union(
                compared.SelectMany(point =>
                    point.Sources.Concat(point.Missing).Concat(point.Shrunk.Select(state => state.Source))
                )
            )
            .Append(KnownPoints.AcceptName)
            .ToList();
        foreach (
            var source in sources.Where(source =>
                context.Accepted.Any(name => name.StartsWith($"{source.Name}:", StringComparison.Ordinal))
            )
        )
        {
            var items = await source.ListAcceptableAsync(context, cancellationToken);
            valid.AddRange(items.Select(item => $"{source.Name}:{item}").Order(StringComparer.Ordinal));
        }

        if (context.Accepted.Except(valid).FirstOrDefault() is { } unknown)
        {
            throw new DrException(
                ErrorCode.Usage,
                $"--accept {unknown} names nothing in cluster {context.Cluster}; valid names: {string.Join(", ", valid)}",
                "copy the value from the hint of the finding, for example etcd, volumes:shop/data or store"
            );
        }
    }
}

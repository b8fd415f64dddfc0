using Dr.Catalogs;
using Dr.Errors;
using Dr.Stores;

namespace Dr.Copies;

/// <summary>Copies the objects that points share.</summary>
internal sealed class SharedCopier(ObjectCopier objects, ISharedObjects shared)
{
    private readonly HashSet<ObjectKey> _copied = [];

    public async Task<List<SharedObject>> MissingAsync(CancellationToken cancellationToken)
    {
        var there = (await shared.ListAsync(objects.Target, objects.To, cancellationToken)).ToHashSet();
        _copied.UnionWith(there.Select(copy => copy.Key));
        return
        [
            .. (await shared.ListAsync(objects.Source, objects.From, cancellationToken)).Where(segment =>
                !there.Contains(segment with { Key = objects.From.In(objects.To, segment.Key) })
            ),
        ];
    }

    /// <summary>Stops at the first object that is damaged or lacks what it refers to, because those after it may refer to it.</summary>
    /// <exception cref="StoreException">A store failed, or a prune removed an object meanwhile.</exception>
    public async Task<CopyReport> RunAsync(CancellationToken cancellationToken)
    {
        var bytes = 0L;
        foreach (var (key, digest) in await MissingAsync(cancellationToken))
        {
            try
            {
                await RequireReferencesAsync(key, cancellationToken);
                bytes += await objects.CopyAsync(key, digest, cancellationToken);
                _copied.Add(objects.From.In(objects.To, key));
            }
            catch (IntegrityException damage)
            {
                return CopyReport.Of($"{key}", damage) with { Bytes = bytes };
            }
        }

        return new CopyReport { Bytes = bytes };
    }

    // The copy's intact points must not start to depend on data that it lacks.
    private async Task RequireReferencesAsync(ObjectKey key, CancellationToken cancellationToken)
    {
        foreach (var needed in await shared.ReferencesAsync(objects.Source, objects.From, key, cancellationToken))
        {
            if (!_copied.Contains(objects.From.In(objects.To, needed)))
            {
                throw new IntegrityException(
                    $"it needs {needed}, which is missing from {objects.Source.Description}",
                    ""
                );
            }
        }
    }
}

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
        var there = (await shared.ListAsync(objects.Target, objects.To, cancellationToken))
            .Select(copy => (copy.Key, copy.Digest))
            .ToHashSet();
        _copied.UnionWith(there.Select(copy => copy.Key));
        return
        [
            .. (await shared.ListAsync(objects.Source, objects.From, cancellationToken)).Where(original =>
                !there.Contains((objects.From.In(objects.To, original.Key), original.Digest))
            ),
        ];
    }

    /// <summary>Whether the last run has stopped because its time was over.</summary>
    public bool IsUnfinished { get; private set; }

    /// <summary>
    /// Copies the groups that lack least first. It stops each at its first object that is damaged or lacks what it refers to, because
    /// those after it may refer to it.
    /// </summary>
    /// <param name="isTimeOver">Asked after each object.</param>
    /// <exception cref="StoreException">A store failed, or a prune removed an object meanwhile.</exception>
    public async Task<CopyReport> RunAsync(
        List<SharedObject> missing,
        Func<bool> isTimeOver,
        CancellationToken cancellationToken
    )
    {
        var report = new CopyReport();
        var groups = missing.GroupBy(stored => stored.Group).OrderBy(group => group.Count());
        foreach (var group in groups.TakeWhile(_ => !IsUnfinished))
        {
            report = report.Add(await CopyAsync(group, isTimeOver, cancellationToken));
        }
        return report;
    }

    private async Task<CopyReport> CopyAsync(
        IEnumerable<SharedObject> group,
        Func<bool> isTimeOver,
        CancellationToken cancellationToken
    )
    {
        var bytes = 0L;
        foreach (var (key, digest, _) in group)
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
            if (isTimeOver())
            {
                IsUnfinished = true;
                break;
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

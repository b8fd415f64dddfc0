using Dr.Errors;
using Dr.Stores;

namespace Dr.Copies;

/// <summary>Copies the objects that points share.</summary>
internal sealed class SharedCopier(ObjectCopier objects, ISharedObjects shared)
{
    public async Task<List<SharedObject>> MissingAsync(CancellationToken cancellationToken)
    {
        var there = (await shared.ListAsync(objects.Target, objects.To, cancellationToken)).ToHashSet();
        return
        [
            .. (await shared.ListAsync(objects.Source, objects.From, cancellationToken)).Where(one =>
                !there.Contains(one with { Key = objects.From.In(objects.To, one.Key) })
            ),
        ];
    }

    /// <summary>Stops at the first damaged object, because those after it may refer to it.</summary>
    /// <exception cref="StoreException">A store failed, or a prune removed an object meanwhile.</exception>
    public async Task<CopyReport> RunAsync(CancellationToken cancellationToken)
    {
        var bytes = 0L;
        foreach (var (key, digest) in await MissingAsync(cancellationToken))
        {
            try
            {
                bytes += await objects.CopyAsync(key, digest, cancellationToken);
            }
            catch (IntegrityException damage)
            {
                return CopyReport.Of($"{key}", damage) with { Bytes = bytes };
            }
        }

        return new CopyReport { Bytes = bytes };
    }
}

using System.Collections.Concurrent;
using Dr.Stores;

namespace Dr.Catalogs;

/// <summary>Caches what was read from signed documents while their listing is unchanged. The documents are written only once.</summary>
/// <param name="isFinal">Whether a result may be cached. A read or signature failure may be transient.</param>
internal sealed class ReadOnce<TSubject, T>(Func<T, bool> isFinal)
    where TSubject : notnull
{
    private readonly ConcurrentDictionary<TSubject, (UInt128 Listed, T Reported)> _known = new();

    /// <param name="documents">All documents about the subject, from a current listing.</param>
    public async Task<T> ReadAsync(TSubject subject, IEnumerable<ObjectEntry> documents, Func<Task<T>> read)
    {
        var listed = ListedObjects.DigestOf(documents);
        if (_known.TryGetValue(subject, out var known) && known.Listed == listed)
        {
            return known.Reported;
        }

        var reported = await read();
        if (isFinal(reported))
        {
            _known[subject] = (listed, reported);
        }

        return reported;
    }

    /// <summary>Evicts all other subjects.</summary>
    public void Keep(IReadOnlySet<TSubject> subjects)
    {
        foreach (var gone in _known.Keys.Where(subject => !subjects.Contains(subject)))
        {
            _known.TryRemove(gone, out _);
        }
    }

    /// <summary>Reuses the values of another cache where they are equal, to save memory.</summary>
    public void Share(ReadOnce<TSubject, T> before, Func<T, T, bool> isSame)
    {
        foreach (var (subject, (listed, reported)) in _known)
        {
            if (before._known.TryGetValue(subject, out var known) && isSame(known.Reported, reported))
            {
                _known[subject] = (listed, known.Reported);
            }
        }
    }
}

using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Dr.Stores;

namespace Dr.Catalogs;

/// <summary>What signed documents told, for as long as a listing shows the same ones. They are written once, so nobody has to read them twice.</summary>
/// <param name="isFinal">Whether that is all there is to tell: what could not be read, or not be believed, may have been a fault on its way.</param>
internal sealed class ReadOnce<TSubject, T>(Func<T, bool> isFinal)
    where TSubject : notnull
{
    private readonly ConcurrentDictionary<TSubject, (UInt128 Listed, T Told)> _known = new();

    /// <param name="subject">What the documents are about.</param>
    /// <param name="documents">All of them, as a listing of this moment shows them.</param>
    /// <param name="read">Reads them.</param>
    public async Task<T> ReadAsync(TSubject subject, IEnumerable<ObjectEntry> documents, Func<Task<T>> read)
    {
        var listed = DigestOf(documents);
        if (_known.TryGetValue(subject, out var known) && known.Listed == listed)
        {
            return known.Told;
        }

        var told = await read();
        if (isFinal(told))
        {
            _known[subject] = (listed, told);
        }

        return told;
    }

    /// <summary>Forgets what is about anything else.</summary>
    public void Keep(IReadOnlySet<TSubject> subjects)
    {
        foreach (var gone in _known.Keys.Where(subject => !subjects.Contains(subject)))
        {
            _known.TryRemove(gone, out _);
        }
    }

    /// <summary>Holds on to what another one was told wherever this one was told the same.</summary>
    public void Share(ReadOnce<TSubject, T> before, Func<T, T, bool> isSame)
    {
        foreach (var (subject, (listed, told)) in _known)
        {
            if (before._known.TryGetValue(subject, out var known) && isSame(known.Told, told))
            {
                _known[subject] = (listed, known.Told);
            }
        }
    }

    // An object that somebody put in the place of another has another size or time. Half a digest tells that, in a tenth of the room.
    private static UInt128 DigestOf(IEnumerable<ObjectEntry> documents)
    {
        var text = new StringBuilder();
        foreach (var (key, size, modifiedAt) in documents)
        {
            text.Append(CultureInfo.InvariantCulture, $"{key} {size} {modifiedAt.UtcTicks}\n");
        }

        return BinaryPrimitives.ReadUInt128BigEndian(SHA256.HashData(Encoding.UTF8.GetBytes(text.ToString())));
    }
}

using ZstdSharp;

namespace Dr.Manifests;

/// <summary>
/// Packs manifests for as long as a process remembers them. All say nearly the same in the same words: what the model says takes no room in the
/// others.
/// </summary>
/// <param name="like">A manifest like the others.</param>
internal sealed class ManifestModel(ReadOnlySpan<byte> like)
{
    // The quickest. What others win here is not worth their time.
    private const int Level = 1;

    // why: all of it is looked at for each manifest that is packed, and one may list thousands of artifacts
    private const int Longest = 32 * 1024;

    private static ManifestModel? s_first;

    private readonly byte[] _text = like[..Math.Min(like.Length, Longest)].ToArray();

    /// <summary>The first manifest of this process is the model of all. Whoever packs by it keeps it: no other unpacks the same.</summary>
    public static ManifestModel Of(ReadOnlySpan<byte> signed) => s_first ??= new ManifestModel(signed);

    public byte[] Pack(ReadOnlySpan<byte> signed)
    {
        using var compressor = new Compressor(Level);
        compressor.LoadDictionary(_text);
        return compressor.Wrap(signed).ToArray();
    }

    public ReadOnlySpan<byte> Unpack(byte[] packed)
    {
        using var decompressor = new Decompressor();
        decompressor.LoadDictionary(_text);
        return decompressor.Unwrap(packed);
    }
}

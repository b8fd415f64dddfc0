using System.Text;

namespace Dr.Node.Linux;

/// <summary>The name of an entry of a directory, as the bytes that the kernel has.</summary>
internal readonly struct FileName
{
    private readonly byte[] _terminated;

    public FileName(ReadOnlySpan<byte> bytes) => _terminated = [.. bytes, 0];

    public FileName(string text)
        : this(Encoding.UTF8.GetBytes(text)) { }

    public ReadOnlySpan<byte> Bytes => _terminated.AsSpan(..^1);

    /// <summary>With a zero at its end, for the C library.</summary>
    public ReadOnlySpan<byte> Terminated => _terminated;

    /// <summary>One character for each byte, so that nothing is lost if it is not valid UTF-8.</summary>
    public string Raw => Encoding.Latin1.GetString(Bytes);

    public static FileName FromRaw(string raw) => new(Encoding.Latin1.GetBytes(raw));

    public static int Compare(FileName left, FileName right) => left.Bytes.SequenceCompareTo(right.Bytes);

    /// <param name="patterns">Of <c>fnmatch</c>.</param>
    public bool MatchesAny(FileName[] patterns)
    {
        foreach (var pattern in patterns)
        {
            if (Libc.Match(pattern.Terminated, Terminated, 0) == 0)
            {
                return true;
            }
        }

        return false;
    }

    public override string ToString() => Encoding.UTF8.GetString(Bytes);
}

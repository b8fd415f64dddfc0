using System.Buffers;
using System.Diagnostics.CodeAnalysis;

namespace Dr;

/// <summary>The key of an object: at most 512 bytes of <c>A-Z a-z 0-9 . _ - /</c>, no segment empty, <c>.</c> or <c>..</c>.</summary>
public readonly record struct ObjectKey
{
    public const int MaxLength = 512;
    private static readonly SearchValues<char> s_allowed = SearchValues.Create(
        "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789._-/"
    );
    private readonly string? _text;

    private ObjectKey(string text) => _text = text;

    public static bool TryParse([NotNullWhen(true)] string? text, out ObjectKey key)
    {
        var valid =
            text is { Length: >= 1 and <= MaxLength }
            && text.AsSpan().IndexOfAnyExcept(s_allowed) < 0
            && HasValidSegments(text);
        key = valid ? new ObjectKey(text!) : default;
        return valid;
    }

    /// <exception cref="FormatException">The text breaks the rule above.</exception>
    public static ObjectKey Parse(string text) =>
        TryParse(text, out var key) ? key : throw new FormatException($"'{text}' is not a valid object key");

    public ObjectKey Append(string tail) => Parse($"{_text}/{tail}");

    public override string ToString() => _text ?? "";

    // Does not allocate, because a listing parses every key of the store.
    private static bool HasValidSegments(ReadOnlySpan<char> text)
    {
        foreach (var segment in text.Split('/'))
        {
            if (text[segment] is "" or "." or "..")
            {
                return false;
            }
        }

        return true;
    }
}

using System.Globalization;
using System.Text.RegularExpressions;

namespace Dr.Segments;

/// <summary>How far changes are replayed: to a time, to an offset, or with neither to the end of what is covered.</summary>
public sealed partial record RestoreMoment(DateTimeOffset? Time = null, long? Offset = null)
{
    public const string Now = "now";

    /// <summary>Reads <c>now</c> or an ISO 8601 time. The time zone is required, because a wrong guess would restore the wrong data.</summary>
    /// <returns>Null if it is neither.</returns>
    public static RestoreMoment? TryParse(string text) =>
        text == Now ? new RestoreMoment()
        : ZonedTime().IsMatch(text)
        && DateTimeOffset.TryParse(
            text.ToUpperInvariant().Replace("UTC", "Z", StringComparison.Ordinal).Replace(',', '.'),
            CultureInfo.InvariantCulture,
            out var time
        )
            ? new RestoreMoment(time.ToUniversalTime())
        : null;

    /// <summary>A time as <see cref="TryParse"/> reads it, rounded down to a millisecond.</summary>
    public static string Text(DateTimeOffset time) =>
        time.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture);

    public override string ToString() =>
        Time is { } time ? Text(time)
        : Offset is { } offset ? $"position {offset}"
        : Now;

    [GeneratedRegex(
        @"^\d{4}-\d\d-\d\d[Tt ]\d\d:\d\d(:\d\d([.,]\d+)?)? ?([Zz]|UTC|GMT|[+-]\d\d(:?\d\d)?)$",
        RegexOptions.ExplicitCapture,
        1000
    )]
    private static partial Regex ZonedTime();
}

using System.Globalization;

namespace Dr.Segments;

/// <summary>How far changes are replayed: to a time, to an offset, or with neither to the end of what is covered.</summary>
public sealed record RestoreMoment(DateTimeOffset? Time = null, long? Offset = null)
{
    public const string Now = "now";

    /// <summary>The source that <see cref="Offset"/> belongs to; null for the default. If there is a time too, it applies to the others.</summary>
    public string? Source { get; init; }

    /// <summary>A time as <see cref="TypedTime"/> reads it, rounded down to a millisecond.</summary>
    public static string Text(DateTimeOffset time) =>
        time.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture);

    public override string ToString() =>
        Time is { } time ? Text(time)
        : Offset is { } offset ? $"position {offset}"
        : Now;
}

using System.Globalization;
using System.Text.RegularExpressions;
using Dr.Errors;

namespace Dr.Segments;

/// <summary>Reads a time as people type it. A time without a zone is local.</summary>
public static partial class TypedTime
{
    public const string Examples = "\"10 minutes ago\", 2h, 14:32, \"yesterday 18:00\" or 2026-12-24T14:32:00Z";

    /// <param name="option">For the message.</param>
    /// <exception cref="DrException">The text is not a time, or is ambiguous (<see cref="ErrorCode.Usage"/>).</exception>
    public static DateTimeOffset Parse(string text, string option, TimeProvider clock)
    {
        var words = string.Join(' ', text.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries));
        try
        {
            return (Relative(words, clock.GetUtcNow()) ?? Absolute(words, clock))?.ToUniversalTime()
                ?? throw new FormatException("is not a valid time");
        }
        catch (Exception exception)
            when (exception is FormatException or OverflowException or ArgumentOutOfRangeException)
        {
            throw new DrException(
                ErrorCode.Usage,
                $"{option}: '{text}' {(exception is FormatException ? exception.Message : "is out of range")}",
                $"write for example {Examples}; a time zone is Z, UTC or an offset such as +0100"
            );
        }
    }

    /// <summary>What a text was read as, for the user to check; null if it has a date and a zone.</summary>
    public static string? Explain(string text, DateTimeOffset time, TimeProvider clock) =>
        Calendar().Match(text.Trim()) is { Success: true } match
        && match.Groups["date"].Success
        && match.Groups["zone"].Success
            ? null
            : string.Create(
                CultureInfo.InvariantCulture,
                $"'{text}' is {TimeZoneInfo.ConvertTime(time, clock.LocalTimeZone):yyyy-MM-dd HH:mm:ss zzz} ({RestoreMoment.Text(time)})"
            );

    private static DateTimeOffset? Relative(string text, DateTimeOffset now)
    {
        if (Ago().Match(text) is not { Success: true } match)
        {
            return null;
        }

        var seconds = match
            .Groups["count"]
            .Captures.Zip(match.Groups["unit"].Captures)
            .Sum(part =>
                (
                    char.IsAsciiDigit(part.First.Value[0])
                        ? double.Parse(part.First.Value, CultureInfo.InvariantCulture)
                        : 1
                )
                * char.ToLowerInvariant(part.Second.Value[0]) switch
                {
                    's' => 1,
                    'm' => 60,
                    'h' => 3600,
                    'd' => 86_400,
                    _ => 604_800,
                }
            );
        return now.AddSeconds(-seconds);
    }

    private static DateTimeOffset? Absolute(string text, TimeProvider clock)
    {
        var match = Calendar().Match(text);
        var date = match.Groups["date"];
        var day = match.Groups["day"];
        var time = match.Groups["time"];
        if (!date.Success && !day.Success && !time.Success)
        {
            return null;
        }

        var zone = match.Groups["zone"].Success ? ZoneOf(match.Groups["zone"].Value) : clock.LocalTimeZone;
        var now = TimeZoneInfo.ConvertTime(clock.GetUtcNow(), zone).DateTime;
        var dayText = date.Success
            ? date.Value
            : now.AddDays(day.Value.Equals("yesterday", StringComparison.OrdinalIgnoreCase) ? -1 : 0)
                .ToString("yyyy-MM-dd", CultureInfo.InvariantCulture);
        if (
            !DateTime.TryParse($"{dayText} {time.Value.Replace(',', '.')}", CultureInfo.InvariantCulture, out var local)
        )
        {
            return null;
        }

        // A time of day without a day is its last occurrence.
        local = !date.Success && !day.Success && local > now ? local.AddDays(-1) : local;
        return zone.IsAmbiguousTime(local) || zone.IsInvalidTime(local)
            ? throw new FormatException($"needs a time zone, because the clocks of {zone.Id} were changed in that hour")
            : new DateTimeOffset(local, zone.GetUtcOffset(local));
    }

    private static TimeZoneInfo ZoneOf(string text)
    {
        if (text[0] is not ('+' or '-'))
        {
            return TimeZoneInfo.Utc;
        }

        var digits = int.Parse(
            text[1..].Replace(":", "", StringComparison.Ordinal).PadRight(4, '0'),
            CultureInfo.InvariantCulture
        );
        var offset = new TimeSpan(digits / 100, digits % 100, 0);
        return TimeZoneInfo.CreateCustomTimeZone(text, text[0] == '-' ? -offset : offset, text, text);
    }

    [GeneratedRegex(
        @"^(((?<count>[0-9]+(\.[0-9]+)?) ?|(?<count>an?) )(?<unit>s(ec(ond)?s?)?|m(in(ute)?s?)?|h((ou)?rs?)?|d(ays?)?|w(eeks?)?) ?)+(ago)?$",
        RegexOptions.ExplicitCapture | RegexOptions.IgnoreCase,
        1000
    )]
    private static partial Regex Ago();

    [GeneratedRegex(
        @"^((?<date>\d{4}-\d\d-\d\d)|(?<day>today|yesterday))?(T| | at )?(?<time>\d\d?:\d\d(:\d\d([.,]\d+)?)?)? ?(?<zone>Z|UTC|GMT|[+-]\d\d(:?[0-5]\d)?)?$",
        RegexOptions.ExplicitCapture | RegexOptions.IgnoreCase,
        1000
    )]
    private static partial Regex Calendar();
}

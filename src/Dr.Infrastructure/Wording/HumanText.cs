using System.Globalization;

namespace Dr.Infrastructure.Wording;

/// <summary>Formats sizes, times and ages for display. The output is never parsed.</summary>
public static class HumanText
{
    private static readonly string[] Units = ["B", "KiB", "MiB", "GiB", "TiB", "PiB"];

    public static string Size(long bytes)
    {
        var unit = 0;
        double value = bytes;
        while (value >= 1024 && unit < Units.Length - 1)
        {
            value /= 1024;
            unit++;
        }

        return unit == 0 ? $"{bytes} B" : $"{value:0.0} {Units[unit]}";
    }

    /// <summary>Always in MiB or GiB, so that sizes in one message can be compared.</summary>
    public static string Capacity(long bytes) =>
        bytes < 1L << 30
            ? string.Create(CultureInfo.InvariantCulture, $"{bytes / 1048576.0:0.#} MiB")
            : string.Create(CultureInfo.InvariantCulture, $"{bytes / 1073741824.0:0.##} GiB");

    public static string Duration(TimeSpan time) =>
        time switch
        {
            { TotalSeconds: < 10 } => $"{time.TotalSeconds:0.00} s",
            { TotalMinutes: < 2 } => $"{time.TotalSeconds:0.0} s",
            { TotalHours: < 2 } => $"{(int)time.TotalMinutes} min {time.Seconds:00} s",
            _ => $"{(int)time.TotalHours} h {time.Minutes:00} min",
        };

    /// <summary>How long ago, in one unit.</summary>
    public static string Age(TimeSpan age) =>
        age switch
        {
            { Ticks: < 0 } => "in the future",
            { TotalMinutes: < 2 } => $"{(int)age.TotalSeconds} s",
            { TotalHours: < 2 } => $"{(int)age.TotalMinutes} min",
            { TotalDays: < 2 } => $"{(int)age.TotalHours} h",
            _ => $"{(int)age.TotalDays} d",
        };

    public static string Time(DateTimeOffset time) => time.UtcDateTime.ToString("yyyy-MM-dd HH:mm:ss'Z'");

    public static string Count(long count, string noun) => count == 1 ? $"1 {noun}" : $"{count} {noun}s";

    /// <summary>The first few names, and how many others there are.</summary>
    public static string Some(IEnumerable<string> names)
    {
        const int Named = 3;
        var all = names.Distinct().ToList();
        return all.Count <= Named + 1
            ? string.Join(", ", all)
            : $"{string.Join(", ", all.Take(Named))} and {all.Count - Named} more";
    }

    /// <summary>For example <c>1.2 GiB of 4.0 GiB, 20 MiB/s, 2m 20s left</c>, without what is unknown.</summary>
    public static string Transfer(long done, long? total, long? bytesPerSecond)
    {
        var text = total > 0 ? $"{Size(done)} of {Size(total.Value)}" : Size(done);
        if (bytesPerSecond is not > 0)
        {
            return text;
        }

        text += $", {Size(bytesPerSecond.Value)}/s";
        // A copy that has almost stopped would overflow the estimate.
        var seconds = (total - done) / bytesPerSecond;
        return seconds is > 0 and < int.MaxValue
            ? $"{text}, {Duration(TimeSpan.FromSeconds(seconds.Value))} left"
            : text;
    }

    /// <summary>A duration in one or two units: <c>12 min</c>, <c>3 h 20 min</c>.</summary>
    public static string Rough(TimeSpan time) =>
        time switch
        {
            { TotalSeconds: < 99.5 } => $"{Math.Ceiling(time.TotalSeconds):0} s",
            { TotalMinutes: < 59.5 } => $"{time.TotalMinutes:0} min",
            { TotalHours: < 5 } when time.Minutes > 0 => $"{(int)time.TotalHours} h {time.Minutes} min",
            { TotalHours: < 47.5 } => $"{time.TotalHours:0} h",
            _ => $"{time.TotalDays:0} days",
        };
}

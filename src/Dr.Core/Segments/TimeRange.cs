namespace Dr.Segments;

/// <summary>Includes its start, but not its end.</summary>
public sealed record TimeRange(DateTimeOffset Since, DateTimeOffset Until)
{
    public bool Contains(DateTimeOffset? time) => time >= Since && time < Until;

    /// <summary>The shortest range that includes both.</summary>
    public TimeRange Union(TimeRange? other) =>
        other is null ? this : new(new[] { Since, other.Since }.Min(), new[] { Until, other.Until }.Max());
}

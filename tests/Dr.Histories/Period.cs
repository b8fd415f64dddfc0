namespace Dr.Histories;

internal sealed record Period(DateTimeOffset From, DateTimeOffset Until)
{
    public TimeSpan Length => Until - From;

    public bool Overlaps(Period other) => From <= other.Until && other.From <= Until;

    public override string ToString() => $"{From:HH:mm:ss.f} to {Until:HH:mm:ss.f}";
}

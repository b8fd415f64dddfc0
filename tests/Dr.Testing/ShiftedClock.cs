namespace Dr.Testing;

/// <summary>The real clock with another date, for tests that need real servers and several nights.</summary>
public sealed class ShiftedClock : TimeProvider
{
    public TimeSpan Offset { get; set; }

    public override DateTimeOffset GetUtcNow() => base.GetUtcNow() + Offset;
}

namespace Dr.Recovery;

/// <summary>When one namespace with data was restored in a rebuild.</summary>
/// <param name="Bytes">Of its files in the point.</param>
public sealed record RestoredApplication(string Name, long Bytes)
{
    /// <summary>When its files were verified and in place; null if they are not.</summary>
    public DateTimeOffset? RestoredAt { get; init; }

    /// <summary>When its workloads were ready and its databases served; null if it has a <see cref="Problem"/>.</summary>
    public DateTimeOffset? AnsweredAt { get; init; }

    /// <summary>From the start of the run to <see cref="AnsweredAt"/>.</summary>
    public double? Seconds { get; init; }

    /// <summary>Why it is not known to serve; otherwise null.</summary>
    public string? Problem { get; init; }
}

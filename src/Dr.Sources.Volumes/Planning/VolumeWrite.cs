namespace Dr.Sources.Volumes.Planning;

/// <summary>
/// How a volume is restored whose present files the run stores first. Any other gets a whole copy beside its files, which are then kept.
/// </summary>
/// <param name="Claim">In the target.</param>
/// <param name="IsInPlace">Only what differs is written. Otherwise a whole copy is staged, in which a database recovers while it still runs.</param>
public sealed record VolumeWrite(string Claim, bool IsInPlace)
{
    /// <summary>The bytes of the files that seem to differ; null if no pod had mounted the volume.</summary>
    public long? Different { get; init; }

    /// <summary>Its share of the space for staged files; null if that was not measured.</summary>
    public long? Room { get; init; }
}

namespace Dr.Proofs;

/// <summary>How long a rebuild from one point takes, at the rates that its proof has measured.</summary>
/// <param name="Applications">In their default order.</param>
public sealed record RestoreTimes(IReadOnlyList<ApplicationTime> Applications)
{
    /// <summary>Bytes per second, where there was too little data to measure a rate.</summary>
    public const double AssumedRate = 16 << 20;

    /// <summary>The restore of all sources but the files of applications.</summary>
    public double ControlPlaneSeconds { get; init; }

    /// <summary>Of the link from the store; null if too little was read.</summary>
    public double? BytesPerSecond { get; init; }

    /// <summary>Whether <c>store.bandwidth</c> has applied to that rate. It does not apply to a restore.</summary>
    public bool IsLimited { get; init; }

    /// <summary>Of fetching and replaying the logs of databases; null if too little was replayed.</summary>
    public double? LogBytesPerSecond { get; init; }

    public double TotalSeconds() =>
        ControlPlaneSeconds + (Applications.Max(application => (double?)application.Seconds) ?? 0);
}

/// <param name="Name">A namespace.</param>
/// <param name="Seconds">From the start of the first application until this one has its data.</param>
public sealed record ApplicationTime(string Name, double Seconds);

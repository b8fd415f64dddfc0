namespace Dr.Recovery;

/// <summary>Converts a measured duration to another amount of data. Pure.</summary>
public static class Extrapolation
{
    /// <summary>Bytes per second. Far below the slowest restore in bench/, so that it also holds for compressed sizes and small machines.</summary>
    public const double SlowestByteRate = 256 << 10;

    /// <summary>
    /// Adds the time for the difference at the measured rate, but at no less than <paramref name="slowestRate"/>. A lower rate means that
    /// the time went into starting servers and waiting for them, which does not depend on the data.
    /// </summary>
    /// <param name="before">The amount of data that took <paramref name="seconds"/>.</param>
    public static double Seconds(double seconds, long before, long now, double slowestRate) =>
        seconds + ((now - before) * Math.Min(1 / slowestRate, seconds / Math.Max(1, before)));
}

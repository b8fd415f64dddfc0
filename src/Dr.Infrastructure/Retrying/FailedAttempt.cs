namespace Dr.Infrastructure.Retrying;

/// <summary>An attempt that threw an exception.</summary>
/// <param name="Number">1 for the first attempt.</param>
/// <param name="Elapsed">The time since the first attempt began.</param>
public readonly record struct FailedAttempt(Exception Error, int Number, TimeSpan Elapsed);

namespace Dr.Modules.Sources;

/// <summary>Lets a source have its namespaces captured by jobs of their own, for which the point does not wait.</summary>
/// <param name="Since">A capture that began at this time or later belongs to this backup.</param>
/// <param name="Enqueue">Queues the capture of a namespace, unless that is queued or running. False guarantees that none was added.</param>
public sealed record CaptureJobs(DateTimeOffset Since, Func<string, bool> Enqueue);

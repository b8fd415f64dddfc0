namespace Dr.Sources.Kubernetes.Planning;

/// <summary>The API server that objects are restored into. The version is null if it did not respond.</summary>
public sealed record MeasuredCluster(string Address, string? Version);

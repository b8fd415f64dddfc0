namespace Dr.Sources.Kubernetes.Rollbacks;

/// <summary>The facts of the step that deletes the objects that were created later.</summary>
/// <param name="Names">Each as <c>Kind/namespace/name</c>.</param>
internal sealed record RemovedObjects(IReadOnlyList<string> Names);

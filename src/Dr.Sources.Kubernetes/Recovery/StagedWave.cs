using Dr.Sources.Kubernetes.Order;

namespace Dr.Sources.Kubernetes.Recovery;

/// <summary>Objects that do not depend on each other. Waves are written in sequence.</summary>
/// <param name="Level">From 0 within the stage.</param>
/// <param name="Objects">In the order of their numbers.</param>
public sealed record StagedWave(RestoreStage Stage, int Level, IReadOnlyList<StagedObject> Objects);

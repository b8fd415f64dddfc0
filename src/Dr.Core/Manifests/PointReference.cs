namespace Dr.Manifests;

/// <summary>An earlier point that retention keeps for as long as it keeps a point that names it.</summary>
public sealed record PointReference(RecoveryPointId Point, string Reason);

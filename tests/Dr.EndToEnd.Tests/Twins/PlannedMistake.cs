namespace Dr.EndToEnd.Tests.Twins;

/// <summary>A mistake of a run. It has its own seed, so that its details do not depend on the timing of the lanes.</summary>
internal sealed record PlannedMistake(int Number, string Kind, int Seed);

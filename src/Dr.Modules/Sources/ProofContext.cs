using Dr.Manifests;
using Dr.Modules.Sandboxes;
using Dr.Randomness;

namespace Dr.Modules.Sources;

/// <summary>What a source is given to prepare its place in the sandbox of a proof.</summary>
/// <param name="Skipped">Takes the reason if this machine cannot try the source.</param>
public sealed record ProofContext(
    Manifest Manifest,
    Sandbox Sandbox,
    ProofOptions Options,
    ServerPrograms Programs,
    SkippedParts Skipped,
    IRandomSource Random
);

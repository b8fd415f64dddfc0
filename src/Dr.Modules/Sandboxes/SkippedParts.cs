using Dr.Findings;
using Dr.Manifests;
using Dr.Modules.Restores;

namespace Dr.Modules.Sandboxes;

/// <summary>Parts of a point that this machine does not try, each with its reason: a proof says what it did not cover.</summary>
public sealed class SkippedParts
{
    private readonly IReadOnlyList<string> _data;
    private readonly IReadOnlyList<string> _held;
    private readonly List<LeftOut> _all = [];
    private readonly List<Finding> _findings = [];

    /// <param name="held">The parts of the point.</param>
    /// <param name="data">The parts without which the point is not proven.</param>
    public SkippedParts(IReadOnlyList<PartDefinition> held, ProofOptions options, IReadOnlyList<string> data)
    {
        (_data, _held) = (data, [.. held.Select(part => part.Name)]);
        foreach (var part in held)
        {
            if (part.SandboxLimit is var (reason, hint))
            {
                Add(part.Name, reason, hint);
            }
            else if (options.ExcludedParts.Contains(part.Name))
            {
                Add(part.Name, "clusters[].proof.parts in dr.yaml leaves it out", "add it to that list");
            }
        }
    }

    public IReadOnlyList<LeftOut> All => _all;

    public IReadOnlyList<Finding> Findings => _findings;

    /// <summary>Whether the point holds the part and it has not been excluded so far.</summary>
    public bool IsTried(string part) => _held.Contains(part) && _all.TrueForAll(skipped => skipped.What != part);

    public void Add(string part, string why, string hint)
    {
        _all.Add(new LeftOut(part, why));
        var isData = _data.Contains(part);
        _findings.Add(
            new Finding(
                isData ? Severity.Warning : Severity.Notice,
                Codes.Proof.NotCovered,
                part,
                $"the proof did not try {part}: {why}" + (isData ? "; so the point is not proven" : ""),
                hint
            )
        );
    }
}

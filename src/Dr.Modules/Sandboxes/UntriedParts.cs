using Dr.Findings;
using Dr.Manifests;
using Dr.Modules.Topology;
using Dr.Proofs;

namespace Dr.Modules.Sandboxes;

/// <summary>Parts of a point that this machine does not try, each with its reason: a proof says what it did not cover.</summary>
public sealed class UntriedParts
{
    private readonly IReadOnlyList<string> _data;
    private readonly IReadOnlyList<string> _held;
    private readonly List<LeftOut> _all = [];
    private readonly List<Finding> _findings = [];

    /// <param name="wanted">What is to be tried.</param>
    /// <param name="data">The parts without which the point is not proven.</param>
    public UntriedParts(Manifest manifest, IReadOnlyList<string> wanted, IReadOnlyList<string> data)
    {
        (_data, _held) = (data, RestoreParts.HeldBy(manifest));
        foreach (var part in _held)
        {
            if (part == RestoreParts.Keys)
            {
                Add(
                    part,
                    "key material is installed only by a restore onto machines, not in a sandbox",
                    "`dr-restore drill latest --inventory FILE` tries it on rehearsal machines"
                );
            }
            else if (part == RestoreParts.Kubeadm)
            {
                Add(
                    part,
                    "the sandbox checks that its files are complete, and does not run kubeadm",
                    "`dr-restore drill latest --inventory FILE` rebuilds the cluster on rehearsal machines"
                );
            }
            else if (ProofOptions.AllParts.Except(wanted).Contains(part))
            {
                Add(part, "clusters[].proof.parts in dr.yaml leaves it out", "add it to that list");
            }
        }
    }

    public IReadOnlyList<LeftOut> All => _all;

    public IReadOnlyList<Finding> Findings => _findings;

    /// <summary>Whether the point holds the part and it has not been excluded so far.</summary>
    public bool AreWithout(string part) => _held.Contains(part) && _all.TrueForAll(untried => untried.What != part);

    public void Add(string part, string why, string hint)
    {
        _all.Add(new LeftOut(part, why));
        var isData = _data.Contains(part);
        _findings.Add(
            new Finding(
                isData ? Severity.Warning : Severity.Notice,
                TrialReport.NotCoveredCode,
                part,
                $"{part} was not tried: {why}" + (isData ? "; so the point is not proven" : ""),
                hint
            )
        );
    }
}

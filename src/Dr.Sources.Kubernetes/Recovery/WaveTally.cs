using Dr.Findings;
using Dr.Infrastructure.KubernetesApi;
using Dr.Sources.Kubernetes.Model;

namespace Dr.Sources.Kubernetes.Recovery;

/// <summary>Counts the results of one wave. Safe for concurrent use.</summary>
internal sealed class WaveTally
{
    private readonly Lock _lock = new();
    private readonly List<string> _notWritten = [];
    private readonly List<string> _unlinked = [];
    private readonly List<Finding> _findings = [];
    private readonly SortedDictionary<string, (ObjectName First, int Count)> _remarks = new(StringComparer.Ordinal);
    private int _written;
    private int _kept;

    public void Write()
    {
        lock (_lock)
        {
            _written++;
        }
    }

    public void Keep()
    {
        lock (_lock)
        {
            _kept++;
        }
    }

    public void Refuse(ObjectName name, Finding why)
    {
        lock (_lock)
        {
            _notWritten.Add($"{name}");
            _findings.Add(why);
        }
    }

    public void Report(Finding finding)
    {
        lock (_lock)
        {
            _findings.Add(finding);
        }
    }

    /// <summary>Records a server warning about an accepted object. Identical warnings are reported once.</summary>
    public void Remark(ObjectName name, string words)
    {
        lock (_lock)
        {
            var (first, count) = _remarks.GetValueOrDefault(words, (name, 0));
            _remarks[words] = (first, count + 1);
        }
    }

    public void Unlink(ObjectName name, IReadOnlyList<OwnerReference> missing)
    {
        var owners = string.Join(", ", missing.Select(owner => $"{owner.Kind} {owner.Name}"));
        lock (_lock)
        {
            _unlinked.Add($"{name}");
            _findings.Add(
                new Finding(
                    Severity.Notice,
                    Codes.Objects.OwnerMissing,
                    $"{name}",
                    $"was restored without its owner, which is not in the target: {owners}",
                    "restore the owner and link it, or check whether the object is needed without it"
                )
            );
        }
    }

    public WaveResult ToResult(string wave)
    {
        lock (_lock)
        {
            return new WaveResult(wave, _written, _kept, _notWritten, _unlinked, [.. _findings, .. Remarks()]);
        }
    }

    private IEnumerable<Finding> Remarks() =>
        _remarks.Select(remark => new Finding(
            Severity.Notice,
            Codes.Objects.Remarked,
            $"{remark.Value.First}",
            $"was written, and the server says{(remark.Value.Count > 1 ? $" of {remark.Value.Count} objects" : "")}: {remark.Key}",
            "check that it still behaves as before"
        ));
}

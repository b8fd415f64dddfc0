using Dr.Findings;
using Dr.Infrastructure.KubernetesApi;
using Dr.Infrastructure.Redaction;
using Dr.Infrastructure.Wording;
using Dr.Manifests;
using Dr.Sources.Kubernetes.Leaks;
using Dr.Sources.Kubernetes.Model;
using Dr.Sources.Kubernetes.Secrets;

namespace Dr.Sources.Kubernetes.Capture;

/// <summary>Accumulates the results of each type, in order.</summary>
internal sealed class ExportTally
{
    private readonly List<ObjectTypeFacts> _types = [];
    private readonly List<string> _gone = [];
    private readonly List<LeftOut> _leftOut = [];
    private readonly List<LeakPlace> _places = [];
    private readonly SecretInventory _secrets = new();

    public IReadOnlyList<ObjectTypeFacts> Types => _types;

    public IReadOnlyList<LeftOut> LeftOut => _leftOut;

    /// <summary>A capped list; <see cref="Leaks"/> counts all leaks.</summary>
    public IReadOnlyList<LeakPlace> Places => _places;

    public Dictionary<(LeakKind Kind, LeakOutcome Outcome), long> Leaks { get; } = [];

    /// <summary>Leaks that forbid the export.</summary>
    public List<Leak> Blocking { get; } = [];

    /// <summary>Types that the server refused to list.</summary>
    public List<(ResourceType Type, ClusterException Refusal)> Refused { get; } = [];

    public IReadOnlyList<SecretNeed> Secrets => _secrets.ToNeeds();

    public int SecretsNeeded => _secrets.Count;

    public long Objects => _types.Sum(type => type.Exported);

    /// <inheritdoc cref="TypeExport.ByNamespace"/>
    public Dictionary<string, long> ByNamespace { get; } = [];

    public long Restarts { get; private set; }

    public void Add(TypeExport export)
    {
        Restarts += export.Restarts;
        if (export.IsGone)
        {
            _gone.Add(export.Type.Name);
            return;
        }

        if (export.Refusal is { } refusal)
        {
            Refused.Add((export.Type, refusal));
            return;
        }

        _types.Add(export.ToFacts());
        _leftOut.AddRange(export.LeftOut.ToLeftOut());
        _secrets.Add(export.Secrets);
        _places.AddRange(export.Leaks.Take(ObjectsContents.MaxLeaks - _places.Count).Select(LeakPlace.Of));
        foreach (var (space, count) in export.ByNamespace)
        {
            ByNamespace[space] = ByNamespace.GetValueOrDefault(space) + count;
        }
        foreach (var leak in export.Leaks)
        {
            var key = (leak.Kind, leak.Outcome);
            Leaks[key] = Leaks.GetValueOrDefault(key) + 1;
        }

        Blocking.AddRange(export.Leaks.Where(leak => leak.Outcome == LeakOutcome.Blocks));
    }

    /// <param name="apart">Objects that kustomize cannot carry.</param>
    public IEnumerable<Finding> Findings(int apart) =>
        [
            .. _gone.Select(Gone),
            .. Leaks
                .OrderBy(leaks => leaks.Key.Kind.Code, StringComparer.Ordinal)
                .ThenBy(leaks => leaks.Key.Outcome)
                .Select(leaks => OfLeaks(leaks.Key.Kind, leaks.Key.Outcome, leaks.Value)),
            .. apart == 0 ? [] : new[] { Apart(apart) },
        ];

    private static Finding Gone(string type) =>
        new(
            Severity.Notice,
            Codes.Objects.TypeGone,
            type,
            "the type was deleted during the export, so the point has none of its objects",
            "no action is needed if its definition was deleted on purpose"
        );

    // Findings go into the unencrypted manifest, so only the sealed contents name the objects.
    private static Finding OfLeaks(LeakKind kind, LeakOutcome outcome, long count) =>
        new(
            outcome == LeakOutcome.Reported ? Severity.Warning : Severity.Notice,
            Codes.Objects.Leak,
            kind.Code,
            outcome switch
            {
                LeakOutcome.Redacted => $"redacted {HumanText.Count(count, "value")} that looked like a secret",
                LeakOutcome.AnnotationDropped =>
                    $"{HumanText.Count(count, "value")} in last-applied annotations looked like a secret: the annotations were left out",
                _ => $"exported {HumanText.Count(count, "value")} that looked like a secret, as policy allows",
            },
            "move these values into Secrets; `dr-service backup --verbose` and the service's log name their objects"
        );

    private static Finding Apart(int count) =>
        new(
            Severity.Notice,
            Codes.Objects.Apart,
            "kustomize",
            $"{count} objects have content that kustomize cannot preserve; they are in the deployment's folder apart",
            "apply them with kubectl apply -f; see docs/reference/objects.md for the causes"
        );
}

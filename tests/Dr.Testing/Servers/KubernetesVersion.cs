namespace Dr.Testing.Servers;

/// <summary>A stock Kubernetes that <c>eng/kubernetes.sh</c> fetches.</summary>
public sealed record KubernetesVersion
{
    private KubernetesVersion(string number) => Number = number;

    /// <summary>1.20.3: beta API versions alongside their successors, pod security policies, no aggregated discovery.</summary>
    public static KubernetesVersion V120 { get; } = new("1.20.3");

    /// <summary>1.34.3: aggregated discovery, no old beta versions, and no automatic tokens for service accounts.</summary>
    public static KubernetesVersion V134 { get; } = new("1.34.3");

    public string Number { get; }

    /// <summary>Looks up a release by minor version, such as <c>1.34</c>, for theory rows.</summary>
    public static KubernetesVersion Of(string minor) =>
        new[] { V120, V134 }.Single(version => version.Number.StartsWith($"{minor}."));

    public string Binary(string name)
    {
        if (this != V134)
        {
            Tier.RequireSlow($"Kubernetes {Number}");
        }

        return TestCache.Require(Path.Combine("kubernetes", Number, "bin", name), $"eng/kubernetes.sh {Number}");
    }

    public override string ToString() => Number;
}

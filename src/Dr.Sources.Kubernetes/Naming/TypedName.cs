using Dr.Modules.Topology;

namespace Dr.Sources.Kubernetes.Naming;

/// <summary>A name from the command line, as <see cref="NameParser"/> has read it.</summary>
/// <param name="Part">With <paramref name="Name"/>, the item in a point. An application, a release and a claim are read as objects.</param>
public sealed record TypedName(NameKind Kind, string Part, string Name)
{
    /// <summary>The namespace, and the name of the claim or release. Each is empty if the text and <c>-n</c> do not give it.</summary>
    public ClaimName Owner { get; init; } = new("", "");

    /// <summary>Whether it has no type or part, as in <c>shop/data</c>. A command that writes does not act on such a name.</summary>
    public bool IsInferred { get; init; }

    /// <summary>The name in the part <c>volumes</c>; null if it has none, or if its namespace is not known.</summary>
    public string? Volume =>
        Kind switch
        {
            NameKind.Files or NameKind.Database => Name,
            NameKind.Application => Owner.Namespace,
            NameKind.Claim when Owner.Namespace.Length > 0 => $"{Owner}",
            _ => null,
        };

    /// <summary>Whether it is one claim as a whole, in any of its forms.</summary>
    public bool IsWholeClaim =>
        Kind == NameKind.Claim
        || (Kind == NameKind.Files && Owner is { Namespace: not "", Name: not "" } && Name.TrimEnd('/') == $"{Owner}");

    /// <summary>The claim that it names or is in, as Dr prints it; or else its application.</summary>
    public string Enclosing =>
        Kind == NameKind.Release || Owner.Name.Length == 0
            ? $"namespace/{(Owner.Namespace.Length > 0 ? Owner.Namespace : "NAME")}"
            : $"pvc/{Owner}";

    internal static TypedName OfVolume(NameKind kind, string name) =>
        new(kind, RestoreParts.Volumes, name) { Owner = ClaimName.Of(name) };
}

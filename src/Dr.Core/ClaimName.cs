namespace Dr;

/// <summary>The name of a claim, written as <c>NAMESPACE/NAME</c>. The namespace is its application.</summary>
public readonly record struct ClaimName(string Namespace, string Name)
{
    private const string Wildcard = "*";

    /// <summary>Whether it stands for all claims of its application.</summary>
    public bool IsAll => Name == Wildcard;

    /// <summary>All claims of an application, as the subject of a finding.</summary>
    public static ClaimName AllOf(string application) => new(application, Wildcard);

    /// <summary>The claim at the start of a text, such as a database's <c>shop/data:/pgdata</c>. A namespace alone has an empty name.</summary>
    public static ClaimName Of(string text) =>
        text.Split('/', 2) is [var space, var rest] ? new(space, rest.Split('/', ':')[0]) : new(text, "");

    /// <summary>The same for a text that may be about something else, such as a host or an object in the store.</summary>
    public static ClaimName? Find(string text) =>
        Of(text) is { Namespace: [_, ..] space, Name: not "" } claim && !space.AsSpan().ContainsAny(":. ")
            ? claim
            : null;

    public override string ToString() => $"{Namespace}/{Name}";
}

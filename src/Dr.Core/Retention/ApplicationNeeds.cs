using Dr.Manifests;

namespace Dr.Retention;

/// <summary>What applications need of the control plane's data. It only ever adds to what the rules keep.</summary>
/// <param name="Changes">For each source: a point from which its stored changes must still be replayed.</param>
public sealed record ApplicationNeeds(
    IReadOnlyList<PointReference> Points,
    IReadOnlyList<(string Source, RecoveryPointId Point)> Changes
)
{
    public static ApplicationNeeds None { get; } = new([], []);

    public static ApplicationNeeds Join(IReadOnlyList<ApplicationNeeds> all) =>
        new([.. all.SelectMany(needs => needs.Points)], [.. all.SelectMany(needs => needs.Changes).Distinct()]);
}

namespace Dr.Modules.Measurements;

/// <summary>The hardware requirements of each role, as defined in <c>deploy/hardware/*.yaml</c>.</summary>
/// <param name="Name"><c>small</c>, or the path of a custom profile.</param>
/// <param name="Roles">By role, then by <see cref="Figure.Key"/>. What is not named is not graded.</param>
public sealed record HardwareProfile(
    string Name,
    IReadOnlyDictionary<string, IReadOnlyDictionary<string, Requirement>> Roles
)
{
    public const string Poc = "poc";
    public const string Small = "small";
    public const string Medium = "medium";
    public const string Large = "large";

    public static IReadOnlyList<string> BuiltIn { get; } = [Poc, Small, Medium, Large];

    /// <summary>The requirement for a host with these roles; null if there is none.</summary>
    public Requirement? For(IReadOnlyList<string> roles, Figure figure)
    {
        var asked = roles
            .Select(role => Roles.GetValueOrDefault(role)?.GetValueOrDefault(figure.Key))
            .OfType<Requirement>()
            .ToList();
        return asked.Count == 0
            ? null
            : new Requirement(
                Join(figure, [.. asked.Select(requirement => requirement.Want).OfType<double>()]),
                Join(figure, [.. asked.Select(requirement => requirement.Must).OfType<double>()])
            );
    }

    private static double? Join(Figure figure, IReadOnlyList<double> asked) =>
        asked.Count == 0 ? null
        : figure.IsShared ? asked.Sum()
        : figure.MoreIsBetter ? asked.Max()
        : asked.Min();
}

/// <summary>The requirement for one figure.</summary>
/// <param name="Want">The recommended value: worse is a warning.</param>
/// <param name="Must">The required value: worse is refused, unless it is accepted.</param>
public sealed record Requirement(double? Want = null, double? Must = null);

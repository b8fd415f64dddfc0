namespace Dr.Testing.CommandLine;

/// <summary>
/// Tests follow steps and read details, so programs print all of them, on unwrapped lines. The tests of screens see what a user sees,
/// and those of guides and runbooks see that unwrapped.
/// </summary>
public static class FullOutput
{
    /// <summary>A value of <c>COLUMNS</c> at which no line is wrapped.</summary>
    public const string Unwrapped = "100000";

    public static IReadOnlyDictionary<string, string> Variables { get; } =
        new Dictionary<string, string> { ["DR_VERBOSE"] = "1", ["COLUMNS"] = Unwrapped };
}

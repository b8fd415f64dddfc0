namespace Dr.Testing.CommandLine;

/// <summary>
/// Tests follow steps and read details, so programs print all of them, on unwrapped lines. The tests of screens, guides and runbooks
/// see what a user sees.
/// </summary>
public static class FullOutput
{
    public static IReadOnlyDictionary<string, string> Variables { get; } =
        new Dictionary<string, string> { ["DR_VERBOSE"] = "1", ["COLUMNS"] = "100000" };
}

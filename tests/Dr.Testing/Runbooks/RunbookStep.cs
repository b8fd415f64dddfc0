namespace Dr.Testing.Runbooks;

/// <summary>One command block of a page, with its expected result.</summary>
/// <param name="Line">The line of its opening fence.</param>
/// <param name="Section">The level 2 heading above it.</param>
/// <param name="Part">The level 3 heading above it, or empty.</param>
/// <param name="Script">The text between the fences.</param>
/// <param name="Expected">Expected output lines, in order. Other lines may appear between them.</param>
/// <param name="ExitCode">The exit code given in the text above, or 0.</param>
public sealed record RunbookStep(
    int Line,
    string Section,
    string Part,
    string Script,
    IReadOnlyList<string> Expected,
    int ExitCode
);

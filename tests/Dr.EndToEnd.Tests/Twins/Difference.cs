namespace Dr.EndToEnd.Tests.Twins;

/// <summary>An object that is not the same in the cluster with the mistake as in its twin.</summary>
internal sealed record Difference(string Kind, string Name, string Detail)
{
    // why: a lost field manager differs in dozens of lines, and the first few identify it
    private const int MaxLines = 6;
    private const int MaxLineLength = 240;

    public static IReadOnlyList<Difference> Between(ApplicationState restored, ApplicationState twin) =>
        [
            .. twin
                .Objects.Concat(restored.Objects)
                .Where(item => !item.IsDerived)
                .DistinctBy(item => item.Id)
                .Select(item => new Difference(item.Kind, item.Name, Describe(item.Id, restored, twin)))
                .Where(difference => difference.Detail.Length > 0),
        ];

    public override string ToString() => $"{Kind}/{Name}:{Detail}";

    private static string Describe(string id, ApplicationState restored, ApplicationState twin)
    {
        if (restored.Find(id) is not { } actual)
        {
            return " is missing";
        }

        if (twin.Find(id) is not { } expected)
        {
            return " does not exist in the twin";
        }

        var (has, needs) = (ComparedFields.Of(actual, restored), ComparedFields.Of(expected, twin));
        return List("only in the twin", [.. needs.Except(has)]) + List("not in the twin", [.. has.Except(needs)]);
    }

    private static string List(string label, IReadOnlyList<string> lines) =>
        string.Concat(
            lines
                .OrderBy(line => line.StartsWith(".metadata.managedFields", StringComparison.Ordinal))
                .Take(MaxLines)
                .Select(line => $"\n    {label}: {line[..Math.Min(line.Length, MaxLineLength)]}")
        ) + (lines.Count > MaxLines ? $"\n    {label}: {lines.Count - MaxLines} more fields" : "");
}

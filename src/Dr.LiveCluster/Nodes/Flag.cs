namespace Dr.LiveCluster.Nodes;

/// <summary>A command-line flag, without the leading dashes.</summary>
public sealed record Flag(string Name, string Value)
{
    public static List<Flag> Parse(IReadOnlyList<string> words) =>
        [
            .. from pair in words.Zip([.. words.Skip(1), "--"])
            where pair.First.StartsWith("--", StringComparison.Ordinal)
            let parts = pair.First[2..].Split('=', 2)
            select new Flag(
                parts[0],
                parts.Length == 2 ? parts[1]
                    : pair.Second.StartsWith('-') ? "true"
                    : pair.Second
            ),
        ];
}

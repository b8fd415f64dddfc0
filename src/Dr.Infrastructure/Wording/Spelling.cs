namespace Dr.Infrastructure.Wording;

/// <summary>Suggests the intended word for a typo.</summary>
public static class Spelling
{
    // The edit distance takes microseconds, and a keyspace may have millions of keys.
    private const int MaxCompared = 5000;
    private const int MaxSuggested = 5;

    /// <summary>The nearest of the known words, or null when none is near: at most a third of its letters wrong.</summary>
    public static string? Nearest(string word, IEnumerable<string> known) =>
        known
            .Select(candidate =>
                (Word: candidate, Distance: Distance(word.ToUpperInvariant(), candidate.ToUpperInvariant()))
            )
            .Where(candidate => candidate.Distance <= Math.Max(1, candidate.Word.Length / 3))
            .OrderBy(candidate => candidate.Distance)
            .Select(candidate => candidate.Word)
            .FirstOrDefault();

    /// <summary>The names that are most like a text which is a mistyped name or prefix, best first.</summary>
    public static IReadOnlyList<string> NearestNames(string text, IEnumerable<string> names)
    {
        var wanted = text.ToUpperInvariant();
        return
        [
            .. names
                .OrderByDescending(name => SharedEnds(text, name))
                .Take(MaxCompared)
                .Select(name => (Name: name, Distances: Distances(wanted, name.ToUpperInvariant())))
                .OrderBy(candidate => candidate.Distances.Min())
                .ThenBy(candidate => candidate.Distances[^1])
                .Take(MaxSuggested)
                .Select(candidate => candidate.Name),
        ];
    }

    private static int SharedEnds(string left, string right) =>
        left.AsSpan().CommonPrefixLength(right)
        + Enumerable
            .Range(1, Math.Min(left.Length, right.Length))
            .TakeWhile(back => left[^back] == right[^back])
            .Count();

    private static int Distance(string left, string right) => Distances(left, right)[^1];

    /// <summary>The edit distance of the left text to each prefix of the right one.</summary>
    private static int[] Distances(string left, string right)
    {
        int[] older = [],
            previous = [.. Enumerable.Range(0, right.Length + 1)];
        for (var l = 1; l <= left.Length; l++)
        {
            var row = new int[right.Length + 1];
            row[0] = l;
            for (var r = 1; r <= right.Length; r++)
            {
                row[r] = Math.Min(
                    previous[r - 1] + (left[l - 1] == right[r - 1] ? 0 : 1),
                    Math.Min(previous[r], row[r - 1]) + 1
                );
                // Two swapped letters count as one mistake.
                if (l > 1 && r > 1 && left[l - 1] == right[r - 2] && left[l - 2] == right[r - 1])
                {
                    row[r] = Math.Min(row[r], older[r - 2] + 1);
                }
            }

            (older, previous) = (previous, row);
        }

        return previous;
    }
}

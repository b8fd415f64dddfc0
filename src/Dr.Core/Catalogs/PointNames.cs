using Dr.Errors;

namespace Dr.Catalogs;

/// <summary>Matches a prefix or suffix against the ids of a cluster, and suggests ids for text that matches none. Pure.</summary>
public sealed class PointNames(IEnumerable<RecoveryPointId> ids)
{
    // More would not fit on one line.
    private const int Suggested = 3;

    // A prefix such as 2026 matches thousands of ids.
    private const int Listed = 10;
    private const string SeeList = "run `dr-restore list` to see the available points";

    private readonly RecoveryPointId[] _ids = [.. ids.Distinct().OrderDescending()];

    /// <summary>The only id that starts or ends with the text.</summary>
    /// <exception cref="DrException">None does, or several do (<see cref="ErrorCode.Usage"/>).</exception>
    public RecoveryPointId Match(string text) =>
        Array.FindAll(_ids, id => Matches($"{id}", text)) switch
        {
            [var only] => only,
            [] => throw new DrException(
                ErrorCode.Usage,
                $"no recovery point matches '{text}'",
                _ids.Length == 0 ? $"ids look like 20261122T020000Z-7f3a9c; {SeeList}" : Suggest(text)
            ),
            var several => throw new DrException(
                ErrorCode.Usage,
                $"'{text}' matches {several.Length} recovery points: {string.Join(", ", several.Take(Listed))}"
                    + (several.Length > Listed ? $" and {several.Length - Listed} older ones" : ""),
                "use a full id, or a longer prefix or suffix"
            ),
        };

    /// <summary>A hint with the ids that are most similar to the text.</summary>
    public string Suggest(string text) => Hint(_ids.OrderByDescending(id => Similarity($"{id}", text)));

    /// <summary>A hint with the given ids, nearest first.</summary>
    internal static string Hint(IEnumerable<RecoveryPointId> nearest) =>
        nearest.Take(Suggested).ToList() is [_, ..] some
            ? $"use one of the nearest ids ({string.Join(", ", some)}), or {SeeList}"
            : SeeList;

    // An unset shell variable must not select the only point.
    private static bool Matches(string id, string text) =>
        text.Length > 0
        && (id.StartsWith(text, StringComparison.Ordinal) || id.EndsWith(text, StringComparison.Ordinal));

    // Counts equal characters with the text aligned at the start and at the end, which also covers one missing character.
    private static int Similarity(string id, string text) =>
        id.Zip(text).Concat(id.Reverse().Zip(text.Reverse())).Count(pair => pair.First == pair.Second);
}

using Dr.Application.Configuration;
using Dr.Errors;
using Dr.Recovery;

namespace Dr.Application.Recovery;

/// <summary>Chooses the parts to restore: those that the origin holds, the inventory describes, and the user asked for. Pure.</summary>
public static class PartChoice
{
    /// <param name="held">What the point or the file holds.</param>
    /// <param name="placed">What the inventory has a place for.</param>
    /// <param name="only">What was asked for; empty: everything.</param>
    /// <returns>The parts, and a decision for each that is held or has a place, and is left out.</returns>
    /// <exception cref="DrException">What was asked for is not held or has no place, or nothing is left (<see cref="ErrorCode.Usage"/>).</exception>
    public static (IReadOnlyList<string> Parts, IReadOnlyList<Decision> Left) Choose(
        this PartCatalog catalog,
        IReadOnlyList<string> held,
        IReadOnlyList<string> placed,
        IReadOnlyList<string> only
    )
    {
        if (held is [var single] && catalog[single].Repairs is { } repaired)
        {
            return placed.Contains(repaired) && only.Count == 0
                ? ([single, .. placed.Where(part => catalog[part].Needs.Contains(repaired))], [])
                : throw NoPlace(catalog, repaired);
        }

        held = [.. held.Union(placed.Where(part => !catalog[part].IsStored))];
        only = WithNeeded(catalog, held, placed, only);
        RefuseImpossible(catalog, held, placed, only);
        var chosen = catalog.WithoutAlternatives(
            catalog.InOrder(held.Where(part => placed.Contains(part) && (only.Count == 0 || only.Contains(part))))
        );
        var excluded = chosen.SelectMany(part => catalog[part].Excludes).ToList();
        var parts = chosen.Except(excluded.Select(rule => rule.Part)).ToList();
        // The user expects every described part to be restored, unless another part covers it.
        var missing = placed.Where(part =>
            only.Count == 0 && !(catalog[part].AlternativeTo is { } other && parts.Contains(other.Part))
        );
        return parts.Count > 0
            ? (parts, [.. held.Union(missing).Except(parts).Select(LeftOut)])
            : throw Refused(
                $"it holds {Words(held)}, and the inventory has a place for {Words(placed)}",
                "add the parts to restore to the inventory"
            );

        Decision LeftOut(string part) =>
            new Decision(
                $"{part} is left out",
                "NOT restored",
                !held.Contains(part) ? "the inventory has a place for it, and the point or file holds none"
                    : !placed.Contains(part) ? "the inventory has no place for it"
                    : only.Count > 0 && !only.Contains(part) ? "it was not asked for"
                    : (excluded.Find(rule => rule.Part == part) ?? catalog[part].AlternativeTo!).Reason
            ).AsDetail(catalog[part].AlternativeTo is { } cover && parts.Contains(cover.Part));
    }

    private static IReadOnlyList<string> WithNeeded(
        PartCatalog catalog,
        IReadOnlyList<string> held,
        IReadOnlyList<string> placed,
        IReadOnlyList<string> only
    )
    {
        var groups = catalog
            .GroupsIn(placed)
            .Where(group => group.Any((only.Count == 0 ? held : only).Contains))
            .ToList();
        if (groups.Find(group => !group.All(held.Contains)) is { } incomplete)
        {
            throw Refused(
                $"{Words(incomplete)} are restored together, and it holds {Words(held)}",
                "restore a point that has all of them; `dr-restore list` shows what each point holds"
            );
        }

        return only.Count == 0 ? only : [.. only.Union(groups.SelectMany(group => group))];
    }

    private static void RefuseImpossible(
        PartCatalog catalog,
        IReadOnlyList<string> held,
        IReadOnlyList<string> placed,
        IReadOnlyList<string> only
    )
    {
        if (only.FirstOrDefault(part => !held.Contains(part)) is { } missing)
        {
            throw Refused($"it holds no {missing}, only {Words(held)}", $"leave {missing} out of --only");
        }

        if (only.FirstOrDefault(part => !placed.Contains(part)) is { } unplaced)
        {
            throw NoPlace(catalog, unplaced);
        }

        if (only.Except(catalog.WithoutAlternatives(only)).FirstOrDefault() is { } second)
        {
            var first = catalog[second].AlternativeTo!;
            throw Refused(
                $"{first.Part} and {second} are alternative ways to restore the same data",
                $"choose one: {first.Reason}"
            );
        }
    }

    private static DrException NoPlace(PartCatalog catalog, string part) =>
        Refused($"the inventory has no place for {part}", $"describe it under '{catalog[part].Section}:' there");

    private static string Words(IReadOnlyList<string> parts) =>
        parts.Count == 0 ? "nothing" : string.Join(" and ", parts);

    private static DrException Refused(string why, string hint) =>
        new(ErrorCode.Usage, $"this restore would not do what was asked: {why}", hint);
}

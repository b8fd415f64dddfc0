using Dr.Infrastructure.KubernetesApi;

namespace Dr.History.Undo;

/// <summary>Recognizes the deletions with which a pipeline replaces an object, such as <c>build-1</c> by <c>build-2</c>. Pure.</summary>
internal sealed class Replacements(Timeline timeline)
{
    private readonly ILookup<string, ObjectState> _created = timeline
        .UserChanges.Where(change => change.Previous is null && !change.Facts!.IsRestored)
        .ToLookup(change => FamilyOf(change.Name));

    /// <summary>Whether a successor was created at about that time. A new claim or namespace does not replace the old one's data.</summary>
    public bool Include(Removal removal) =>
        removal is { IsCompared: false, Last.Name: { Namespace: not null } name }
        && name.Type != ApiTypes.Claims
        && _created[FamilyOf(name)]
            .Any(successor =>
                successor.Order > removal.Born.Order
                && successor.Time - removal.Born.Time > MistakeSearch.SameCommand
                && (successor.Time - removal.Time).Duration() <= MistakeSearch.Recent
            );

    // A generated name ends with a number, a version or a hash.
    private static string FamilyOf(ObjectName name)
    {
        var start = name.Name.LastIndexOfAny(['-', '.']) + 1;
        var isGenerated = start > 0 && name.Name[start..].Any(char.IsAsciiDigit);
        return $"{name.Type.Name}/{name.Namespace}/{(isGenerated ? name.Name[..start] : name.Name)}";
    }
}

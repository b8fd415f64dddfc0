using Dr.Errors;
using Dr.Infrastructure.Wording;

namespace Dr.Application.Browsing;

/// <summary>What the user writes for an item or for all items below a prefix: <c>PART[:NAME]</c>.</summary>
public sealed record ItemPath(string Part, string Name)
{
    public static ItemPath Parse(string text) =>
        text.Split(':', 2) is [var part, var name] ? new ItemPath(part, name) : new ItemPath(text, "");

    /// <summary>The error for a name that matches nothing, with the nearest names as its hint.</summary>
    /// <param name="where">For the message: <c>point ID</c>.</param>
    /// <param name="names">The names in the part.</param>
    public DrException Unknown(string where, IEnumerable<string> names)
    {
        var nearest = Spelling.NearestNames(Name, names).Select(name => $"{Part}:{name}").ToList();
        return new DrException(
            ErrorCode.Usage,
            $"there is no {this} in {where}",
            (nearest.Count > 0 ? $"the nearest names are {string.Join(", ", nearest)}; " : "")
                + $"`dr-restore ls POINT {Part}` lists all"
        );
    }

    public override string ToString() => Name.Length == 0 ? Part : $"{Part}:{Name}";
}

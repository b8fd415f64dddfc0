using Dr.Infrastructure.Wording;
using Dr.Proofs;

namespace Dr.Application.Status;

/// <summary>A database as the status shows it: one server or file, or all members of a replicated database. Pure.</summary>
/// <param name="Members">The one that it is named after comes first.</param>
public sealed record ListedDatabase(string Name, IReadOnlyList<DatabaseStatus> Members)
{
    /// <summary>For a replicated database: its engine, its size, and how many members have a problem.</summary>
    public string Summary =>
        $"{Members[0].DescribeEngine()}, {Members.Count} members"
        + Count("DAMAGED", member => member.Failure is not null)
        + Count("NOT CHECKED", member => member is { Failure: null, NotChecked: not null });

    /// <summary>How the backup copied its members.</summary>
    public string Copy =>
        Members.All(member => member.Copy == Members[0].Copy)
            ? Members[0].Copy
            : string.Join("; ", Members.Select(member => $"{member.Name}: {member.Copy}"));

    /// <summary>Each takes the place of its first entry, so those with a problem stay at the top.</summary>
    public static IReadOnlyList<ListedDatabase> Of(IEnumerable<DatabaseStatus> entries) =>
        [
            .. entries
                .GroupBy(entry => entry.Member?.Of ?? entry.Name)
                .Select(members => new ListedDatabase(
                    members.Key,
                    [.. members.OrderBy(member => member.Name != members.Key)]
                )),
        ];

    /// <param name="now">Null to leave out what would be lost.</param>
    public IEnumerable<(string Label, string Text)> ToLines(DateTimeOffset? now = null) =>
        Members is [var only]
            ? [(only.Name, $"{only.DescribeEngine()}, {only.Copy}; {only.DescribeChecks()}{Loss(now)}")]
            : Members
                .Select(member =>
                    ($"  {member.Member!.Role}", $"{member.Name}, {member.Copy}; {member.DescribeChecks()}")
                )
                .Prepend((Name, Summary + Loss(now)));

    private string Loss(DateTimeOffset? now) =>
        now - Members[0].Moment is { } loss
            ? $"; loss: the last {HumanText.Duration(loss > TimeSpan.Zero ? loss : TimeSpan.Zero)}{(Members[0].FromChanges ? " (continuous)" : "")}"
            : "";

    private string Count(string problem, Func<DatabaseStatus, bool> hasIt) =>
        Members.Count(hasIt) is > 0 and var count ? $", {count} {problem}" : "";
}

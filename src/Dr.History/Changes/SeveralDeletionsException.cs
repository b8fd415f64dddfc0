using Dr.Errors;

namespace Dr.History.Changes;

/// <summary><c>--before-deletion</c> has no unmistakable choice.</summary>
/// <param name="candidates">Each begins with the option that gives the state before it.</param>
/// <param name="why">Null if it is only because there are several.</param>
public sealed class SeveralDeletionsException(IReadOnlyList<string> candidates, string? why = null)
    : DrException(
        ErrorCode.Usage,
        $"cannot determine which deletion is meant{(why is null ? "" : $", because {why}")}, so nothing was changed. The candidates:"
            + string.Concat(candidates.Select(line => $"\n  {line}")),
        "instead of --before-deletion, use the option at the start of its line; `dr-restore history` lists all"
    )
{
    public IReadOnlyList<string> Candidates => candidates;
}

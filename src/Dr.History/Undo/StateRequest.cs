using Dr.Segments;

namespace Dr.History.Undo;

/// <summary>The state that the user asks for. Without a point or a moment, Dr searches the history for it.</summary>
/// <param name="From">A point as it was typed.</param>
public sealed record StateRequest(string? From = null, RestoreMoment? Moment = null, bool BeforeDeletion = false)
{
    public bool IsNamed => From is not null || Moment is not null;
}

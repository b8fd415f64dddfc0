using Dr.Modules.Restores;
using Dr.Segments;

namespace Dr.History.Undo;

/// <summary>The state that the user asks for. Without a point or a moment, Dr searches the history for it.</summary>
/// <param name="From">A point as it was typed.</param>
public sealed record StateRequest(string? From = null, RestoreMoment? Moment = null, bool BeforeDeletion = false)
{
    public bool IsNamed => From is not null || Moment is not null;

    /// <summary>The options that name the same state later too; null if it is not named.</summary>
    public string? OptionsFor(RestoreSource.FromPoint source)
    {
        var point = From is null ? null : $"--from {source.Point.Id}";
        var moment = Moment switch
        {
            null => null,
            { Offset: { } revision, Source: null } => $"--at-revision {revision}",
            _ => $"--at {RestoreMoment.Text(Moment.Time ?? source.At ?? source.Point.StartedAt)}",
        };
        return IsNamed ? $"{point} {moment}".Trim() : null;
    }
}

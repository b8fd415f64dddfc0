using System.Globalization;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Engines.PostgreSql.Wal;

/// <summary>A timeline and its ancestors. Pure.</summary>
/// <param name="file">The text of its history file; null if it has none.</param>
internal sealed class WalHistory(long timeline, string? file)
{
    private readonly List<(long Timeline, long End)> _ancestors =
    [
        .. from line in (file ?? "").Split('\n', StringSplitOptions.TrimEntries)
        where line is [>= '0' and <= '9', ..]
        let words = line.Split('\t')
        select (long.Parse(words[0], null), PositionOf(words[1])),
    ];

    public long Timeline => timeline;

    /// <param name="text">As the server prints a position.</param>
    public static long PositionOf(string text) =>
        text.Split('/')
            .Aggregate(0L, (position, half) => (position << 32) + long.Parse(half, NumberStyles.HexNumber, null));

    /// <summary>The timeline of the byte before a position. The first file of a timeline also has the earlier bytes of its segment.</summary>
    public long TimelineBefore(long position) =>
        _ancestors
            .Where(ancestor => ancestor.End >= position)
            .Select(ancestor => ancestor.Timeline)
            .FirstOrDefault(timeline);

    /// <returns>The timelines that lead from an earlier one to this one; null if it is not an ancestor.</returns>
    public List<LogBranch>? ForksAfter(long earlier, string claim)
    {
        var since = _ancestors.SkipWhile(ancestor => ancestor.Timeline != earlier).ToList();
        var children = since.Skip(1).Select(ancestor => ancestor.Timeline).Append(timeline);
        return since.Count == 0 && earlier != timeline
            ? null
            : [.. since.Zip(children, (parent, child) => new LogBranch(child, parent.End, claim))];
    }
}

using Dr.Errors;
using Dr.Findings;

namespace Dr.Segments;

/// <summary>Reads the transactions of a running source in commit order.</summary>
public interface IChangeFeed
{
    /// <summary>Checks that the source can be followed.</summary>
    /// <returns>What the operator must change first; null if nothing.</returns>
    /// <exception cref="DrException">The source cannot be reached.</exception>
    Task<Finding?> CheckAsync(CancellationToken cancellationToken);

    /// <summary>Writes every transaction after the writer's position, and confirms once per interval. Never returns normally.</summary>
    /// <exception cref="GapException">The next transaction cannot be had.</exception>
    /// <exception cref="DrException">The source or the store failed; another call may succeed.</exception>
    Task FollowAsync(SegmentWriter writer, TimeSpan every, CancellationToken cancellationToken);

    /// <summary>Ends what it keeps running between the calls of <see cref="FollowAsync"/>, because another instance follows or Dr stops.</summary>
    Task ReleaseAsync() => Task.CompletedTask;
}

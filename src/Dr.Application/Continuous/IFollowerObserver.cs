using Dr.Findings;
using Dr.Segments;

namespace Dr.Application.Continuous;

/// <summary>Receives what happens to the chain of one source. It must neither block for long nor throw.</summary>
public interface IFollowerObserver
{
    /// <summary>The newest segment.</summary>
    /// <param name="isOwn">Whether this follower has just stored it.</param>
    void Seen(SegmentHeader header, bool isOwn);

    /// <summary>No chain can begin until a new point is taken. Repeated while that lasts.</summary>
    void NeedsPoint();

    /// <summary>The source's configuration does not allow following it.</summary>
    void Blocked(Finding obstacle);

    /// <summary>The source or the store failed. The follower tries again.</summary>
    void Failed(Exception exception);
}

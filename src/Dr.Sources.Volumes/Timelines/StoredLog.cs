using Dr.Segments;
using Dr.Sources.Volumes.Logs;

namespace Dr.Sources.Volumes.Timelines;

/// <summary>One chain of a database's log, with what a prune must know about it.</summary>
/// <param name="First">Its first intact segment.</param>
/// <param name="Confirmed">The last header that names it: the newest index, or else its last segment.</param>
internal sealed record StoredLog(StoredChain Chain, SegmentHeader First, SegmentHeader Confirmed);

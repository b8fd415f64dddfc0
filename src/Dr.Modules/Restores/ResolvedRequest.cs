using Dr.Catalogs;
using Dr.Findings;
using Dr.Recovery;
using Dr.Segments;

namespace Dr.Modules.Restores;

/// <summary>The state that the user has asked for, and how close the chosen point and its changes come to it.</summary>
public sealed record ResolvedRequest
{
    /// <summary>By source: how far it gets towards the requested moment. Empty if none was requested.</summary>
    public IReadOnlyDictionary<string, SourceMoment> Moments { get; init; } = new Dictionary<string, SourceMoment>();

    /// <summary>A time or a revision was requested, not `now`.</summary>
    public bool IsExactMoment { get; init; }

    /// <summary>The time that the user or Dr has chosen for the captured data; null for the newest state, and for that of a point.</summary>
    public DateTimeOffset? Time { get; init; }

    /// <summary>When the point's cluster was replaced; null if it was not. What was stored since belongs to its successor.</summary>
    public DateTimeOffset? ReplacedAt { get; init; }

    /// <summary>By source: until when changes after the point are stored. Empty if a moment was requested.</summary>
    public IReadOnlyDictionary<string, DateTimeOffset> NewerChanges { get; init; } =
        new Dictionary<string, DateTimeOffset>();

    /// <summary>Data that a request for the newest state includes, and that is known to be missing from this one.</summary>
    public IReadOnlyList<RestoreItem> Lacking { get; init; } = [];

    /// <summary>Copies that may have newer data for a request of the newest state. With a warning, one does.</summary>
    public IReadOnlyList<Finding> NewerCopies { get; init; } = [];

    /// <inheritdoc cref="ChosenPoint.Note"/>
    public string? Choice { get; init; }
}

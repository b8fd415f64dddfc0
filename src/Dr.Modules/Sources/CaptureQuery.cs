using Dr.Manifests;
using Dr.Modules.Restores;
using Dr.Segments;
using Dr.Signing;

namespace Dr.Modules.Sources;

/// <summary>Which of the captures that were committed after a point a reader wants.</summary>
public enum CaptureScope
{
    /// <summary>None of them.</summary>
    None,

    /// <summary>Those that were still running when the point was committed.</summary>
    Pending,

    /// <summary>The newest capture of each item that the point has. An item that was created again is another item.</summary>
    SameItems,

    /// <summary>The newest capture of every item.</summary>
    All,
}

/// <summary>Asks a source for the data that it has captured by itself, after a point.</summary>
public sealed record CaptureQuery(RestoreSource.FromPoint Source, IReadOnlyList<TrustedKey> Trusted, CaptureScope Scope)
{
    /// <summary>The requested moment; null for the newest data.</summary>
    public DateTimeOffset? At { get; init; }

    /// <summary>The newest usable point with this source, with which the newest data is compared; null if that is not wanted.</summary>
    public RecoveryPoint? Newest { get; init; }
}

/// <param name="Manifest">That of the point, as if it had been taken with these captures; null if none was added.</param>
/// <param name="NewerUntil">When the newest capture ended that was not added; null if there is none.</param>
public sealed record AddedCaptures(Manifest? Manifest, SourceMoment Moment, DateTimeOffset? NewerUntil);

using Dr.Catalogs;
using Dr.Manifests;
using Dr.Segments;

namespace Dr.Modules.Sources;

/// <summary>Which of the captures that were committed after a point a reader wants.</summary>
public enum CaptureScope
{
    /// <summary>None of them.</summary>
    None,

    /// <summary>Those that were still running when the point was committed.</summary>
    Pending,

    /// <summary>The newest capture of each claim that the point has. A claim that was created again is another claim.</summary>
    SameClaims,

    /// <summary>The newest capture of every claim.</summary>
    All,
}

/// <summary>What the user expects of the checks of each application.</summary>
public enum StateDemand
{
    /// <summary>Nothing: the point was named by its id.</summary>
    AsStored,

    /// <summary>Known damage is marked, and never replaced by older data.</summary>
    Undamaged,

    /// <summary>An application that is not proven in the point gets its newest proven backup.</summary>
    Proven,
}

/// <summary>A requested state of the applications.</summary>
/// <param name="Point">The point that the control plane starts from.</param>
/// <param name="Listing">It has that point, and need not have the others.</param>
public sealed record StateQuery(RecoveryPoint Point, CatalogListing Listing, CaptureScope Scope, StateDemand Demand)
{
    /// <summary>The requested moment; null for the newest data.</summary>
    public DateTimeOffset? At { get; init; }
}

/// <param name="Manifest">That of the point, as if it had been taken with the chosen backups; null if it has those itself.</param>
/// <param name="NewerUntil">When the newest capture ended that was not chosen; null if there is none.</param>
public sealed record ResolvedState(Manifest? Manifest, SourceMoment Moment, DateTimeOffset? NewerUntil);

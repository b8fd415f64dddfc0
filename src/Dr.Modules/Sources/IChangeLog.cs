using Dr.Manifests;
using Dr.Modules.Browsing;
using Dr.Modules.Restores;
using Dr.Recovery;
using Dr.Segments;

namespace Dr.Modules.Sources;

/// <summary>What a source adds for continuous protection: how its changes are followed, replayed and proven.</summary>
public interface IChangeLog
{
    /// <summary>The file that <c>fetch</c> writes for a replay. It replaces an artifact of the same name.</summary>
    ArtifactName Output { get; }

    /// <summary>Null if the point lacks the source or its position.</summary>
    LogPosition? PositionOf(Manifest manifest);

    /// <param name="source">What this module's <see cref="ISourceModule.Configure"/> returned.</param>
    IChangeFeed CreateFeed(IConfiguredSource source, SourceContext context);

    /// <summary>Which moment a replay reaches, and how exact that is.</summary>
    Decision Describe(ChangeReplay replay);

    /// <summary>The time up to which a replay has every change.</summary>
    DateTimeOffset CompleteUntil(ChangeReplay replay) => replay.Reached;

    /// <summary>What a replay does to the items that the module's browser lists.</summary>
    IAsyncEnumerable<LoggedChange> ListAsync(
        RestoreSource.FromPoint start,
        ChangeReplay replay,
        CancellationToken cancellationToken
    ) => AsyncEnumerable.Empty<LoggedChange>();

    /// <summary>Writes <see cref="Output"/> for the source's replay.</summary>
    /// <param name="output">Empty, seekable and readable.</param>
    /// <param name="scratch">A private folder for temporary files.</param>
    Task WriteAsync(RestoreSource.FromPoint source, Stream output, string scratch, CancellationToken cancellationToken);

    /// <summary>Replays the changes between two points onto the earlier one, and compares the result with the later one.</summary>
    /// <returns>What differs; null if nothing could be compared.</returns>
    Task<IReadOnlyList<string>?> CompareAsync(ReplayProofContext context, CancellationToken cancellationToken);
}

/// <param name="Earlier">With a replay to the position of <paramref name="Later"/>.</param>
/// <param name="RestoreAsync">Restores this source of the earlier point into a sandbox; null if this machine lacks the programs.</param>
public sealed record ReplayProofContext(
    RestoreSource.FromPoint Earlier,
    RestoreSource.FromPoint Later,
    string Scratch,
    Func<CancellationToken, Task<Inventory?>> RestoreAsync
);

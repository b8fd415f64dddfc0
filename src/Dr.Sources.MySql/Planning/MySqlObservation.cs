namespace Dr.Sources.MySql.Planning;

/// <summary>The result of verifying the restored database.</summary>
/// <param name="Server">For display: <c>MariaDB 10.11.6 at 10.0.0.5:3306</c>.</param>
/// <param name="Schemas">The target names of the restored schemas.</param>
/// <param name="Orphans">Rows whose parent is missing.</param>
/// <param name="Sound">Tables that pass <c>CHECK TABLE</c>.</param>
/// <param name="Equal">Tables with the captured digest; null if no digests were recorded.</param>
public sealed record MySqlObservation(
    string Server,
    IReadOnlyList<string> Schemas,
    int Tables,
    long Rows,
    int ForeignKeys,
    long Orphans,
    int Views,
    int Routines,
    int Triggers,
    int Events,
    int Sound,
    int? Equal = null
)
{
    /// <summary>Transactions that were replayed after the point was verified; null if none were asked for.</summary>
    public long? Replayed { get; init; }

    /// <inheritdoc cref="MySqlRestorePlan.Discarded"/>
    public IReadOnlyList<Discarded>? Discarded { get; init; }
}

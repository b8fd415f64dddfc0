using System.Text.Json.Serialization;
using Dr.Findings;

namespace Dr.Proofs;

/// <summary>What the proofs of a cluster have found about each of its databases. Pure.</summary>
public sealed class DatabaseHistory
{
    private readonly List<Proof> _proofs;
    private readonly ILookup<string, (Proof Proof, ProofRow Row)> _rows;

    /// <param name="proofs">In any order. Each has <see cref="Proof.Databases"/>.</param>
    public DatabaseHistory(IEnumerable<Proof> proofs)
    {
        _proofs = [.. proofs.OrderByDescending(proof => proof.Id).ThenByDescending(proof => proof.At)];
        _rows = _proofs
            .SelectMany(proof => proof.Databases!, (proof, row) => (proof, row))
            .ToLookup(pair => pair.row.Source);
    }

    /// <summary>The databases of the newest point that was checked.</summary>
    public IEnumerable<DatabaseStatus> Current => (_proofs.FirstOrDefault()?.Databases ?? []).Select(StatusOf);

    /// <summary>Those, and the ones that were removed after they had failed a check since that time.</summary>
    public IEnumerable<DatabaseStatus> CurrentOrFailedSince(DateTimeOffset since) =>
        Current.UnionBy(
            _rows.Select(rows => StatusOf(rows.First().Row)).Where(database => database.Failure?.At >= since),
            database => database.Name
        );

    /// <summary>The findings of those that have not passed a check since they failed one.</summary>
    public IEnumerable<Finding> Damage =>
        from database in Current
        where database.Failure is not null
        from finding in ResultsOf(database.Name).First().Proof.Findings
        where finding.Code == Codes.Proof.DatabaseDamaged && finding.Subject == database.Name
        select finding;

    /// <param name="database">A row with <see cref="ProofRow.Database"/>.</param>
    public DatabaseStatus StatusOf(ProofRow database)
    {
        var name = database.Source;
        var results = ResultsOf(database.Source).ToList();
        var obstacle = database.Database!.Exemption is null ? ObstacleOf(name) : null;
        return new DatabaseStatus(name, database.Database.Engine, database.Database.Copy)
        {
            Version = database.Database.Version,
            Member = database.Database.Member,
            Moment = database.Database.CapturedAt,
            LogEnd = database.Database.LogEnd,
            HasSql = database.Database.HasSql,
            LastPassed = CheckOf(results.Find(result => result.Row.State == SourceProofState.Compared).Proof),
            Failure = results is [{ Row.State: SourceProofState.Failed } last, ..] ? CheckOf(last.Proof) : null,
            Remark = _rows[name].FirstOrDefault().Row is { State: not SourceProofState.Compared } newest
                ? newest.Text
                : null,
            Exemption = database.Database.Exemption,
            NotChecked = obstacle?.NeedsAction(_rows[name].First().Proof.At) == true ? obstacle : null,
        };
    }

    /// <summary>That of its newest proof. Null if any proof of the same point checked it, for example on another machine.</summary>
    public CheckObstacle? ObstacleOf(string name) =>
        _rows[name].FirstOrDefault() is ({ } proof, { } row) && ResultsOf(name).FirstOrDefault().Proof?.Id != proof.Id
            ? row.Database!.Obstacle
            : null;

    /// <summary>When its engine last found it intact or empty; null if it never has.</summary>
    public DateTimeOffset? LastSoundAt(string name) =>
        ResultsOf(name).FirstOrDefault(result => result.Row.State != SourceProofState.Failed).Proof?.At;

    /// <summary>Null if it never had one.</summary>
    public DateTimeOffset? LastTurnOf(string name) =>
        _rows[name].Where(pair => pair.Row.Database!.HadTurn).Max(pair => (DateTimeOffset?)pair.Proof.At);

    /// <summary>The databases whose last check in this point failed.</summary>
    public IEnumerable<DatabaseStatus> FailedIn(RecoveryPointId point) =>
        from rows in _rows
        from result in ResultsOf(rows.Key)
        where result.Proof.Id == point && result.Row.State == SourceProofState.Failed
        select StatusOf(result.Row);

    /// <summary>The same, and those of the point that have not had their turn since they failed in an earlier one.</summary>
    public IEnumerable<string> DamagedIn(RecoveryPointId point) =>
        from row in _proofs.Find(proof => proof.Id == point)?.Databases ?? []
        let result = ResultsOf(row.Source).FirstOrDefault(result => result.Proof.Id <= point)
        where result.Row?.State == SourceProofState.Failed
        select row.Source;

    private static DatabaseCheckTime? CheckOf(Proof? proof) => proof is null ? null : new(proof.Id, proof.At);

    // For each point, the last check in which the engine came to a result.
    private IEnumerable<(Proof Proof, ProofRow Row)> ResultsOf(string name) =>
        _rows[name]
            .Where(pair =>
                pair.Row.State is SourceProofState.Compared or SourceProofState.Failed or SourceProofState.Empty
            )
            .DistinctBy(pair => pair.Proof.Id);
}

/// <inheritdoc cref="DatabaseFacts"/>
public sealed record DatabaseStatus(string Name, string Engine, string Copy)
{
    /// <inheritdoc cref="DatabaseFacts.Version"/>
    public string? Version { get; init; }

    /// <inheritdoc cref="DatabaseFacts.Member"/>
    public DatabaseMembership? Member { get; init; }

    /// <summary>The newest point in which it passed its check; null if there is none.</summary>
    public DatabaseCheckTime? LastPassed { get; init; }

    /// <summary>Null unless the newest check with a result failed.</summary>
    public DatabaseCheckTime? Failure { get; init; }

    /// <summary>What the newest proof says if the database did not pass in it; otherwise null.</summary>
    public string? Remark { get; init; }

    /// <inheritdoc cref="DatabaseFacts.Exemption"/>
    public string? Exemption { get; init; }

    /// <summary>Null unless the proofs cannot check it, or it has waited too long for its turn.</summary>
    public CheckObstacle? NotChecked { get; init; }

    /// <summary>The newest state that can be restored; null if that was not determined.</summary>
    public DateTimeOffset? Moment { get; init; }

    /// <inheritdoc cref="DatabaseFacts.LogEnd"/>
    [JsonIgnore]
    public long? LogEnd { get; init; }

    /// <inheritdoc cref="DatabaseFacts.HasSql"/>
    [JsonIgnore]
    public bool HasSql { get; init; }

    /// <summary>Its stored log leads to that state.</summary>
    public bool FromChanges { get; init; }
}

/// <param name="At">When the check ran.</param>
public sealed record DatabaseCheckTime(RecoveryPointId Point, DateTimeOffset At);

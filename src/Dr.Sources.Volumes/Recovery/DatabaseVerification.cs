using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.KubernetesApi;
using Dr.Modules.Restores;
using Dr.Recovery;
using Dr.Sources.Volumes.Cluster;
using Dr.Sources.Volumes.Databases;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Planning;

namespace Dr.Sources.Volumes.Recovery;

/// <summary>The last steps for one database whose files are in place: it resets its state in the cluster, and queries its servers.</summary>
/// <param name="recovered">Null if it has kept its surviving files.</param>
internal sealed class DatabaseVerification(
    IServerRecovery engine,
    RestorePlan plan,
    PlannedDatabase database,
    RecoveryResult? recovered
)
{
    private readonly DatabaseFindings _findings = new(plan, database);
    private ManualStep? _step = recovered?.Doubt;
    private string? _skipped;
    private int _serving;

    public string Name => database.Name;

    /// <summary>What the last query has found; null if it has found nothing, or if there was none.</summary>
    public string? Problem { get; private set; }

    public bool IsFinished => _serving > 0 || _skipped is not null;

    public IEnumerable<Finding> Findings
    {
        get
        {
            if (_serving < database.Servers.Count && _step is not null)
            {
                yield return _findings.Needs(_step);
            }

            if (Problem is not null)
            {
                yield return _findings.NotServing(Problem);
            }
        }
    }

    public DatabaseObservation Observation =>
        new(
            Name,
            database.Engine,
            [.. database.Servers.Select(server => server.Claim)],
            $"{recovered?.Summary ?? "kept as found"}; {State}"
        )
        {
            Timeline = recovered?.Timeline,
            IsServing = _skipped is null ? _serving > 0 : null,
        };

    private string State =>
        _serving switch
        {
            0 => _skipped is null ? "NOT serving" : $"not queried, because {_skipped}",
            1 => "serving",
            _ => $"serving with {_serving} members",
        };

    public void Skip(string reason) => (_skipped, Problem) = (reason, null);

    /// <param name="restored">The volumes that have the files of the point.</param>
    public async Task ResetStateAsync(
        ApiClient api,
        RunningServers servers,
        IReadOnlySet<string> restored,
        CancellationToken cancellationToken
    )
    {
        // The state belongs to a member that runs on with newer data.
        var started = database.Servers.Where(server => servers.PodsOf(server).Count > 0).ToList();
        if (!restored.Contains(database.First.Name) || !started.TrueForAll(server => restored.Contains(server.Name)))
        {
            return;
        }

        try
        {
            _step =
                await engine.ResetStateAsync(new(database, $"{plan.Run}", started.Count > 0), api, cancellationToken)
                ?? _step;
        }
        catch (ClusterException exception)
        {
            _step = new(
                $"may elect no leader: {exception.Message}",
                $"{exception.Hint}; then run `dr-restore resume {plan.Run}`"
            );
        }
    }

    public async Task QueryAsync(ApiClient api, RunningServers servers, CancellationToken cancellationToken)
    {
        try
        {
            var workloads = await ClaimWorkloads.ReadAsync(api, database.Namespace, cancellationToken);
            var expected = database
                .Servers.Where(server =>
                    servers.PodsOf(server).Count > 0 || (workloads.WantsPodFor(server.Claim) ?? AwaitsOperator(server))
                )
                .ToList();
            if (expected.Count == 0 || !database.CanBeQueried)
            {
                Skip(
                    expected.Count == 0
                        ? $"its pods are stopped: start them, and run `dr-restore resume {plan.Run}`"
                        : "the backup has not logged in either"
                );
                return;
            }

            if (expected.Select(servers.FindUnknownNode).OfType<string>().FirstOrDefault() is { } node)
            {
                Skip($"{node} is not a host of the inventory");
                _step ??= recovered is null
                    ? null
                    : new($"was {State}", "check that it takes writes, replicates and archives");
                return;
            }

            var logins = await Task.WhenAll(expected.Select(server => servers.LogInAsync(server, cancellationToken)));
            Problem = await engine.FindProblemAsync(
                new(database, logins, recovered?.Timeline, plan.Kind.IsIsolated),
                cancellationToken
            );
            _serving = Problem is null ? logins.Length : 0;
        }
        catch (DrException exception)
        {
            Problem = exception.Message.ReplaceLineEndings(": ");
        }
    }

    // An operator creates its pods only when it runs itself, and no workload shows that they are missing.
    private bool AwaitsOperator(PlannedServer server)
    {
        var isStopped = recovered?.Findings.Any(finding => finding.Code == Codes.Objects.Collision) == true;
        var hasOperator = plan.RequiredVolumes.IsRebuild
            ? server.Placement?.Owner is not null
            : plan.Claims?.Any(claim => claim.Name == server.Claim && claim.AwaitsOperator) == true;
        return hasOperator && !isStopped && server.Database.Consistency == Consistency.Database;
    }
}

using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.Wording;
using Dr.Modules.Restores;
using Dr.Modules.Sources;
using Dr.Proofs;
using Dr.Runs;
using Dr.Segments;
using Dr.Sources.Volumes.Databases;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Logs;
using Dr.Sources.Volumes.Restic;
using Dr.Sources.Volumes.Timelines;

namespace Dr.Sources.Volumes.Proving;

/// <summary>Replays the log of each database from its backup before a point to its last stored commit, and lets its engine check the result.</summary>
internal sealed class LogProof(
    VolumeTools tools,
    EngineCatalog engines,
    ProofContext context,
    RestoreSource.FromPoint source,
    IProgress<RunEvent> progress
)
{
    // The time of a shorter replay is mostly that of starting its server.
    private const long LeastMeasured = 32 << 20;

    private readonly StoredLogs _logs = StoredLogs.Of(source, context.Sandbox.Folder);
    private readonly TimeProvider _clock = context.Sandbox.Clock;
    private readonly List<CoveredPart> _covered = [];
    private readonly List<Finding> _findings = [];
    private (long Bytes, double Seconds) _replayed;

    public async Task<ChangesReport> RunAsync(CancellationToken cancellationToken)
    {
        var index = await StreamIndex.ReadAsync(_logs.Segments, cancellationToken);
        using var late = new CancellationTokenSource(context.Options.Deadline, _clock);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, late.Token);

        // The order differs for each point, so that a large database does not always use up the time of the same others.
        var streams = (index?.Index?.Streams ?? [])
            .Where(end => end.CoveredFrom is not null)
            .OrderBy(end => HashCode.Combine(end.Stream, source.Point.Id));
        foreach (var end in streams)
        {
            try
            {
                stop.Token.ThrowIfCancellationRequested();
                await progress.StepAsync(
                    $"proof/changes/{end.Subject}",
                    $"replay the log of {end.Subject}",
                    () => ProveAsync(end, stop.Token),
                    text => text
                );
            }
            catch (IntegrityException damage) when (!stop.IsCancellationRequested)
            {
                _findings.Add(Damaged(end, damage.Message));
            }
            catch (Exception exception)
                when (exception is DrException or IOException or OperationCanceledException
                    && !cancellationToken.IsCancellationRequested
                )
            {
                _findings.Add(
                    late.IsCancellationRequested
                        ? NotProven(end, "the time was over", "increase clusters[].proof.deadline in dr.yaml")
                        : NotProven(end, exception.Message, "fix the cause, then run `dr-service prove` again")
                );
            }
        }

        return new(_covered, _findings)
        {
            LogBytesPerSecond = _replayed.Seconds > 0 ? Math.Round(_replayed.Bytes / _replayed.Seconds) : null,
        };
    }

    private static Finding NotProven(StreamEnd end, string why, string hint) =>
        new(Severity.Warning, Codes.Continuous.NotProven, end.Subject, $"its log was not replayed: {why}", hint);

    private Finding Damaged(StreamEnd end, string why) =>
        new(
            Severity.Critical,
            Codes.Continuous.Damaged,
            end.Subject,
            $"the log of {end.Subject} does not restore: {why}",
            $"moments before the damage and after the next backup still restore; run `dr-service backup {source.Point.Cluster}`"
        )
        {
            IsDamage = true,
        };

    private async Task<string> ProveAsync(StreamEnd end, CancellationToken cancellationToken)
    {
        var chains = await StoredChain.ListAsync(_logs.Segments, end.Stream!, new(0, [end]), cancellationToken);
        var chain =
            chains.Find(chain => chain.Indexed is not null)
            ?? throw new IntegrityException("its segments are missing or damaged", "");
        if (await FindBaseAsync(chain, cancellationToken) is not { } snapshots)
        {
            _findings.Add(
                NotProven(
                    end,
                    "the store has no backup that it continues",
                    $"run `dr-service backup {source.Point.Cluster}`"
                )
            );
            return "no backup";
        }

        var start = chain.BaseIn(snapshots)!;
        var (path, damage) = await _logs.ReadPathAsync(chain, start.LogEnd!, null, cancellationToken);
        if (
            await _logs.PlanAsync(damage is null ? path! : throw damage, start.LogEnd!, null, cancellationToken)
            is not { } replay
        )
        {
            return "it has no commit since its backup";
        }

        var verdict = await ReplayAsync(start, snapshots, replay, cancellationToken);
        if (verdict.State is SourceProofState.Compared or SourceProofState.Empty)
        {
            _covered.Add(
                new(
                    end.Subject,
                    $"its backup of {HumanText.Time(start.Moment)} with {HumanText.Size(replay.Bytes)} of its log, up to {HumanText.Time(chain.Until)}, passed"
                )
            );
            return "passed";
        }

        var finding =
            verdict.State == SourceProofState.Failed
                ? Damaged(end, verdict.Reason)
                : NotProven(end, verdict.Reason, verdict.Hint);
        _findings.Add(
            verdict.Detail.Length == 0
                ? finding
                : finding with
                {
                    Message = $"{finding.Message}: {verdict.Detail}",
                    Unsealed = finding,
                }
        );
        return verdict.Reason;
    }

    /// <returns>The newest backup before that of the point, or else the oldest of the chain.</returns>
    private async Task<IReadOnlyList<VolumeSnapshot>?> FindBaseAsync(
        StoredChain chain,
        CancellationToken cancellationToken
    )
    {
        var own = chain.BaseIn(VolumesFacts.Of(context.Manifest).Snapshots)?.Moment ?? source.Point.StartedAt;
        var first = (await _logs.Segments.FirstIntactAsync(chain.Segments, chain.Segments.Numbers, cancellationToken))!;
        var oldest = _clock.GetUtcNow().AddSeconds(-chain.Last.KeepSeconds);
        IReadOnlyList<VolumeSnapshot>? found = null;
        foreach (
            var (candidate, snapshots) in await EarlierBackups.ReadAsync(
                source,
                chain,
                allCaptures: false,
                cancellationToken
            )
        )
        {
            var start = candidate.Server;
            // The log of an old backup may have been pruned.
            if (found is null || start.Moment > oldest || candidate.IsWithin(first))
            {
                found = snapshots;
                if (start.Moment < own)
                {
                    break;
                }
            }
        }

        return found;
    }

    private async Task<EngineVerdict> ReplayAsync(
        StoredServer start,
        IReadOnlyList<VolumeSnapshot> snapshots,
        LogReplay replay,
        CancellationToken cancellationToken
    )
    {
        var stored = new StoredDatabase(start.Snapshot, start.Database, engines.Named(start.Database.Engine))
        {
            Log = new(_logs, replay),
        };
        var files = snapshots
            .IntersectBy(stored.Places.Select(place => place.Claim), snapshot => snapshot.Name)
            .Sum(snapshot => snapshot.Bytes);
        if (files + replay.Bytes > new DriveInfo(context.Sandbox.Folder).AvailableFreeSpace / 2)
        {
            return EngineVerdict.NotChecked(
                "with its log, it is larger than half of the free space of the sandbox",
                "set clusters[].proof.directory in dr.yaml to a folder on a larger disk"
            );
        }

        var repositories = new PointRepositories(
            tools,
            source,
            DatabaseProof.CacheIn(context.Sandbox),
            cancellationToken
        );
        var programs = new EnginePrograms(context.Options, context.Programs, _clock);
        var trial = new DatabaseTrial(repositories, new(snapshots, 0), context.Sandbox, engines, programs);
        var verdict =
            await trial.FindObstacleAsync(stored, cancellationToken)
            ?? (await trial.RunAsync(stored, isGuess: false, cancellationToken)).Verdict!;
        if (verdict.State == SourceProofState.Compared && replay.Bytes >= LeastMeasured)
        {
            _replayed = (_replayed.Bytes + replay.Bytes, _replayed.Seconds + trial.ReplayTime.TotalSeconds);
        }

        return verdict;
    }
}

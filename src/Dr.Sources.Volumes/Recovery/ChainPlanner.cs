using Dr.Errors;
using Dr.Segments;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Logs;
using Dr.Sources.Volumes.Planning;

namespace Dr.Sources.Volumes.Recovery;

/// <summary>Plans the replay of one chain of a database's log onto a backup that it continues.</summary>
/// <param name="requested">Null for the end of the chain.</param>
/// <param name="isOptional">See <see cref="PlannedLog.IsOptional"/>.</param>
internal sealed class ChainPlanner(StoredLogs logs, DateTimeOffset? requested, bool isOptional)
{
    /// <exception cref="DrException">The log before that time is damaged, or no identity opens it.</exception>
    public async Task<PlannedLog> PlanAsync(StoredChain chain, StoredServer start, CancellationToken cancellationToken)
    {
        var (path, damage) = await logs.ReadPathAsync(chain, start.LogEnd!, requested, cancellationToken);
        var until = damage is null ? chain.Until : new[] { path?.Last.Until, start.Moment }.Max()!.Value;
        if (damage is not null && !isOptional)
        {
            throw new IntegrityException(
                $"cannot restore {chain.Last.Subject}: {damage.Message}",
                $"restore a moment up to {RestoreMoment.Text(until)}, or one after its next backup",
                damage
            );
        }

        if (path is null)
        {
            return new(until, damage!.Message, null);
        }

        var time = requested;
        var shortfall = damage?.Message;
        if (
            path.Known.Select(header => header.Inexact).FirstOrDefault(range => range?.Contains(requested) == true) is
            { } inexact
        )
        {
            time = inexact.Since.AddMilliseconds(-1);
            shortfall =
                $"its state is not certain until {RestoreMoment.Text(inexact.Until.AddMilliseconds(1))}, during a failover, a step of its clock or the drop of a database";
        }

        var reached = time < until ? time.Value : until;
        var changed = await path.FindAsync(header => ChangeOf(header)?.Until > start.Moment, cancellationToken);
        return new(reached, shortfall, await logs.PlanAsync(path, start.LogEnd!, time, cancellationToken))
        {
            LaterCommits = chain.Facts.Commits - await logs.CountAsync(path, reached, cancellationToken),
            HasOlderSettings = changed is not null && ChangeOf(changed)!.Since < reached,
        };

        static TimeRange? ChangeOf(SegmentHeader header) => LogFacts.Of(header).Settings?.Changed;
    }
}

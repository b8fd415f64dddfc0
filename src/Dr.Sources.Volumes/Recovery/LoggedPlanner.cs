using Dr.Errors;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Logs;
using Dr.Sources.Volumes.Planning;

namespace Dr.Sources.Volumes.Recovery;

/// <summary>Takes a database with a <see cref="LoggedState"/> to the moment of its backup, which its files alone do not reach.</summary>
/// <param name="time">The requested one; null for none.</param>
/// <param name="isOptional">See <see cref="PlannedLog.IsOptional"/>.</param>
internal sealed class LoggedPlanner(StoredLogs logs, DateTimeOffset? time, bool isOptional)
{
    /// <param name="requested">What the search for a later moment has found; null for nothing.</param>
    /// <exception cref="DrException">That part of its log is damaged, or no identity opens it.</exception>
    public async Task<PlannedLog> PlanAsync(
        StoredServer server,
        PlannedLog? requested,
        CancellationToken cancellationToken
    )
    {
        var (until, replay) = server.Database.Logged!;
        try
        {
            await (replay is null ? Task.CompletedTask : logs.VerifyAsync(replay, cancellationToken));
        }
        catch (DrException exception) when (isOptional && exception is IntegrityException or KeyException)
        {
            return new(server.Moment, exception.Message, null);
        }
        catch (IntegrityException damage)
        {
            throw new IntegrityException(
                $"cannot restore {server.Snapshot.Name}:/{server.Database.Path}: this backup needs its log, and {damage.Message}",
                $"choose a point from `dr-restore status -n {server.Snapshot.Application()}`",
                damage
            );
        }

        var isLater = time > until && !server.Snapshot.IsOfMoment(time.Value);
        return new(until, requested?.Shortfall ?? (isLater ? "its log is not stored beyond its backup" : null), replay)
        {
            IsOptional = isOptional,
        };
    }
}

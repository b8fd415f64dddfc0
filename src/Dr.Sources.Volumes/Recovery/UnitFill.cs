using Dr.Errors;
using Dr.Modules.Restores;
using Dr.Recovery.Running;
using Dr.Sources.Volumes.Databases;
using Dr.Sources.Volumes.Logs;

namespace Dr.Sources.Volumes.Recovery;

/// <summary>Restores one claim, or all claims of a database. Their files are put in place only when all are staged and recovered.</summary>
internal sealed class UnitFill(
    IReadOnlyList<ClaimFill> claims,
    EngineCatalog engines,
    RestoreSource.FromPoint source,
    PrefetchedLogs prefetched,
    StepContext context,
    TimeProvider clock
)
{
    // Each is a session of sshd, which allows ten on one connection, and several units are filled at once.
    private const int ClaimsAtOnce = 2;

    public IReadOnlyList<ClaimFill> Claims => claims;

    /// <summary>Empty until its files are recovered.</summary>
    public IReadOnlyList<RecoveryResult> Databases { get; private set; } = [];

    /// <param name="stage">Calls <see cref="ClaimFill.StageAsync"/>.</param>
    /// <exception cref="DrException">A claim has not got its files.</exception>
    public async Task RunAsync(Func<ClaimFill, Task> stage, bool onlyStages, CancellationToken cancellationToken)
    {
        try
        {
            foreach (var chunk in claims.Chunk(ClaimsAtOnce))
            {
                await Task.WhenAll(chunk.Select(stage));
            }

            var staged = claims
                .Where(claim => claim.Staged is not null)
                .ToDictionary(claim => claim.Fill.Snapshot.Name, claim => claim.Staged!);
            var placed = claims.Where(claim => claim.IsPlaced).Select(claim => claim.Fill.Snapshot.Name);
            var recovery = new DatabaseRecovery(engines, source, context, staged, clock) { Prefetched = prefetched };
            await PatchAsync(recovery, cancellationToken);
            Databases = await recovery.RunAsync([.. placed], cancellationToken);
            if (onlyStages)
            {
                return;
            }

            // A pod may have started meanwhile, and then no member is replaced.
            await Task.WhenAll(claims.Select(claim => claim.RequireUnusedAsync(cancellationToken)));
            foreach (var claim in claims)
            {
                await claim.PlaceAsync(cancellationToken);
            }
        }
        catch (Exception exception) when (exception is DrException or OperationCanceledException)
        {
            await Task.WhenAll(claims.Select(claim => claim.CleanUpAsync()));
            throw;
        }
    }

    private async Task PatchAsync(DatabaseRecovery recovery, CancellationToken cancellationToken)
    {
        if (claims.Where(claim => claim.NeedsPatch).ToList() is [_, ..] patched)
        {
            await Task.WhenAll(claims.Select(claim => claim.RequireUnusedAsync(cancellationToken)));
            await recovery.NoteReplacedAsync(cancellationToken);
            foreach (var claim in patched)
            {
                await claim.PatchAsync(cancellationToken);
            }
        }
    }
}

using Dr.Application.Configuration;
using Dr.Copies;
using Dr.Infrastructure.CommandLine;
using Dr.Restore.Views;
using Dr.Segments;

namespace Dr.Restore.Commands;

/// <summary>Determines how far each copy is behind the primary store, for <c>list</c>.</summary>
internal static class ListedCopies
{
    /// <param name="usable">When each usable point of the primary was completed.</param>
    /// <returns>Empty if a copy is being listed, because the primary may be gone.</returns>
    public static async Task<IReadOnlyList<ListedCopy>> ReadAsync(
        Invocation invocation,
        DrConfiguration configuration,
        ClusterOptions cluster,
        IReadOnlyList<(RecoveryPointId Id, DateTimeOffset Time)> usable,
        IReadOnlyList<CoveredWindow> covered,
        CancellationToken cancellationToken
    )
    {
        return configuration.Original is null ? await Task.WhenAll(configuration.Copies.Select(ReadOneAsync)) : [];

        async Task<ListedCopy> ReadOneAsync(CopyOptions copy)
        {
            var (listed, problem) = await CopyQuery.AskAsync<ListedCopy>(
                configuration.Using(copy.Name),
                cluster,
                invocation.ProgramEnvironment,
                async (points, stop) =>
                {
                    var now = invocation.Clock.GetUtcNow();
                    var copied = (await points.ListAsync(stop)).Points;
                    var newest = copied.FirstOrDefault(entry => entry.IsComplete)?.Point.Id;
                    var loss = copied.FirstOrDefault(entry => !entry.IsComplete) is { } damaged
                        ? $"it lacks data of {damaged.Point.Id}; see `dr-restore list --store {copy.Name}`"
                        : null;
                    var segments = await points.Segments.NewestAsync(await points.Segments.ListAsync(null, stop), stop);
                    var lag = CopyLag.Of(
                        usable,
                        newest,
                        covered.Select(window => (window.Source, window.Chain, window.Until)),
                        segments,
                        now
                    );
                    var isArchived = copied is [{ Archived: not null }, ..];
                    loss ??= isArchived
                        ? $"its newest point must be retrieved first; see `dr-restore list --store {copy.Name}`"
                        : null;
                    return new ListedCopy(copy.Name, newest, Math.Round(lag.TotalSeconds, 3), loss, isArchived);
                },
                cancellationToken
            );
            return listed ?? new ListedCopy(copy.Name, null, null, problem);
        }
    }
}

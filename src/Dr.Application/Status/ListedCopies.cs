using Dr.Application.Configuration;
using Dr.Copies;
using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.Wording;
using Dr.Segments;

namespace Dr.Application.Status;

/// <summary>Determines how far each copy is behind the primary store.</summary>
public static class ListedCopies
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
                    var segments = await points.Segments.NewestAsync(
                        await points.Segments.OutlineAsync(null, stop),
                        stop
                    );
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

/// <param name="Newest">Its newest point.</param>
/// <param name="Archived">Its newest point must be retrieved from an archive before it can be read.</param>
/// <param name="Problem">What it has lost; or why it cannot be read, in which case the lag is unknown.</param>
public sealed record ListedCopy(
    string Name,
    RecoveryPointId? Newest,
    double? LagSeconds,
    string? Problem,
    bool Archived = false
)
{
    public string Describe() =>
        LagSeconds is not { } lag ? $"cannot be read: {Problem}"
        : Problem is not null ? $"{(Archived ? "ARCHIVED" : "INCOMPLETE")}: {Problem}"
        : $"{(lag == 0 ? "up to date" : $"lag {HumanText.Duration(TimeSpan.FromSeconds(lag))}")}; {(Newest is { } id ? $"newest point {id}" : "no points")}";
}

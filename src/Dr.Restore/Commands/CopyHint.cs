using System.CommandLine;
using Dr.Application.Configuration;
using Dr.Catalogs;
using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.CommandLine;
using Dr.Stores;

namespace Dr.Restore.Commands;

/// <summary>If a command fails because of its store, names another store or an earlier time that has the point.</summary>
internal static class CopyHint
{
    public static async Task<ErrorCode?> RunAsync(
        Invocation invocation,
        Func<Task<ErrorCode?>> run,
        CancellationToken cancellationToken
    )
    {
        await RefuseHiddenLatestAsync(invocation, cancellationToken);
        try
        {
            var code = await run();
            if (code == ErrorCode.Damaged && await FindAsync(invocation, cancellationToken) is { } hint)
            {
                invocation.ProgramEnvironment.Error.WriteLine($"hint: {hint}");
            }

            return code;
        }
        catch (DrException failure)
            when (failure.Code is ErrorCode.Damaged or ErrorCode.NoSuchPoint
                || (failure.Code == ErrorCode.Failed && failure.Causes().Any(cause => cause is StoreException))
            )
        {
            if (await FindAsync(invocation, cancellationToken) is { } hint)
            {
                throw failure.WithHint($"{hint}. Otherwise {failure.Hint}");
            }

            throw;
        }
    }

    // Otherwise `latest` would silently mean an older point.
    private static async Task RefuseHiddenLatestAsync(Invocation invocation, CancellationToken cancellationToken)
    {
        if (
            invocation.Command is ListCommand or ResumeCommand
            || PointOf(invocation) is not (PointSelector.Latest or PointSelector.LatestProven or PointSelector.Previous)
            || TryRead(invocation) is not { } configuration
        )
        {
            return;
        }

        var named = ClusterOf(invocation);
        foreach (var cluster in configuration.Clusters.Where(cluster => named is null || $"{cluster.Name}" == named))
        {
            if (
                await HiddenPointsCheck.RunAsync(
                    configuration,
                    cluster.Name,
                    invocation.ProgramEnvironment,
                    _ => true,
                    cancellationToken,
                    newestOnly: true
                ) is
                { Severity: Severity.Critical } hidden
            )
            {
                throw new DrException(ErrorCode.Damaged, hidden.Message, $"{hidden.Hint}, or name a point by its id");
            }
        }
    }

    public static string? ClusterOf(Invocation invocation) =>
        invocation.Options.OfType<Option<string>>().FirstOrDefault(option => option.Name == "--cluster") is { } option
            ? invocation.Value(option)
            : null;

    private static async Task<string?> FindAsync(Invocation invocation, CancellationToken cancellationToken)
    {
        var point = PointOf(invocation);
        if (point is null || TryRead(invocation) is not { } configuration)
        {
            return null;
        }

        var named = ClusterOf(invocation);
        var isId = RecoveryPointId.TryParse(point, out var wanted);

        // A run takes its cluster from the inventory. Only an id identifies a point among several clusters.
        var clusters = configuration
            .Clusters.Where(cluster =>
                named is null ? configuration.Clusters.Count == 1 || isId : $"{cluster.Name}" == named
            )
            .ToList();
        var hints = new List<string?>();
        foreach (var one in clusters)
        {
            hints.Add(await FindCopyAsync(invocation, configuration, one, point, cancellationToken));

            // list reports hidden points itself.
            if (
                invocation.Command is not ListCommand
                && await HiddenPointsCheck.RunAsync(
                    configuration,
                    one.Name,
                    invocation.ProgramEnvironment,
                    id => !isId || id == wanted,
                    cancellationToken
                )
                    is { } hidden
            )
            {
                hints.Add($"{hidden.Message}; {hidden.Hint}");
            }
        }

        return string.Join(". Alternatively, ", hints.OfType<string>()) is [_, ..] text ? text : null;
    }

    private static async Task<string?> FindCopyAsync(
        Invocation invocation,
        DrConfiguration configuration,
        ClusterOptions cluster,
        string point,
        CancellationToken cancellationToken
    )
    {
        foreach (
            var name in configuration.Copies.Select(copy => copy.Name).Where(name => name != configuration.StoreName)
        )
        {
            var (id, _) = await CopyQuery.AskAsync(
                configuration.Using(name),
                cluster,
                invocation.ProgramEnvironment,
                async (points, stop) =>
                    await points.SelectAsync(point, stop)
                        is { State: not Proofs.PointState.Suspect, Archived: null } entry
                        ? $"{entry.Point.Id}"
                        : null,
                cancellationToken
            );
            if (id is not null)
            {
                return $"the copy '{name}' has point {id}: run the command with `--store {name}`";
            }
        }

        return null;
    }

    /// <returns>Null if the command reads a file or the members of a cluster instead of a point.</returns>
    private static string? PointOf(Invocation invocation) =>
        invocation.Command is RestoreCommand restore ? restore.PointOf(invocation)
        : invocation.Command is RollbackCommand rollback ? rollback.PointOf(invocation)
        : invocation.Command is BrowseCommand browse ? browse.PointOf(invocation) ?? PointSelector.Latest
        : invocation.Command is ListCommand or ResumeCommand or HistoryCommand ? PointSelector.Latest
        : invocation
            .Command.Arguments.OfType<Argument<string>>()
            .Where(argument => argument.Name is "POINT" or "A")
            .Select(invocation.Value)
            .FirstOrDefault();

    public static DrConfiguration? TryRead(Invocation invocation)
    {
        try
        {
            return invocation.FindConfiguration();
        }
        catch (DrException)
        {
            // The command's own error is the one to report.
            return null;
        }
    }
}

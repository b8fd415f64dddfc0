using System.CommandLine;
using Dr.Application.Configuration;
using Dr.Catalogs;
using Dr.Errors;
using Dr.Infrastructure.CommandLine;
using Dr.Stores;

namespace Dr.Restore.Commands;

/// <summary>If a command fails because of its store, names another store that has the point.</summary>
internal static class CopyHint
{
    public static async Task<ErrorCode?> RunAsync(
        Invocation invocation,
        Func<Task<ErrorCode?>> run,
        CancellationToken cancellationToken
    )
    {
        try
        {
            var code = await run();
            if (code == ErrorCode.Damaged && await FindAsync(invocation, cancellationToken) is { } hint)
            {
                invocation.Surroundings.Error.WriteLine($"hint: {hint}");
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
                throw new DrException(failure.Code, failure.Message, $"{hint}. Otherwise {failure.Hint}", failure);
            }

            throw;
        }
    }

    private static async Task<string?> FindAsync(Invocation invocation, CancellationToken cancellationToken)
    {
        var point = PointOf(invocation);
        if (point is null || TryRead(invocation) is not { } configuration)
        {
            return null;
        }

        var cluster = invocation.Options.OfType<Option<string>>().FirstOrDefault(option => option.Name == "--cluster");
        var others = configuration.Copies.Select(copy => copy.Name).Where(name => name != configuration.StoreName);
        foreach (var name in others)
        {
            var other = configuration.Using(name);
            var named = cluster is null ? null : invocation.Value(cluster);
            // A run takes its cluster from the inventory. Only an id identifies a point among several clusters.
            var clusters = other.Clusters.Where(one =>
                named is null
                    ? other.Clusters.Count == 1 || RecoveryPointId.TryParse(point, out _)
                    : $"{one.Name}" == named
            );
            foreach (var one in clusters)
            {
                var (id, _) = await CopyQuery.AskAsync(
                    other,
                    one,
                    invocation.Surroundings,
                    async (points, stop) =>
                        await points.SelectAsync(point, stop) is { State: not Proofs.PointState.Suspect } entry
                            ? $"{entry.Point.Id}"
                            : null,
                    cancellationToken
                );
                if (id is not null)
                {
                    return $"the copy '{name}' has point {id}: run the command with `--store {name}`";
                }
            }
        }

        return null;
    }

    /// <returns>Null if the command reads a file or the members of a cluster instead of a point.</returns>
    private static string? PointOf(Invocation invocation) =>
        invocation.Command is ListCommand or ResumeCommand
            ? PointSelector.Latest
            : invocation
                .Command.Arguments.OfType<Argument<string>>()
                .Where(argument => argument.Name is "POINT" or "A")
                .Select(invocation.Value)
                .FirstOrDefault();

    private static DrConfiguration? TryRead(Invocation invocation)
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

using Dr.Application.Configuration;
using Dr.Application.Tools;
using Dr.Errors;
using Dr.Infrastructure.CommandLine;
using Dr.Restore.Views;
using Dr.Stores;

namespace Dr.Restore.Commands;

/// <summary>Helps every command on a machine that was set up in a hurry: it installs the stored programs, and names what is missing.</summary>
internal static class RescueSupport
{
    public static async Task<ErrorCode?> RunAsync(
        Invocation invocation,
        Func<Task<ErrorCode?>> run,
        CancellationToken cancellationToken
    )
    {
        await InstallToolsAsync(invocation, cancellationToken);
        try
        {
            return await CopyHint.RunAsync(invocation, run, cancellationToken);
        }
        catch (DrException failure)
            when (failure.Code is ErrorCode.KeyMissing or ErrorCode.NoSuchPoint or ErrorCode.Usage)
        {
            if (
                CopyHint.TryRead(invocation) is { } configuration
                && await FindHintAsync(invocation, configuration, failure, cancellationToken) is { } hint
            )
            {
                throw failure.WithHint($"{failure.Hint}; {hint}");
            }

            throw WithResumeOptions(failure, invocation);
        }
        catch (DrException failure) when (ResumeHints.Complete(failure.Hint, invocation) != failure.Hint)
        {
            throw WithResumeOptions(failure, invocation);
        }
    }

    private static DrException WithResumeOptions(DrException failure, Invocation invocation) =>
        failure.WithHint(ResumeHints.Complete(failure.Hint, invocation));

    private static async Task<string?> FindHintAsync(
        Invocation invocation,
        DrConfiguration configuration,
        DrException failure,
        CancellationToken cancellationToken
    )
    {
        var named = CopyHint.ClusterOf(invocation);
        return failure.Code switch
        {
            ErrorCode.KeyMissing when configuration is { Identities: [_, ..], AbsentIdentities: [_, ..] absent } =>
                $"{string.Join(" and ", absent)} is not on this machine: put it back, or use --kit FILE",
            ErrorCode.NoSuchPoint => await StoredClusters.DescribeAsync(
                configuration,
                named,
                invocation.ProgramEnvironment,
                cancellationToken
            ),
            ErrorCode.Usage
                when named is not null && configuration.Clusters.All(cluster => $"{cluster.Name}" != named) =>
                await StoredClusters.DescribeAsync(
                    configuration,
                    named,
                    invocation.ProgramEnvironment,
                    cancellationToken
                ),
            _ => null,
        };
    }

    // Only for commands that may start a sandbox. They report an unusable store themselves.
    private static async Task InstallToolsAsync(Invocation invocation, CancellationToken cancellationToken)
    {
        if (
            (
                invocation.Command
                    is RestoreCommand
                        or RollbackCommand
                        or HistoryCommand
                        or DrillCommand
                        or ResumeCommand
                || (invocation.Command is BrowseCommand browse && browse.PointOf(invocation) is null)
                || invocation.Options.Any(option =>
                    option.Name is "--at" or "--at-revision" or "--with-secrets" && invocation.IsGiven(option)
                )
            ) && CopyHint.TryRead(invocation) is { } configuration
        )
        {
            foreach (
                var cluster in configuration.Clusters.Where(cluster =>
                    CopyHint.ClusterOf(invocation) is not { } named || $"{cluster.Name}" == named
                )
            )
            {
                if (
                    await StoredTools.UpdateAsync(
                        configuration,
                        cluster,
                        invocation.ProgramEnvironment,
                        cancellationToken
                    )
                    is { } failure
                        and not (StoreException or KeyException)
                )
                {
                    invocation.Warn($"the programs in the store are not used: {failure.Message}");
                }
            }
        }
    }
}

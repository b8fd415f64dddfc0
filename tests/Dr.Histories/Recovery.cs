using System.Text.RegularExpressions;

namespace Dr.Histories;

/// <summary>Invariant 5: after the faults have ended, one night's jobs succeed, with no other steps than those in Dr's hints.</summary>
internal static partial class Recovery
{
    private const int MaxAttempts = 5;

    public static void Check(Site site)
    {
        while (site.Faults.Count > 0)
        {
            Faults.End(site, site.Faults.Keys.First());
        }

        if (site.IsServiceRunning)
        {
            Jobs.StopService(site, "TERM");
        }

        site.Shell.Run("await_ledgers");

        // A controller would have replaced a pod that has ended, or that a restore of etcd has brought back.
        site.Shell.Run("move_pod 1");
        foreach (var job in new[] { "backup site", "prove site", "prune site", "copy site" })
        {
            Succeed(site, () => site.Dr($"dr-service {job}"));
        }

        var store = site.PickStore();
        var restore = site.Pick(
            Restores.EtcdBeside(site),
            Restores.DatabaseBeside(site),
            Restores.Volume(site, site.Pick(site.Volumes))
        );
        Succeed(site, () => restore.Run(store, "latest-proven", null));
    }

    private static void Succeed(Site site, Func<CommandResult> run)
    {
        for (var attempt = 1; run() is { ExitCode: not 0 } result; attempt++)
        {
            HistoryException.Require(
                5,
                attempt < MaxAttempts,
                $"after all faults have ended, {result}\n{result.Output}"
            );
            foreach (
                var command in HintedCommand()
                    .Matches(result.Error + result.Output)
                    .Select(match => match.Groups["command"].Value)
                    .Distinct()
            )
            {
                site.Dr(command);
            }

            if (HintedDeletion().Match(result.Output) is { Success: true } deletion)
            {
                var store = site.Stores.Single(store => store.Name == deletion.Groups["store"].Value);
                site.Shell.Run($"rm -r {store.Name}/{deletion.Groups["folder"].Value}");
                store.Reset();
            }
        }
    }

    [GeneratedRegex(@"delete the folder (?<folder>\S+) in the store (?<store>\w+)", RegexOptions.ExplicitCapture, 1000)]
    private static partial Regex HintedDeletion();

    [GeneratedRegex("`(?<command>dr-(service|restore) [^`]+)`", RegexOptions.ExplicitCapture, 1000)]
    private static partial Regex HintedCommand();
}

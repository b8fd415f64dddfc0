namespace Dr.Histories;

/// <summary>Invariant 6.</summary>
internal static class Alerts
{
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(90);

    /// <summary>Deletes a point that the service has seen. The restart makes it list the store without a wait.</summary>
    public static void CheckLoss(Site site, string id)
    {
        Restart(site);
        site.Shell.Run("await curl -fs http://127.0.0.1:8420/readyz");
        Jobs.StopService(site, "TERM");
        site.Shell.Run($"rm -rf {site.Primary.Folder}/points/{id}");
        site.Primary.Reset();
        Jobs.StartService(site);
        HistoryException.Require(
            6,
            SpinWait.SpinUntil(() => site.Chat.Messages.Any(IsAlertOfLoss), s_timeout),
            $"no alert reports the loss of {id}"
        );

        // Otherwise the next loss would only add to this alert.
        site.Dr("dr-service backup site --accept store");

        bool IsAlertOfLoss(string message) =>
            message.Contains("CRITICAL", StringComparison.Ordinal) && message.Contains(id, StringComparison.Ordinal);
    }

    public static void CheckNone(Site site) =>
        HistoryException.Require(
            6,
            site.Chat.Messages.IsEmpty,
            $"alerts without any fault:\n{string.Join('\n', site.Chat.Messages)}"
        );

    private static void Restart(Site site)
    {
        if (site.IsServiceRunning)
        {
            Jobs.StopService(site, "TERM");
        }

        Jobs.StartService(site);
    }
}

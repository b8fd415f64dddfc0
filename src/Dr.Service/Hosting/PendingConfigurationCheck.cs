using Dr.Application.Configuration;
using Dr.Errors;
using Dr.Findings;
using Dr.Service.Alerts;

namespace Dr.Service.Hosting;

/// <summary>Detects new clusters and errors in a dr.yaml that was changed but not reloaded.</summary>
internal static class PendingConfigurationCheck
{
    /// <param name="read">Reads the file as a start would.</param>
    /// <returns>Null if a reload is not urgent.</returns>
    public static Alert? Evaluate(Func<DrConfiguration> read, DrConfiguration running)
    {
        try
        {
            var known = running.Clusters.Select(cluster => cluster.Name);
            var unread = read().Clusters.Select(cluster => cluster.Name).Except(known).ToList();
            return unread.Count == 0
                ? null
                : New(
                    $"dr.yaml on {Environment.MachineName} was changed but not reloaded, so no jobs run for {string.Join(", ", unread)}",
                    "`systemctl reload dr-service`"
                );
        }
        // No error in that file may stop scheduled jobs.
        catch (Exception exception)
        {
            return New(
                $"dr-service on {Environment.MachineName} would not start again, and could then send no alerts: {exception.Message}",
                (exception as DrException)?.Hint ?? "review the recent changes to dr.yaml"
            );
        }
    }

    private static Alert New(string text, string hint) =>
        new(Severity.Warning, Codes.Work.ConfigurationUnread, "", text, hint);
}

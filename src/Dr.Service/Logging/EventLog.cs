using System.Collections.Concurrent;
using Dr.Errors;
using Dr.Protection;
using Dr.Service.Work;
using Microsoft.Extensions.Logging;

namespace Dr.Service.Logging;

/// <summary>Logs job outcomes, and when a cluster's points become unreadable or readable again.</summary>
internal sealed class EventLog(ILogger<EventLog> logger) : IJobObserver, IProtectionObserver
{
    private readonly ConcurrentDictionary<ClusterName, bool> _unreadable = new();

    public void Ended(JobOutcome outcome)
    {
        var work = outcome.Item.ToString();
        var seconds = Math.Round((outcome.EndedAt - outcome.StartedAt).TotalSeconds, 1);
        var text = TextOf(outcome.Result);
        var hint = outcome.Result.Hint;
        switch (outcome.Result.Code)
        {
            case null:
                logger.WorkDone(work, seconds, text);
                break;
            case ErrorCode.Degraded:
                logger.WorkDegraded(work, seconds, text, hint);
                break;
            case ErrorCode.Cancelled or ErrorCode.LeaseHeld:
                logger.WorkGivenUp(work, seconds, text);
                break;
            default:
                logger.WorkFailed(work, seconds, text, hint);
                break;
        }
    }

    public void Seen(ClusterProtection protection)
    {
        if (_unreadable.TryRemove(protection.Cluster, out _))
        {
            logger.StoreReadable(protection.Cluster.ToString());
        }
    }

    public void Unknown(ClusterName cluster, Exception reason)
    {
        if (_unreadable.TryAdd(cluster, true))
        {
            logger.StoreUnreadable(cluster.ToString(), reason.Message);
        }
    }

    // Only the codes: an export may have a thousand findings, which the web interface and the API show in full.
    private static string TextOf(JobResult result) =>
        result.Findings.Count == 0
            ? result.Text
            : $"{result.Text} ({string.Join(", ", result.Findings.Select(finding => finding.Code).Distinct())})";
}

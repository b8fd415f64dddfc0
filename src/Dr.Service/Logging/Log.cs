using System.Net;
using Microsoft.Extensions.Logging;

namespace Dr.Service.Logging;

/// <summary>All log messages of the service. docs/operations/logs.md describes each.</summary>
internal static partial class Log
{
    [LoggerMessage(EventIds.ServiceStarted, LogLevel.Information, "{Program} {Version} listens on {Address}")]
    public static partial void ServiceStarted(this ILogger logger, string program, string version, string address);

    [LoggerMessage(EventIds.ServiceEnding, LogLevel.Information, "{Program} is shutting down")]
    public static partial void ServiceEnding(this ILogger logger, string program);

    [LoggerMessage(
        EventIds.ConfigurationRefused,
        LogLevel.Warning,
        "keeping the current configuration: {Reason}; {Hint}"
    )]
    public static partial void ConfigurationRefused(this ILogger logger, string reason, string hint);

    [LoggerMessage(EventIds.ServiceEndedBadly, LogLevel.Warning, "a part of {Program} did not stop cleanly: {Reason}")]
    public static partial void ServiceEndedBadly(this ILogger logger, string program, string reason);

    [LoggerMessage(EventIds.WorkDone, LogLevel.Information, "{Work} done in {Seconds} s: {Result}")]
    public static partial void WorkDone(this ILogger logger, string work, double seconds, string result);

    [LoggerMessage(EventIds.WorkDegraded, LogLevel.Warning, "{Work} done in {Seconds} s, degraded: {Result}; {Hint}")]
    public static partial void WorkDegraded(
        this ILogger logger,
        string work,
        double seconds,
        string result,
        string hint
    );

    [LoggerMessage(EventIds.WorkFailed, LogLevel.Error, "{Work} failed after {Seconds} s: {Result}; {Hint}")]
    public static partial void WorkFailed(this ILogger logger, string work, double seconds, string result, string hint);

    [LoggerMessage(EventIds.WorkGivenUp, LogLevel.Information, "{Work} abandoned after {Seconds} s: {Result}")]
    public static partial void WorkGivenUp(this ILogger logger, string work, double seconds, string result);

    [LoggerMessage(EventIds.WorkDue, LogLevel.Information, "{Work} is due since {DueAt}")]
    public static partial void WorkDue(this ILogger logger, string work, string dueAt);

    [LoggerMessage(EventIds.NotScheduled, LogLevel.Warning, "{Missing}; it is not scheduled")]
    public static partial void NotScheduled(this ILogger logger, string missing);

    [LoggerMessage(EventIds.ScheduleUntold, LogLevel.Warning, "{Reason}; {Hint}")]
    public static partial void ScheduleUntold(this ILogger logger, string reason, string hint);

    [LoggerMessage(
        EventIds.ScheduleDamaged,
        LogLevel.Warning,
        "{File} cannot be used: {Reason}; it was moved to {Aside} and replaced with a new file. All pauses were lost"
    )]
    public static partial void ScheduleDamaged(this ILogger logger, string file, string reason, string aside);

    [LoggerMessage(
        EventIds.SandboxLeft,
        LogLevel.Warning,
        "{Cluster}: cannot remove the sandbox of an interrupted proof: {Reason}; {Hint}"
    )]
    public static partial void SandboxLeft(this ILogger logger, string cluster, string reason, string hint);

    [LoggerMessage(
        EventIds.ScheduleOver,
        LogLevel.Warning,
        "{Cluster}: {Work} is no longer scheduled, because {Expression} matches no future time"
    )]
    public static partial void ScheduleOver(this ILogger logger, string cluster, string work, string expression);

    [LoggerMessage(
        EventIds.ScheduleInMemory,
        LogLevel.Warning,
        "{File} cannot be written: {Reason}; the schedule is kept in memory. All pauses were lost"
    )]
    public static partial void ScheduleInMemory(this ILogger logger, string file, string reason);

    [LoggerMessage(
        EventIds.WorkSilent,
        LogLevel.Warning,
        "{Work} has reported no progress for {Minutes} minutes; it keeps running, and its slot is released"
    )]
    public static partial void WorkSilent(this ILogger logger, string work, double minutes);

    [LoggerMessage(
        EventIds.StoreUnreadable,
        LogLevel.Warning,
        "{Cluster}: its recovery points cannot be read: {Reason}"
    )]
    public static partial void StoreUnreadable(this ILogger logger, string cluster, string reason);

    [LoggerMessage(EventIds.StoreReadable, LogLevel.Information, "{Cluster}: its recovery points can be read again")]
    public static partial void StoreReadable(this ILogger logger, string cluster);

    [LoggerMessage(EventIds.StoreRetried, LogLevel.Information, "store: {Retry}")]
    public static partial void StoreRetried(this ILogger logger, string retry);

    [LoggerMessage(
        EventIds.NightsForgotten,
        LogLevel.Warning,
        "{Cluster}: cannot read or write its nightly history: {Reason}"
    )]
    public static partial void NightsForgotten(this ILogger logger, string cluster, string reason);

    [LoggerMessage(EventIds.AlertTold, LogLevel.Information, "{Alert} of '{Subject}' sent to {Channel}: {State}")]
    public static partial void AlertTold(
        this ILogger logger,
        string alert,
        string subject,
        string channel,
        string state
    );

    [LoggerMessage(EventIds.ChannelFailed, LogLevel.Error, "delivery to {Channel} failed: {Reason}; {Hint}")]
    public static partial void ChannelFailed(this ILogger logger, string channel, string reason, string hint);

    [LoggerMessage(
        EventIds.AlertsForgotten,
        LogLevel.Warning,
        "{File} cannot be read, so open alerts are sent again: {Reason}"
    )]
    public static partial void AlertsForgotten(this ILogger logger, string file, string reason);

    [LoggerMessage(
        EventIds.RecipientRefused,
        LogLevel.Warning,
        "{Channel}: the mail server rejected {Address}: {Reason}"
    )]
    public static partial void RecipientRefused(this ILogger logger, string channel, string address, string reason);

    [LoggerMessage(EventIds.LoggedIn, LogLevel.Information, "a user at {Address} logged in")]
    public static partial void LoggedIn(this ILogger logger, IPAddress? address);

    [LoggerMessage(EventIds.LoginRefused, LogLevel.Warning, "wrong login token from {Address}")]
    public static partial void LoginRefused(this ILogger logger, IPAddress? address);

    [LoggerMessage(
        EventIds.RequestRefused,
        LogLevel.Warning,
        "refused {Method} {Path} from {Address} with {Status}: {Reason}"
    )]
    public static partial void RequestRefused(
        this ILogger logger,
        string method,
        string path,
        IPAddress? address,
        int status,
        string reason
    );

    [LoggerMessage(EventIds.Asked, LogLevel.Information, "{Who} asked for {What}")]
    public static partial void Asked(this ILogger logger, string who, string what);

    [LoggerMessage(EventIds.RequestFailed, LogLevel.Error, "{Method} {Path} failed: this is a bug in Dr")]
    public static partial void RequestFailed(this ILogger logger, Exception exception, string method, string path);

    [LoggerMessage(
        EventIds.CertificateKept,
        LogLevel.Warning,
        "{Reason}; the previous certificate stays in use; {Hint}"
    )]
    public static partial void CertificateKept(this ILogger logger, string reason, string hint);

    [LoggerMessage(EventIds.RequestsRefused, LogLevel.Warning, "refused {Count} more requests within a second")]
    public static partial void RequestsRefused(this ILogger logger, int count);

    [LoggerMessage(EventIds.PageKeyUnusable, LogLevel.Warning, "{Reason}; {Hint}")]
    public static partial void PageKeyUnusable(this ILogger logger, string reason, string hint);

    [LoggerMessage(
        EventIds.ChangesFollowed,
        LogLevel.Information,
        "following {Source} of {Cluster} in the chain of point {Point}"
    )]
    public static partial void ChangesFollowed(this ILogger logger, string source, string cluster, string point);

    [LoggerMessage(EventIds.ChangesNotFollowed, LogLevel.Warning, "not following {Source} of {Cluster}: {Reason}")]
    public static partial void ChangesNotFollowed(this ILogger logger, string source, string cluster, string reason);

    [LoggerMessage(EventIds.ChangesGap, LogLevel.Warning, "gap in the changes of {Source} of {Cluster}: {Reason}")]
    public static partial void ChangesGap(this ILogger logger, string source, string cluster, string reason);

    [LoggerMessage(EventIds.PointCopied, LogLevel.Information, "copied point {Point} of {Cluster} to {Copy}")]
    public static partial void PointCopied(this ILogger logger, string point, string cluster, string copy);

    [LoggerMessage(EventIds.CopyFailed, LogLevel.Warning, "cannot copy {Cluster} to {Copy}: {Reason}")]
    public static partial void CopyFailed(this ILogger logger, string cluster, string copy, string reason);
}

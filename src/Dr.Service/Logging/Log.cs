using System.Net;
using Microsoft.Extensions.Logging;

namespace Dr.Service.Logging;

/// <summary>All log messages of the service. docs/reference/logs.md describes each.</summary>
internal static partial class Log
{
    [LoggerMessage(
        EventIds.ServiceStarted,
        LogLevel.Information,
        "{Program} {Version} listens on {Address}",
        EventName = "ServiceStarted"
    )]
    public static partial void ServiceStarted(this ILogger logger, string program, string version, string address);

    [LoggerMessage(
        EventIds.ServiceEnding,
        LogLevel.Information,
        "{Program} is shutting down",
        EventName = "ServiceEnding"
    )]
    public static partial void ServiceEnding(this ILogger logger, string program);

    [LoggerMessage(
        EventIds.ConfigurationRefused,
        LogLevel.Warning,
        "keeping the current configuration: {Reason}; {Hint}",
        EventName = "ConfigurationRefused"
    )]
    public static partial void ConfigurationRefused(this ILogger logger, string reason, string hint);

    [LoggerMessage(
        EventIds.ServiceEndedBadly,
        LogLevel.Warning,
        "a part of {Program} did not stop cleanly: {Reason}",
        EventName = "ServiceEndedBadly"
    )]
    public static partial void ServiceEndedBadly(this ILogger logger, string program, string reason);

    [LoggerMessage(
        EventIds.WorkDone,
        LogLevel.Information,
        "{Work} done in {Seconds} s: {Result}",
        EventName = "WorkDone"
    )]
    public static partial void WorkDone(this ILogger logger, string work, double seconds, string result);

    [LoggerMessage(
        EventIds.WorkDegraded,
        LogLevel.Warning,
        "{Work} done in {Seconds} s, degraded: {Result}; {Hint}",
        EventName = "WorkDegraded"
    )]
    public static partial void WorkDegraded(
        this ILogger logger,
        string work,
        double seconds,
        string result,
        string hint
    );

    [LoggerMessage(
        EventIds.WorkFailed,
        LogLevel.Error,
        "{Work} failed after {Seconds} s: {Result}; {Hint}",
        EventName = "WorkFailed"
    )]
    public static partial void WorkFailed(this ILogger logger, string work, double seconds, string result, string hint);

    [LoggerMessage(
        EventIds.WorkGivenUp,
        LogLevel.Information,
        "{Work} abandoned after {Seconds} s: {Result}",
        EventName = "WorkGivenUp"
    )]
    public static partial void WorkGivenUp(this ILogger logger, string work, double seconds, string result);

    [LoggerMessage(EventIds.WorkDue, LogLevel.Information, "{Work} is due since {DueAt}", EventName = "WorkDue")]
    public static partial void WorkDue(this ILogger logger, string work, string dueAt);

    [LoggerMessage(
        EventIds.NotScheduled,
        LogLevel.Warning,
        "{Missing}; it is not scheduled",
        EventName = "NotScheduled"
    )]
    public static partial void NotScheduled(this ILogger logger, string missing);

    [LoggerMessage(EventIds.ScheduleUnknown, LogLevel.Warning, "{Reason}; {Hint}", EventName = "ScheduleUntold")]
    public static partial void ScheduleUnknown(this ILogger logger, string reason, string hint);

    [LoggerMessage(
        EventIds.ScheduleDamaged,
        LogLevel.Warning,
        "{File} cannot be used: {Reason}; it was moved to {Aside} and replaced with a new file. All pauses were lost",
        EventName = "ScheduleDamaged"
    )]
    public static partial void ScheduleDamaged(this ILogger logger, string file, string reason, string aside);

    [LoggerMessage(
        EventIds.SandboxLeft,
        LogLevel.Warning,
        "{Cluster}: cannot remove the sandbox of an interrupted proof: {Reason}; {Hint}",
        EventName = "SandboxLeft"
    )]
    public static partial void SandboxLeft(this ILogger logger, string cluster, string reason, string hint);

    [LoggerMessage(
        EventIds.ScheduleOver,
        LogLevel.Warning,
        "{Cluster}: {Work} is no longer scheduled, because {Expression} matches no future time",
        EventName = "ScheduleOver"
    )]
    public static partial void ScheduleOver(this ILogger logger, string cluster, string work, string expression);

    [LoggerMessage(
        EventIds.ScheduleInMemory,
        LogLevel.Warning,
        "{File} cannot be written: {Reason}; the schedule is kept in memory. All pauses were lost",
        EventName = "ScheduleInMemory"
    )]
    public static partial void ScheduleInMemory(this ILogger logger, string file, string reason);

    [LoggerMessage(
        EventIds.WorkSilent,
        LogLevel.Warning,
        "{Work} has reported no progress for {Minutes} minutes; it keeps running, and its slot is released",
        EventName = "WorkSilent"
    )]
    public static partial void WorkSilent(this ILogger logger, string work, double minutes);

    [LoggerMessage(
        EventIds.StoreUnreadable,
        LogLevel.Warning,
        "{Cluster}: its recovery points cannot be read: {Reason}",
        EventName = "StoreUnreadable"
    )]
    public static partial void StoreUnreadable(this ILogger logger, string cluster, string reason);

    [LoggerMessage(
        EventIds.StoreReadable,
        LogLevel.Information,
        "{Cluster}: its recovery points can be read again",
        EventName = "StoreReadable"
    )]
    public static partial void StoreReadable(this ILogger logger, string cluster);

    [LoggerMessage(EventIds.StoreRetried, LogLevel.Information, "store: {Retry}", EventName = "StoreRetried")]
    public static partial void StoreRetried(this ILogger logger, string retry);

    [LoggerMessage(
        EventIds.NightsForgotten,
        LogLevel.Warning,
        "{Cluster}: cannot read or write its nightly history: {Reason}",
        EventName = "NightsForgotten"
    )]
    public static partial void NightsForgotten(this ILogger logger, string cluster, string reason);

    [LoggerMessage(
        EventIds.AlertSent,
        LogLevel.Information,
        "{Alert} of '{Subject}' sent to {Channel}: {State}",
        EventName = "AlertTold"
    )]
    public static partial void AlertSent(
        this ILogger logger,
        string alert,
        string subject,
        string channel,
        string state
    );

    [LoggerMessage(
        EventIds.ChannelFailed,
        LogLevel.Error,
        "delivery to {Channel} failed: {Reason}; {Hint}",
        EventName = "ChannelFailed"
    )]
    public static partial void ChannelFailed(this ILogger logger, string channel, string reason, string hint);

    [LoggerMessage(
        EventIds.AlertsForgotten,
        LogLevel.Warning,
        "{File} cannot be read, so open alerts are sent again: {Reason}",
        EventName = "AlertsForgotten"
    )]
    public static partial void AlertsForgotten(this ILogger logger, string file, string reason);

    [LoggerMessage(
        EventIds.RecipientRefused,
        LogLevel.Warning,
        "{Channel}: the mail server rejected {Address}: {Reason}",
        EventName = "RecipientRefused"
    )]
    public static partial void RecipientRefused(this ILogger logger, string channel, string address, string reason);

    [LoggerMessage(EventIds.LoggedIn, LogLevel.Information, "a user at {Address} logged in", EventName = "LoggedIn")]
    public static partial void LoggedIn(this ILogger logger, IPAddress? address);

    [LoggerMessage(
        EventIds.LoginRefused,
        LogLevel.Warning,
        "wrong login token from {Address}",
        EventName = "LoginRefused"
    )]
    public static partial void LoginRefused(this ILogger logger, IPAddress? address);

    [LoggerMessage(
        EventIds.RequestRefused,
        LogLevel.Warning,
        "refused {Method} {Path} from {Address} with {Status}: {Reason}",
        EventName = "RequestRefused"
    )]
    public static partial void RequestRefused(
        this ILogger logger,
        string method,
        string path,
        IPAddress? address,
        int status,
        string reason
    );

    [LoggerMessage(EventIds.Asked, LogLevel.Information, "{Who} asked for {What}", EventName = "Asked")]
    public static partial void Asked(this ILogger logger, string who, string what);

    [LoggerMessage(
        EventIds.RequestFailed,
        LogLevel.Error,
        "{Method} {Path} failed: this is a bug in Dr",
        EventName = "RequestFailed"
    )]
    public static partial void RequestFailed(this ILogger logger, Exception exception, string method, string path);

    [LoggerMessage(
        EventIds.CertificateKept,
        LogLevel.Warning,
        "{Reason}; the previous certificate stays in use; {Hint}",
        EventName = "CertificateKept"
    )]
    public static partial void CertificateKept(this ILogger logger, string reason, string hint);

    [LoggerMessage(
        EventIds.RequestsRefused,
        LogLevel.Warning,
        "refused {Count} more requests within a second",
        EventName = "RequestsRefused"
    )]
    public static partial void RequestsRefused(this ILogger logger, int count);

    [LoggerMessage(EventIds.PageKeyUnusable, LogLevel.Warning, "{Reason}; {Hint}", EventName = "PageKeyUnusable")]
    public static partial void PageKeyUnusable(this ILogger logger, string reason, string hint);

    [LoggerMessage(
        EventIds.ChangesFollowed,
        LogLevel.Information,
        "following {Source} of {Cluster} in the chain of point {Point}",
        EventName = "ChangesFollowed"
    )]
    public static partial void ChangesFollowed(this ILogger logger, string source, string cluster, string point);

    [LoggerMessage(
        EventIds.ChangesNotFollowed,
        LogLevel.Warning,
        "not following {Source} of {Cluster}: {Reason}",
        EventName = "ChangesNotFollowed"
    )]
    public static partial void ChangesNotFollowed(this ILogger logger, string source, string cluster, string reason);

    [LoggerMessage(
        EventIds.ChangesGap,
        LogLevel.Warning,
        "gap in the changes of {Source} of {Cluster}: {Reason}",
        EventName = "ChangesGap"
    )]
    public static partial void ChangesGap(this ILogger logger, string source, string cluster, string reason);

    [LoggerMessage(
        EventIds.PointCopied,
        LogLevel.Information,
        "copied point {Point} of {Cluster} to {Copy}",
        EventName = "PointCopied"
    )]
    public static partial void PointCopied(this ILogger logger, string point, string cluster, string copy);

    [LoggerMessage(
        EventIds.CopyFailed,
        LogLevel.Warning,
        "cannot copy {Cluster} to {Copy}: {Reason}",
        EventName = "CopyFailed"
    )]
    public static partial void CopyFailed(this ILogger logger, string cluster, string copy, string reason);
}

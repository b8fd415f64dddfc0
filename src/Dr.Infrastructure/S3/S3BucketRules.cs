using Amazon.S3;
using Amazon.S3.Model;
using Dr.Findings;
using Dr.Stores;

namespace Dr.Infrastructure.S3;

/// <summary>Reports a default retention or a lifecycle rule of the bucket that conflicts with the configuration.</summary>
internal sealed class S3BucketRules(S3Requests requests, S3ObjectLock? objectLock)
{
    private readonly List<Finding> _findings = [];

    /// <param name="prefix">Of the cluster's keys.</param>
    public async Task<IReadOnlyList<Finding>> CheckAsync(string prefix, CancellationToken cancellationToken)
    {
        var locking = await ReadAsync(
            "lock configuration",
            (client, token) => client.GetObjectLockConfigurationAsync(new() { BucketName = requests.Bucket }, token),
            cancellationToken
        );
        CheckRetention(locking?.ObjectLockConfiguration?.Rule?.DefaultRetention);
        var lifecycle = await ReadAsync(
            "lifecycle rules",
            (client, token) => client.GetLifecycleConfigurationAsync(requests.Bucket, token),
            cancellationToken
        );
        foreach (var rule in lifecycle?.Configuration?.Rules ?? [])
        {
            if (rule.Status == LifecycleRuleStatus.Enabled && Applies(rule, prefix) && EffectOf(rule) is { } effect)
            {
                Add(
                    Severity.Warning,
                    Codes.Store.LifecycleRule,
                    $"the lifecycle rule '{rule.Id}' of bucket {requests.Bucket} {effect}",
                    "exclude Dr's prefix from that rule; deploy/s3/lifecycle.json has a safe one"
                );
            }
        }

        return _findings;
    }

    // Dr sets no tags.
    private static bool Applies(LifecycleRule rule, string prefix)
    {
        var filter = rule.Filter?.LifecycleFilterPredicate;
        var conditions = filter is LifecycleAndOperator all ? all.Operands ?? [] : [filter];
#pragma warning disable CS0618 // why: older rules have their prefix outside of the filter
        var own = conditions.OfType<LifecyclePrefixPredicate>().FirstOrDefault()?.Prefix ?? rule.Prefix ?? "";
#pragma warning restore CS0618
        return !conditions.OfType<LifecycleTagPredicate>().Any()
            && (prefix.StartsWith(own, StringComparison.Ordinal) || own.StartsWith(prefix, StringComparison.Ordinal));
    }

    private static string? EffectOf(LifecycleRule rule) =>
        rule.Expiration is { Days: > 0 } or { Date: not null }
            ? "deletes objects by age, including data that new points still need"
        : rule.Transitions?.Find(transition => S3Listing.IsArchiveClass(transition.StorageClass)) is { } archive
            ? $"moves objects to {archive.StorageClass}, from which they cannot be read without a retrieval"
        : null;

    private void CheckRetention(DefaultRetention? retention)
    {
        var days = (retention?.Days ?? 0) + (365 * (retention?.Years ?? 0));
        var mode =
            retention?.Mode == ObjectLockRetentionMode.Compliance ? S3LockMode.Compliance : S3LockMode.Governance;
        var conflict =
            days == 0 ? null
            : objectLock is null ? "objectLock is not set, so Dr does not extend the locks of data that points share"
            : days > objectLock.RetainDays || mode != objectLock.Mode
                ? $"objectLock says {objectLock.RetainDays} days in {objectLock.Mode.Word()} mode"
            : null;
        if (conflict is not null)
        {
            Add(
                Severity.Warning,
                Codes.Store.DefaultRetention,
                $"bucket {requests.Bucket} locks every object for {days} days in {mode.Word()} mode, but {conflict}",
                $"set `objectLock: {{mode: {mode.Word()}, days: {days}}}` for this store, or remove the bucket's default retention"
            );
        }
    }

    private async Task<T?> ReadAsync<T>(
        string what,
        Func<IAmazonS3, CancellationToken, Task<T>> request,
        CancellationToken cancellationToken
    )
        where T : class
    {
        try
        {
            return await requests.SendAsync($"read the {what} of", "the store", request, cancellationToken);
        }
        catch (StoreException exception) when (exception.Kind is not (StoreErrorKind.NotFound or StoreErrorKind.Failed))
        {
            Add(Severity.Notice, Codes.Store.RulesUnread, exception.Message, exception.Hint);
            return null;
        }
        catch (StoreException)
        {
            // The bucket has no such setting, or the server does not support it.
            return null;
        }
    }

    private void Add(Severity severity, string code, string message, string hint) =>
        _findings.Add(new Finding(severity, code, requests.Bucket, message, hint));
}

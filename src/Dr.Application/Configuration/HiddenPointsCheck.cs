using Dr.Catalogs;
using Dr.Findings;
using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.Wording;
using Dr.Segments;
using Dr.Stores;

namespace Dr.Application.Configuration;

/// <summary>Looks for points that were deleted or overwritten, and that a versioned bucket still has.</summary>
public static class HiddenPointsCheck
{
    /// <param name="isWanted">Selects the points to look for.</param>
    /// <param name="newestOnly">Ignore the points that are older than the newest visible one.</param>
    /// <returns>Null if there are none, or if the store cannot have any.</returns>
    public static async Task<Finding?> RunAsync(
        DrConfiguration configuration,
        ClusterName cluster,
        ProgramEnvironment environment,
        Func<RecoveryPointId, bool> isWanted,
        CancellationToken cancellationToken,
        bool newestOnly = false
    )
    {
        var once = configuration.Store.WithoutRetries();
        var bucket = ConfiguredStore.Open(once, environment);
        using var connections = bucket as IDisposable;
        if (once.Settings.IsReadOnly || bucket is not IVersionedStore versions)
        {
            return null;
        }

        var layout = new StoreLayout(once.Prefix, cluster);
        try
        {
            var visible = newestOnly ? await KnownPoints.ListAsync(bucket, layout, cancellationToken) : [];
            var markers = await StoreMarkers.ReadAsync(bucket, layout, cancellationToken);
            var pruned = markers.IdsOf(StoreMarkers.Pruned);
            var accepted = markers.Of(StoreMarkers.Accepted).LastOrDefault().WrittenAt;
            return
                await versions.FindHiddenAsync(
                    layout,
                    id => isWanted(id) && !pruned.Contains(id) && !visible.Exists(other => other > id),
                    cancellationToken
                )
                    is { } hidden
                ? new Finding(
                    accepted > hidden.IntactAt ? Severity.Notice : Severity.Critical,
                    Codes.Store.PointsHidden,
                    $"{cluster}",
                    $"delete markers or newer versions hide {HumanText.Count(hidden.Ids.Count, "point")} in {bucket.Description}; the newest is {hidden.Ids[0]}",
                    $"read the bucket as it was before: add `--store-as-of {RestoreMoment.Text(hidden.IntactAt)}` to the command"
                )
                {
                    IsDamage = accepted <= hidden.IntactAt,
                }
                : null;
        }
        catch (StoreException exception)
        {
            return exception.Kind != StoreErrorKind.Denied
                ? null
                : new Finding(
                    Severity.Notice,
                    Codes.Store.VersionsUnread,
                    $"{cluster}",
                    $"this account cannot check whether delete markers hide points in {bucket.Description}",
                    "grant it s3:ListBucketVersions and s3:GetObjectVersion, as deploy/s3/restorer.json does"
                );
        }
    }
}

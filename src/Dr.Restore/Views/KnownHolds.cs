using Dr.Catalogs;
using Dr.Errors;
using Dr.Findings;

namespace Dr.Restore.Views;

/// <summary>The holds in force, or a finding that says why they are unknown. An unreadable hold must not hide the points.</summary>
internal sealed record KnownHolds(ILookup<RecoveryPointId, Hold> ByPoint, IReadOnlyList<Finding> Findings)
{
    public static async Task<KnownHolds> ReadAsync(Catalog catalog, CancellationToken cancellationToken)
    {
        try
        {
            return new KnownHolds(await catalog.ReadHoldsAsync(cancellationToken), []);
        }
        catch (DrException exception) when (exception.Code != ErrorCode.Cancelled)
        {
            var message = $"holds are not shown: {exception.Message}";
            return new KnownHolds(
                Array.Empty<Hold>().ToLookup(hold => hold.Id),
                [
                    new Finding(
                        Severity.Warning,
                        Codes.Point.HoldsUnread,
                        $"{catalog.Layout.Cluster}",
                        message,
                        exception.Hint
                    ),
                ]
            );
        }
    }
}

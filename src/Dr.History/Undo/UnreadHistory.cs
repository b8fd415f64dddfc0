using Dr.Errors;
using Dr.Findings;
using Dr.History.Changes;
using Dr.Infrastructure.Wording;
using Dr.Manifests;
using Dr.Modules.Topology;

namespace Dr.History.Undo;

/// <summary>Records which parts of the history a request has not read. Objects that were deleted there get no row in its report.</summary>
internal sealed class UnreadHistory(StoredHistory history)
{
    private const string Subject = "history";

    private readonly List<Finding> _failures = [];

    /// <param name="which">"earlier" or "later" than the restored state.</param>
    public void Add(string which, DrException cause) =>
        _failures.Add(
            new(
                Severity.Warning,
                Codes.Objects.HistoryUnread,
                Subject,
                $"{which} deletions are not known, so further objects may be missing: {cause.Message}",
                "compare the cluster with a point: `dr-restore diff`"
            )
        );

    /// <param name="oldest">The point from which the history was read.</param>
    public IEnumerable<Finding> Report(RecoveryPoint oldest) =>
        _failures.Count == 0 && history.PointsWith(RestoreParts.Etcd)[^1].Id < oldest.Id
            ?
            [
                new(
                    Severity.Notice,
                    Codes.Objects.HistoryUnread,
                    Subject,
                    $"the changes before {HumanText.Time(oldest.StartedAt)} were not read: objects that were deleted earlier do not return, and are not listed",
                    "`dr-restore history --since 7d` lists earlier deletions"
                ),
            ]
            : _failures;
}

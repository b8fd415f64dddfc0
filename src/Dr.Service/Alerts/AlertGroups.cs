namespace Dr.Service.Alerts;

/// <summary>
/// Joins the alerts of applications that get the same problem at the same time, such as those on a node that is down. Once a
/// notification has named its members, a group takes no more, so that it cannot hide a new problem. Pure.
/// </summary>
internal static class AlertGroups
{
    private const int MinMembers = 4;

    /// <param name="alerts">With distinct keys.</param>
    public static IEnumerable<Alert> Join(IEnumerable<Alert> alerts, IReadOnlyDictionary<string, OpenAlert> open) =>
        alerts
            .GroupBy(alert => (alert.Subject, alert.Code))
            .SelectMany(same =>
                JoinOne([.. same], [.. open.Values.Where(known => (known.Alert.Subject, known.Alert.Code) == same.Key)])
            );

    private static IEnumerable<Alert> JoinOne(List<Alert> same, List<OpenAlert> open)
    {
        var ofApplications = same.FindAll(alert => alert.Application is not null);
        var sent = open.FindAll(known => known.Reported.Count > 0);
        var known = ofApplications.ToLookup(alert => sent.Find(known => IsMember(alert, known))?.Alert.Application);
        var fresh = known[null].ToList();
        return
        [
            .. same.Except(ofApplications),
            .. known.Where(group => group.Key is not null).Select(group => Merge(group, group.Key!)),
            .. fresh.Count < MinMembers ? fresh : [Merge(fresh, NameOfNewGroup(fresh, open))],
        ];
    }

    // A member that gets worse than its group leaves it.
    private static bool IsMember(Alert alert, OpenAlert known) =>
        known.Alert.Application == alert.Application
        || (
            IsGroup(known)
            && known.Alert.Namespaces!.Split(", ").Contains(alert.Application)
            && alert.Severity <= known.Alert.Severity
        );

    private static bool IsGroup(OpenAlert known) =>
        known.Alert.Application?.Contains(' ', StringComparison.Ordinal) == true;

    // A group that is still waiting for its first notification keeps its name, and so its time.
    private static string NameOfNewGroup(List<Alert> members, List<OpenAlert> open) =>
        open.Find(known => IsGroup(known) && known.Reported.Count == 0)?.Alert.Application
        ?? $"{members.Select(alert => alert.Application).Min(StringComparer.Ordinal)} and others";

    private static Alert Merge(IEnumerable<Alert> members, string name) =>
        Alert.Merge(members) with
        {
            Application = name,
        };
}

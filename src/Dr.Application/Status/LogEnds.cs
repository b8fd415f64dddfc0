using Dr.Application.Configuration;
using Dr.Findings;
using Dr.Modules.Sources;
using Dr.Proofs;
using Dr.Segments;

namespace Dr.Application.Status;

/// <summary>What the newest index says about the logs of the databases on volumes. The service has a newer one than its last poll. Pure.</summary>
internal static class LogEnds
{
    /// <summary>For the lag of a copy, which gets each index after the segments that it names.</summary>
    public static IEnumerable<CoveredWindow> IndexWindow(this LogOverview logs) =>
        logs.Index is { } index ? [new(index.Source, index.Chain, index.Since, index.Until, null)] : [];

    /// <summary>The gaps and lags, for a reader that does not follow the databases itself.</summary>
    /// <param name="expectedSince">From when the lag counts without an index.</param>
    public static IEnumerable<Finding> FindingsAt(
        this LogOverview logs,
        DateTimeOffset now,
        ContinuousOptions options,
        DateTimeOffset expectedSince
    )
    {
        var until = logs.Index?.Until ?? expectedSince;
        var findings = logs.Index?.Index?.FindingsAt(until, options.ToleratedLag) ?? [];
        return now - until > options.ToleratedLag
            ? findings.Prepend(ClusterVerdict.Lag(StreamIndex.Source, until, null))
            : findings;
    }

    /// <summary>Gives each database the end of its log, if that is later than its backup.</summary>
    public static IReadOnlyList<DatabaseStatus> Extend(this LogOverview logs, IReadOnlyList<DatabaseStatus> databases)
    {
        var ends = (
            from end in logs.Index?.Index?.Streams ?? []
            where end.CoveredFrom is not null && logs.Damage.All(finding => finding.Subject != end.Subject)
            from listed in ListedDatabase.Of(databases)
            where listed.Members.Any(member => member.Name == end.Subject)
            from member in listed.Members
            select (member.Name, end.Until)
        ).ToLookup(pair => pair.Name, pair => (DateTimeOffset?)pair.Until);
        return
        [
            .. databases.Select(database =>
                ends[database.Name].Max() is { } until && until > database.Moment
                    ? database with
                    {
                        Moment = until,
                        FromChanges = true,
                    }
                    : database
            ),
        ];
    }
}

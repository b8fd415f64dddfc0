using Dr.Catalogs;
using Dr.Infrastructure.Wording;
using Dr.Manifests;
using Dr.Modules.Sources;
using Dr.Proofs;

namespace Dr.Application.Status;

/// <summary>The databases inside a cluster's sources, with their last checks. Pure.</summary>
public static class DatabaseList
{
    /// <summary>Those of the newest point of each source, and those with a problem in the last proof, which come first.</summary>
    public static IReadOnlyList<DatabaseStatus> Of(CatalogListing listing, IEnumerable<ISourceModule> modules)
    {
        var history = listing.DatabaseHistory();
        var rows =
            from module in modules.OfType<IApplicationData>()
            from entry in listing.Points.Where(entry => entry.Point.Sources.Contains(module.Name)).Take(1)
            from row in module.DatabasesIn(entry.Point.Manifest)
            select history.StatusOf(row);
        return
        [
            .. rows.UnionBy(
                    history.Current.Where(database => database.Failure is not null || database.NotChecked is not null),
                    database => database.Name
                )
                .OrderBy(database => database.Failure is null)
                .ThenBy(database => database.NotChecked is null)
                .ThenBy(database => database.Exemption is not null),
        ];
    }

    /// <summary>Those of one point, and those that its trial has found.</summary>
    public static IReadOnlyList<DatabaseStatus> Of(
        CatalogListing listing,
        IEnumerable<ISourceModule> modules,
        Manifest manifest,
        TrialReport trial
    ) =>
        [
            .. trial
                .Rows.Where(row => row.Database is not null)
                .UnionBy(modules.ApplicationData()?.DatabasesIn(manifest) ?? [], row => row.Source)
                .Select(listing.DatabaseHistory().StatusOf),
        ];

    /// <summary>The result of a row, after the facts of its database.</summary>
    public static string Describe(this ProofRow row) =>
        row.Database is { } facts
            ? $"{facts}, {HumanText.Size(facts.Bytes ?? 0)}{(facts.Tables is { } tables ? $", {HumanText.Count(tables, "table")}" : "")}; {row.Text}"
            : row.Text;

    public static string DescribeEngine(this DatabaseStatus database) =>
        $"{database.Engine} {database.Version}".TrimEnd();

    public static string DescribeChecks(this DatabaseStatus database) =>
        database switch
        {
            { Failure: { } failure } => $"DAMAGED in {failure.Point}; {DescribeLastPass(database)}",
            { Exemption: { } exemption } => exemption,
            { NotChecked: { } obstacle } => $"NOT CHECKED: {obstacle.Reason}; {DescribeLastPass(database)}",
            { Remark: { } remark } => $"{DescribeLastPass(database)}; {remark}",
            _ => DescribeLastPass(database),
        };

    private static string DescribeLastPass(DatabaseStatus database) =>
        database.LastPassed is { } passed
            ? $"last passed {HumanText.Time(passed.At)}, in {passed.Point}"
            : "has not passed a check yet";
}

using Dr.Errors;
using Dr.Modules.Restores;
using Dr.Recovery;
using Dr.Sources.Volumes.Capture;
using Dr.Sources.Volumes.Databases;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Planning;

namespace Dr.Sources.Volumes.Recovery;

/// <summary>Refuses to give an installed application databases that its servers cannot use.</summary>
internal sealed class DatabaseFit(RunStore target, EngineCatalog engines)
{
    /// <summary>Asks the running servers. It sends dr-node to their nodes, and changes no data.</summary>
    /// <returns>The plan, with a decision for each database that could not be compared.</returns>
    /// <exception cref="DrException">One does not fit.</exception>
    public async Task<RestorePlan> RequireAsync(
        RestorePlan plan,
        VolumesFacts facts,
        CancellationToken cancellationToken
    )
    {
        var restored = plan.Volumes?.Snapshots().ToDictionary(snapshot => snapshot.Name) ?? [];
        var needed = restored
            .Values.SelectMany(facts.CompanionsOf)
            .Concat(plan.Volumes?.Databases.SelectMany(database => database.First.Volumes) ?? []);
        if (needed.Except(restored.Keys).FirstOrDefault() is { } left)
        {
            throw Refusal(
                plan,
                $"its database also has files on {left}, and the target has no such claim",
                "install it with the claims and the number of replicas that it had"
            );
        }

        var uncompared = restored
            .Values.SelectMany(snapshot =>
                ServersIn(snapshot, engines).Select(database => (snapshot.Name, Database: database))
            )
            .ToList();
        var survey =
            uncompared.Count == 0
                ? null
                : await VolumeSurvey.ReadAsync(target.Options, target.Context, cancellationToken);
        var volumes = survey?.Wanted.Where(wanted => restored.ContainsKey(wanted.Volume.Name));
        foreach (
            var server in survey is null
                ? []
                : await new ServerFinder(target.Options, survey).FindAsync(volumes!, cancellationToken)
        )
        {
            var claim = server.Data.Volume.Name;
            var present = await AskAsync(server, cancellationToken);
            Require(plan, engines, restored[claim], present);
            uncompared.RemoveAll(pair =>
                present.Version is not null && (pair.Name, pair.Database.Path) == (claim, present.Path)
            );
        }

        return plan.With(
            [
                .. uncompared.Select(pair => new Decision(
                    $"version of {pair.Name}:/{pair.Database.Path}",
                    $"needs {pair.Database.Engine} {pair.Database.Version}".Trim(),
                    "no running server reports its version, so check its image"
                )),
            ],
            []
        );
    }

    /// <summary>The same from the files of the stopped application, for the servers that did not run.</summary>
    /// <param name="present">The snapshots of those files.</param>
    public static void RequireForFiles(RestorePlan plan, EngineCatalog engines, IEnumerable<VolumeSnapshot> present)
    {
        var pairs =
            from stored in plan.Inventory.Rollback?.Data is null ? [] : plan.RequiredVolumes.Snapshots()
            join own in present on stored.Name equals own.Name
            from database in ServersIn(own, engines)
            where
                ServersIn(own, engines).Count == 1
                || ServersIn(stored, engines).Exists(other => other.Path == database.Path)
            select (Stored: stored, Present: database);
        pairs.ToList().ForEach(pair => Require(plan, engines, pair.Stored, pair.Present));
    }

    /// <param name="databases">The stored ones of a claim.</param>
    /// <param name="present">The one that the target has on that claim.</param>
    /// <returns>Null if it fits, or if its version is unknown.</returns>
    public static (string Why, string Hint)? FindMisfit(
        EngineCatalog engines,
        string claim,
        List<SnapshotDatabase> databases,
        SnapshotDatabase present
    ) =>
        databases.Find(database => database.Path == present.Path) switch
        {
            null when databases is [var elsewhere, ..] => (
                $"{claim} has its stored {elsewhere}, but the target has {present}, and would create an empty database there",
                "install it with the chart version, the data directory and the subPath that it had"
            ),
            { } stored
                when (SeriesOf(present.Version), SeriesOf(stored.Version)) is ({ } server, { } files)
                    && (stored.Engine != present.Engine || !engines.Named(stored.Engine).Opens(server, files)) => (
                $"{claim} has stored files of {stored.Engine} {stored.Version}, which the target's {present.Engine} {present.Version} cannot open",
                $"install it with {stored.Engine} {stored.Version}, restore its data, and upgrade it afterwards"
            ),
            _ => null,
        };

    private static List<SnapshotDatabase> ServersIn(VolumeSnapshot snapshot, EngineCatalog engines) =>
        [
            .. (snapshot.Databases ?? []).Where(database =>
                database.PartOf is null && engines.Named(database.Engine).Server is not null
            ),
        ];

    private static async Task<SnapshotDatabase> AskAsync(DatabaseServer server, CancellationToken cancellationToken)
    {
        try
        {
            var login = await server.LogInAsync(cancellationToken);
            return new(login.Engine.Name, server.Data.Path, Consistency.Unknown) { Version = login.Version };
        }
        catch (DrException exception) when (GroupCopy.IsExpected(exception))
        {
            return new(server.Engine.Name, server.Data.Path, Consistency.Unknown);
        }
    }

    private static void Require(
        RestorePlan plan,
        EngineCatalog engines,
        VolumeSnapshot snapshot,
        SnapshotDatabase present
    )
    {
        if (FindMisfit(engines, snapshot.Name, ServersIn(snapshot, engines), present) is var (why, hint))
        {
            throw Refusal(plan, why, hint);
        }
    }

    // The releases of one series open each other's files.
    private static Version? SeriesOf(string? text) =>
        Version.TryParse($"{text}.0", out var version) ? new(version.Major, version.Minor) : null;

    private static DrException Refusal(RestorePlan plan, string why, string hint) =>
        new(ErrorCode.Failed, $"cannot {plan.Inventory.Rollback!.Action}: {why}", hint);
}

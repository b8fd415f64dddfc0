using System.Text.Json.Serialization;
using Dr.Application.Configuration;
using Dr.Findings;
using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.Wording;
using Dr.Proofs;

namespace Dr.Setup.Keys;

/// <summary>What a rescue kit was seen to open, with nothing but its own keys.</summary>
/// <param name="Points">How many it opens.</param>
/// <param name="Findings">A warning for what it does not open, and a notice for each store that was not read.</param>
public sealed record KitTrial(int Points, IReadOnlyList<Finding> Findings)
{
    [JsonIgnore]
    public bool HasFailed => Findings.Any(finding => finding.IsDegrading);

    /// <param name="configuration">Gives the stores, as this machine reaches them.</param>
    public static async Task<KitTrial> RunAsync(
        RescueKit kit,
        DrConfiguration configuration,
        ProgramEnvironment environment,
        CancellationToken cancellationToken
    )
    {
        var opened = new HashSet<RecoveryPointId>();
        var findings = new List<Finding>();
        var stores = configuration
            .Copies.Select(copy => copy.Name)
            .Prepend(null)
            .Select((configuration with { Kit = kit }).Using);
        foreach (var (store, cluster) in stores.SelectMany(store => store.Clusters.Select(cluster => (store, cluster))))
        {
            var (points, problem) = await CopyQuery.AskAsync(store, cluster, environment, TryAsync, cancellationToken);
            opened.UnionWith(points?[true] ?? []);
            if (points is null)
            {
                findings.Add(
                    new(
                        Severity.Notice,
                        Codes.Kit.Incomplete,
                        kit.File,
                        $"was not tried against the points of {cluster.Name} in the store '{store.StoreName}': {problem}",
                        $"when that store can be read, run `dr-restore status --kit {kit.File} --store {store.StoreName}`"
                    )
                );
            }
            else if (points[false].Any())
            {
                findings.Add(
                    new(
                        Severity.Warning,
                        Codes.Kit.Incomplete,
                        kit.File,
                        $"cannot open {HumanText.Count(points[false].Count(), "point")} of {cluster.Name} in the store '{store.StoreName}', the newest of which is {points[false].Max()}",
                        "find the kit or the identity of that time, and add it with `dr-service kit --from FILE`"
                    )
                );
            }
        }

        return new(opened.Count, findings);
    }

    /// <summary>What the user may rely on, and the next step.</summary>
    public string Describe()
    {
        const string Move = "Move it off this machine, to two safe places away from the site";
        if (Findings.Count > 0)
        {
            return $"It {(HasFailed ? "does not open every backup" : "was not tried against every store")}. {Move}, and keep your earlier kits.";
        }

        return Points == 0
            ? $"It opens the backups that this configuration will take; the store has none yet. {Move}."
            : $"It opens every backup ({HumanText.Count(Points, "point")}). {Move}.";
    }

    // Signatures and recipients are checked for all points, and the newest is decrypted.
    private static async Task<ILookup<bool, RecoveryPointId>?> TryAsync(
        ConfiguredPoints points,
        CancellationToken cancellationToken
    )
    {
        var listing = await points.ListAsync(cancellationToken);
        var reader = points.Opening();
        var open = listing
            .Points.Where(entry =>
                entry.Point.Manifest.Artifacts.Append(entry.Point.Manifest.Contents).All(reader.CanOpen)
            )
            .ToList();
        if (open.Find(entry => entry is { State: not PointState.Suspect, Archived: null }) is { } newest)
        {
            await reader.ReadContentsAsync(newest.Point, cancellationToken);
        }

        return listing.Ids.Except(listing.Lost).ToLookup(id => open.Exists(entry => entry.Point.Id == id));
    }
}

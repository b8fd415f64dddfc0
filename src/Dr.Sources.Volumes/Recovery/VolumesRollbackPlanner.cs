using Dr.Errors;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.KubernetesApi;
using Dr.Modules.Restores;
using Dr.Recovery;
using Dr.Recovery.Running;
using Dr.Sources.Volumes.Cluster;
using Dr.Sources.Volumes.Databases;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Planning;
using Dr.Sources.Volumes.Restic;
using Dr.Stores;

namespace Dr.Sources.Volumes.Recovery;

/// <summary>Makes the plan of a restore of volumes that of a rollback, or refuses one that could not finish or be undone.</summary>
internal sealed class VolumesRollbackPlanner(
    VolumeTools tools,
    EngineCatalog engines,
    RestoreSetup setup,
    TargetApi api
)
{
    private const string NoFiles = "add --no-files to leave all files as they are";

    public async Task<RestorePlan> CompleteAsync(
        RestorePlan plan,
        RestoreSource.FromPoint source,
        CancellationToken cancellationToken
    )
    {
        if (plan.Volumes?.Skipped is [var skipped, ..])
        {
            throw new DrException(ErrorCode.Failed, skipped.Message, WithAlternative(plan, skipped.Hint));
        }

        plan = plan with { Claims = plan.Claims ?? [], LaterClaims = plan.LaterClaims ?? [] };
        if (plan is { Claims: [], LaterClaims: [] })
        {
            return plan;
        }

        var cluster = await api.ReadClusterAsync(cancellationToken);
        var isLocal =
            plan.Inventory.Rollback!.ClusterUid is not null
            && !await StoreAccess.ProtectsAsync(setup, plan, source.Catalog, cluster, cancellationToken);
        plan = plan with
        {
            Inventory = plan.Inventory with { Volumes = plan.Inventory.RequiredVolumes with { StoresInRun = isLocal } },
        };
        var access = isLocal ? null : new StoreAccess(setup, plan);
        var protectedClaims = access is null
            ?
            [
                .. cluster
                    .Volumes.Where(volume => (volume.Path ?? volume.MountedType) is not null)
                    .Select(volume => volume.Name),
            ]
            : await access.ListProtectedAsync(cluster, cancellationToken);
        plan = plan with
        {
            LaterClaims =
            [
                .. plan.LaterClaims!.Select(claim =>
                    claim with
                    {
                        IsStored = protectedClaims.Contains(claim.Name) && IsInNamespace(plan, claim.Name),
                    }
                ),
            ],
        };
        plan = await CheckStateAsync(plan, VolumesFacts.Of(source.Point.Manifest), protectedClaims, cancellationToken);
        RequireStorable(plan, cluster, protectedClaims);
        await (access is null ? Task.CompletedTask : RequireWriteAccessAsync(plan, access, cancellationToken));
        return StoringSteps.AddToRollback(
            plan.Volumes is null ? plan : await InspectNodesAsync(plan, source, cluster, cancellationToken)
        );
    }

    private async Task<RestorePlan> CheckStateAsync(
        RestorePlan plan,
        VolumesFacts facts,
        HashSet<string> protectedClaims,
        CancellationToken cancellationToken
    )
    {
        switch (plan.Inventory.Rollback!)
        {
            // An undo restores all that its run has replaced.
            case { Undoes: { } undone }:
                return WithLogins(plan, RunFolder.Find(setup.RunsFolder, undone).Plan);
            case { Data: not null }:
                return await new DatabaseFit(new(tools, engines, setup, plan), engines).RequireAsync(
                    plan,
                    facts,
                    cancellationToken
                );
            default:
                RequireFiles(plan, protectedClaims);
                RequireWholeDatabases(plan, facts);
                return plan with { Notices = [.. plan.Notices, .. UnstoredFiles.WarningsOf(plan)] };
        }
    }

    private static RestorePlan WithLogins(RestorePlan plan, RestorePlan undone)
    {
        if (plan.Volumes is not { } volumes)
        {
            return plan;
        }

        var queried =
            undone.Volumes?.Databases.Where(database => database.CanBeQueried).Select(database => database.Name) ?? [];
        var databases = volumes.Databases.Select(database =>
            database with
            {
                HadLogin = queried.Contains(database.Name),
            }
        );
        return plan with { Volumes = volumes with { Databases = [.. databases] } };
    }

    private static void RequireFiles(RestorePlan plan, HashSet<string> protectedClaims)
    {
        if (
            plan.Claims!.FirstOrDefault(claim => !claim.HasFiles && protectedClaims.Contains(claim.Name)) is { } lacking
        )
        {
            throw Refusal(
                lacking.Name,
                "the chosen state has no backup of its files",
                "choose another moment or point"
            );
        }
    }

    private static void RequireWholeDatabases(RestorePlan plan, VolumesFacts facts)
    {
        var restored = plan.Volumes?.Destinations().Select(target => target.Snapshot).ToList() ?? [];
        var databases = plan.Volumes?.Databases ?? [];
        var needed = restored.SelectMany(facts.CompanionsOf).Concat(databases.SelectMany(database => database.Volumes));
        if (needed.Except(restored.Select(snapshot => snapshot.Name)).FirstOrDefault() is { } left)
        {
            throw Refusal(
                $"{plan.Inventory.Rollback}",
                $"its database also has files on {left}, which would not be set back",
                "roll back the whole namespace, to a state that has all claims of the database"
            );
        }

        if (databases.FirstOrDefault(database => database.NewerMember is not null) is { } torn)
        {
            throw Refusal(
                torn.Name,
                $"its backup is older than that of its member {torn.NewerMember}",
                "choose another moment or point"
            );
        }
    }

    // A capture covers one namespace, and a chart may put claims into others.
    private static bool IsInNamespace(RestorePlan plan, string claim) =>
        ClaimName.Of(claim).Namespace == plan.Inventory.Rollback!.Namespace;

    private static void RequireStorable(RestorePlan plan, ClusterStorage cluster, HashSet<string> protectedClaims)
    {
        if (plan.Claims!.FirstOrDefault(claim => claim.HasFiles && !IsInNamespace(plan, claim.Name)) is { } outside)
        {
            throw Refusal(
                outside.Name,
                "it is outside the namespace of its release",
                "roll back each namespace on its own"
            );
        }

        if (plan.ReplacedClaims().Find(claim => !protectedClaims.Contains(claim.Name)) is { } unprotected)
        {
            throw Refusal(
                unprotected.Name,
                "dr.yaml does not protect its volume, so its present files cannot be stored",
                "select it under volumes in dr.yaml"
            );
        }

        // The helper pods of another restore do not stop with the application.
        var helpers = cluster
            .Pods.Where(pod =>
                !pod.IsEnding && pod.Name.Contains($"/{HeldClaims.HelperPrefix}", StringComparison.Ordinal)
            )
            .Where(pod => plan.Inventory.Rollback!.Undoes is not { } undone || !ClaimMounts.IsHelperOf(undone, pod));
        plan.ClaimsToStore().ForEach(claim => VolumesPlanner.RefuseUsed(claim, helpers));
    }

    private async Task RequireWriteAccessAsync(
        RestorePlan plan,
        StoreAccess access,
        CancellationToken cancellationToken
    )
    {
        if (plan.ClaimsToStore().Count == 0)
        {
            return;
        }

        var rollback = plan.Inventory.Rollback!;
        if (access.IsCopy)
        {
            throw Refusal($"{rollback}", "its present files cannot be stored in a copy of the store", "remove --store");
        }

        await tools.RequireAsync(cancellationToken);
        try
        {
            await access.RequireWritableAsync(rollback.Namespace, cancellationToken);
        }
        catch (DrException exception) when (exception is KeyException or StoreException)
        {
            throw new DrException(
                exception.Code,
                $"cannot store the present files of {rollback}: {exception.Message}",
                $"run the rollback with the signing key and the store account of dr-service; or {NoFiles}",
                exception
            );
        }
    }

    /// <summary>Marks the volumes that cannot be staged while the application runs, and chooses how each is written.</summary>
    private async Task<RestorePlan> InspectNodesAsync(
        RestorePlan plan,
        RestoreSource.FromPoint source,
        ClusterStorage cluster,
        CancellationToken cancellationToken
    )
    {
        var nodes = new TargetNodes(tools, plan.Inventory, cluster, cancellationToken);
        var fills = new List<VolumeFill>();
        foreach (var fill in plan.RequiredVolumes.Fills)
        {
            var why = fill.Mode == FillMode.ExistingClaim ? WhyExclusive(fill.Claim, cluster) : null;
            if (await nodes.FindMountAsync(fill.Claim) is var (host, _))
            {
                var selinux = await host.RunAsync(
                    new HostCommand(["cat", "/sys/fs/selinux/enforce"]),
                    cancellationToken
                );
                why ??=
                    selinux.Output.Trim() == "1"
                        ? $"SELinux on {host.Name} would relabel {fill.Claim} for a second pod"
                        : null;
            }

            fills.Add(
                fill with
                {
                    WhyExclusive = why,
                    Replaces = fill.Replaces || fill.Mode == FillMode.ExistingClaim,
                }
            );
        }

        plan = plan with { Volumes = plan.RequiredVolumes with { Fills = fills } };
        var stored = plan.ClaimsToStore();
        var found = await new DestinationSurvey(tools, source, plan).RunAsync(cluster, cancellationToken);
        found = found.ConvertAll(volume => volume with { IsStored = stored.Contains(volume.Claim) });
        DestinationSurvey.RequireSpace(plan, found);
        DestinationSurvey.RequireCapacity(found, cluster);
        return plan with
        {
            Volumes = plan.RequiredVolumes with { Writes = WritePlanner.Plan(plan.RequiredVolumes, found) },
        };
    }

    private static string? WhyExclusive(string claim, ClusterStorage cluster)
    {
        var users = cluster.Pods.Where(pod => !pod.IsHelper && pod.Claims.Contains(claim)).ToList();
        if (
            users.Count > 0
            && cluster
                .Claims.GetValueOrDefault(claim)
                .ListAt("spec", "accessModes")
                .Any(mode => mode.AsText() == "ReadWriteOncePod")
        )
        {
            return $"{claim} is ReadWriteOncePod";
        }

        return
            users.Find(pod => cluster.Nodes.TryGetValue(pod.Node ?? "", out var node) && !NodeRules.IsUsable(node))
                is { } user
            ? $"{user.Node} accepts no helper pod for {claim}"
            : null;
    }

    private static DrException Refusal(string what, string why, string hint) =>
        new(ErrorCode.Failed, $"cannot roll back {what}: {why}", $"{hint}; or {NoFiles}");

    private static string WithAlternative(RestorePlan plan, string hint) =>
        plan.Inventory.Rollback!.Data is null ? $"{hint}; or {NoFiles}" : hint;
}

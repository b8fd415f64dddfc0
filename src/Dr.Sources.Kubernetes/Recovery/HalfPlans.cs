using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.KubernetesApi;
using Dr.LiveCluster.Workloads;
using Dr.Modules.Restores;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Sources.Kubernetes.Planning;
using Dr.Sources.Kubernetes.Secrets;

namespace Dr.Sources.Kubernetes.Recovery;

/// <summary>Keeps <c>restore</c> from writing a part of an application that cannot work with the part that stays.</summary>
public static class HalfPlans
{
    /// <param name="options">Those that name the state and the target, for the commands in hints.</param>
    /// <returns>The plan, with a row for each Secret that may not fit the restored files.</returns>
    /// <exception cref="DrException">The application would break.</exception>
    public static RestorePlan Check(RestorePlan plan, string options)
    {
        var release = plan.Notices.FirstOrDefault(notice =>
            notice is { Code: Codes.Objects.NewerRelease, Severity: Severity.Critical }
        );
        if (release is not null)
        {
            throw Refusal(release.Subject.Split(' ', '/')[1], $"the {release.Subject} {release.Message}");
        }

        var rows = new List<RestoreItem>();
        var isElsewhere = plan.Inventory.Objects?.IsElsewhere == true;
        foreach (var claim in plan.Claims ?? [])
        {
            var space = ClaimName.Of(claim.Name).Namespace;
            var files = plan.Items.FirstOrDefault(item =>
                item.Part == RestoreParts.Volumes && item.Name == claim.Captured
            );
            var getsFiles = files is { State: not ItemState.NotRestored, IsKept: false };
            var names = string.Join(
                ", ",
                claim.OtherSecrets.Where(secret => secret.IsWritten != getsFiles).Select(secret => secret.Name)
            );
            if (names.Length > 0 && getsFiles && claim.Binding != ClaimBinding.Exists && isElsewhere)
            {
                throw RefusalOfNewClaim(claim, options);
            }

            if (names.Length > 0 && claim.IsInstalledAgain && files is not null)
            {
                throw Refusal(
                    space,
                    getsFiles
                        ? $"the claim {claim.Name} would get its stored files, while the Secret {names} keeps the passwords of the new installation"
                        : $"the Secret {names} would get its stored passwords, while the claim {claim.Name} keeps the files of the new installation ({files.Reason})"
                );
            }

            if (names.Length > 0 && (getsFiles || claim.IsInstalledAgain))
            {
                var reason =
                    $"it has changed since, and only {(getsFiles ? "the files are" : "it is")} set back, so {claim.Name} may have another password";
                var row = new RestoreItem(RestoreParts.Objects, $"Secret/{space}/{names}");
                rows.Add(row.AtBest(ItemState.NotChecked, reason));
            }
        }

        return plan with
        {
            Items = [.. plan.Items, .. rows.DistinctBy(row => row.Name)],
        };

        DrException Refusal(string space, string why) =>
            new(
                ErrorCode.Failed,
                $"will not restore a half of namespace/{space}: {why}",
                $"to give the installed application its data and its passwords, run `dr-restore restore namespace/{space} --data-only {options}`"
            );
    }

    private static DrException RefusalOfNewClaim(PlannedClaim claim, string options)
    {
        var space = ClaimName.Of(claim.Name).Namespace;
        var names = claim.OtherSecrets.Select(secret => secret.Name).ToList();
        var items = string.Join(' ', names.Select(name => $"Secret/{space}/{name}"));
        return new(
            ErrorCode.Failed,
            $"will not restore a half of namespace/{space}: the claim {claim.Name} would get its stored files, while the Secret {string.Join(", ", names)} keeps the passwords of this cluster",
            $"run `dr-restore restore {items} --overwrite {options}`, or set the earlier values at its source if a controller writes it; then run this again"
        );
    }

    /// <summary>Sets <see cref="PlannedClaim.OtherSecrets"/>.</summary>
    internal static async Task<List<PlannedClaim>> AddSecretsAsync(
        LiveContents contents,
        DecodedObjects decoded,
        ObjectsInventory inventory,
        List<PlannedClaim> claims,
        CancellationToken cancellationToken
    )
    {
        var live = new List<ServedObject>();
        var replaces = inventory.Existing == ExistingMode.Replace;
        var affected = claims.FindAll(claim =>
            claim.Binding == ClaimBinding.Exists ? replaces : claim.Binding != ClaimBinding.Reattach
        );
        foreach (var space in affected.Select(claim => ClaimName.Of(claim.Name).Namespace).Distinct())
        {
            live.AddRange(
                await contents.InAsync(
                    space,
                    type => type == ApiTypes.Secrets || type == ApiTypes.Pods || Workload.Types.Contains(type),
                    cancellationToken
                )
            );
        }

        var differing = (
            from stored in decoded.Secrets
            join present in live on stored.Name equals present.Name
            select (stored.Name, stored.IsSelected, Keys: DataKeys.Differing(stored.Content, present.Content))
        ).ToList();
        return claims.ConvertAll(claim =>
            affected.Contains(claim) && differing.Count > 0 ? claim with { OtherSecrets = [.. OthersOf(claim)] } : claim
        );

        IEnumerable<(string, bool)> OthersOf(PlannedClaim claim)
        {
            if (claim.Binding == ClaimBinding.Exists)
            {
                return SecretsOf(ClaimName.Of(claim.Name), live);
            }

            // A deployer may have created the Secret before the workload. In the same cluster, a selected one has a row of its own.
            return SecretsOf(ClaimName.Of(claim.Name), live.Concat(decoded.Workloads))
                .Where(secret => !secret.IsSelected || (!replaces && inventory.IsElsewhere))
                .Select(secret => (secret.Name, false));
        }

        IEnumerable<(string Name, bool IsSelected)> SecretsOf(ClaimName claim, IEnumerable<ServedObject> users) =>
            (
                from user in users
                where user.Name.Namespace == claim.Namespace && ClaimUse.Mounts(user.Content, claim.Name)
                from reference in DataKeys.ReadBy(user.Name, user.Content)
                from secret in differing
                where (secret.Name.Namespace, secret.Name.Name) == (claim.Namespace, reference.Name)
                where secret.Keys.Exists(key => reference.Keys.Count == 0 || reference.Keys.Contains(key))
                select (secret.Name.Name, secret.IsSelected)
            ).Distinct();
    }
}

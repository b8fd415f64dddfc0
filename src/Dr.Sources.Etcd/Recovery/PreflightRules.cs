using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.Wording;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Sources.Etcd.Planning;

namespace Dr.Sources.Etcd.Recovery;

/// <summary>Checks a host's facts against its member's needs. Pure. A critical finding blocks a restore that would fail or do harm.</summary>
internal static class PreflightRules
{
    // 3.3 does not support --logger, and would exit right after the fence.
    private static readonly Version s_oldest = new(3, 4);

    /// <summary>Whether the finding reports a data directory that is not empty.</summary>
    public static bool IsOfData(Finding finding) => finding.Code is Codes.Etcd.DataKept or Codes.Etcd.DataPresent;

    public static IEnumerable<Finding> Evaluate(
        Inventory inventory,
        EtcdSourceFacts? source,
        IReadOnlyList<HostSurvey> surveys,
        RestoreKind kind
    ) =>
        surveys
            .SelectMany(survey =>
                Host(inventory, survey, kind.StopsOldCluster).Concat(Versions(survey, source, kind.IsSandboxed))
            )
            .Concat(
                surveys
                    .Where(survey => survey.Facts is not null)
                    .GroupBy(survey => survey.Machine)
                    .SelectMany(machine => Machine([.. machine], source))
            )
            .Concat(source is null ? [] : Source(inventory, source));

    private static IEnumerable<Finding> Host(Inventory inventory, HostSurvey survey, bool inPlace) =>
        [
            .. Data(
                survey.Member.Host,
                "dataDirectory",
                survey.Member.DataDirectory,
                survey.IsMounted,
                survey.HasData,
                inPlace
            ),
            .. Data(
                survey.Member.Host,
                "walDirectory",
                survey.Member.WalDirectory,
                survey.IsWalMounted,
                survey.HasWal,
                inPlace
            ),
            .. SecondUnit(inventory, survey),
            .. PortRules.Check(inventory, survey, inPlace),
        ];

    private static IEnumerable<Finding> Data(
        string name,
        string key,
        string? directory,
        bool isMounted,
        bool hasData,
        bool inPlace
    )
    {
        if (isMounted)
        {
            yield return new Finding(
                Severity.Critical,
                Codes.Etcd.DataMounted,
                name,
                $"{directory} on {name} is a mount or a link, or contains a mount, but a restore must rename that directory",
                $"set {key} in the inventory to a subfolder, or to a folder that contains no mount"
            );
        }

        if (hasData)
        {
            yield return inPlace
                ? new Finding(
                    Severity.Notice,
                    Codes.Etcd.DataKept,
                    name,
                    $"{directory} on {name} holds data, which will be kept as {directory}.before-RUN"
                )
                : new Finding(
                    Severity.Critical,
                    Codes.Etcd.DataPresent,
                    name,
                    $"{directory} on {name} holds data already",
                    "use `--in-place` to stop etcd there and move its data aside, or choose other hosts"
                );
        }
    }

    private static IEnumerable<Finding> Versions(HostSurvey survey, EtcdSourceFacts? source, bool isSandbox)
    {
        var name = survey.Member.Host;
        if (survey.Tools is { } old && Version.TryParse(old.Version, out var there) && there < s_oldest)
        {
            yield return new Finding(
                Severity.Critical,
                Codes.Etcd.VersionOld,
                name,
                $"etcd {old.Version} on {name} does not support all the flags that a restored member needs",
                $"install etcd {s_oldest} or later there"
            );
        }
        else if (
            source?.ServerVersion is { } version
            && survey.Tools is { } tools
            && (!tools.Suits(version) || tools.IsTooOldFor(version))
            && !(isSandbox && tools.CanProveNewer(version))
        )
        {
            yield return new Finding(
                Severity.Critical,
                Codes.Etcd.VersionApart,
                name,
                tools.Suits(version)
                    ? $"etcd {tools.Version} on {name} is older than the source's {version}, and a snapshot cannot be downgraded"
                    : $"etcd {tools.Version} on {name} is more than one minor version from the source's {version}",
                isSandbox ? SandboxMembers.Hint : $"install etcd {version} there"
            );
        }
    }

    private static IEnumerable<Finding> SecondUnit(Inventory inventory, HostSurvey survey)
    {
        if (survey.HasSecondUnit)
        {
            yield return new Finding(
                Severity.Critical,
                Codes.Etcd.SecondUnit,
                survey.Member.Host,
                $"etcd.service on {survey.Member.Host} runs or is enabled, and would run beside {(inventory.RequiredEtcd.Runtime is null ? $"{inventory.RequiredEtcd.Unit}.service" : "the static pod")}",
                "`systemctl disable --now etcd` there; or leave `etcd.unit` out of the inventory, if that is the old member"
            );
        }
    }

    // Members on one machine share its resources, as in a sandbox.
    private static IEnumerable<Finding> Machine(IReadOnlyList<HostSurvey> members, EtcdSourceFacts? source)
    {
        var size = source?.LargestSize ?? 0;
        var names = string.Join(", ", members.Select(member => member.Member.Host));
        foreach (var disk in members.GroupBy(member => member.Facts!.FileSystem))
        {
            var needed = 3 * size * disk.Count();
            var free = disk.Min(member => member.Facts!.FreeBytes);
            if (free < needed)
            {
                yield return new Finding(
                    Severity.Critical,
                    Codes.Host.DiskFull,
                    names,
                    $"{disk.Key} of {names} has {HumanText.Capacity(free)} free; {HumanText.Capacity(needed)} are needed (3 × the database for each member)",
                    "free space there, or choose another directory in the inventory"
                );
            }
        }

        if (Staged(members[0], source?.SnapshotSize ?? 0) is { } full)
        {
            yield return full;
        }

        var memory = members[0].Facts!.MemoryBytes;
        var wanted = 2 * size * members.Count;
        if (memory < wanted)
        {
            yield return new Finding(
                Severity.Warning,
                Codes.Host.MemorySmall,
                names,
                $"{names} has {HumanText.Capacity(memory)} of memory; {HumanText.Capacity(wanted)} or more is advised (2 × the database for each member)",
                "expect slow starts; add memory"
            );
        }
    }

    // On the data disk, the staged snapshot is already counted as one of the three database copies.
    private static Finding? Staged(HostSurvey survey, long size) =>
        survey.Staging is { } space && space.FileSystem != survey.Facts!.FileSystem && space.FreeBytes < size
            ? new Finding(
                Severity.Critical,
                Codes.Host.DiskFull,
                survey.Member.Host,
                $"{space.FileSystem} of {survey.Member.Host} has {HumanText.Capacity(space.FreeBytes)} free, and the snapshot of {HumanText.Capacity(size)} is sent there",
                "free up space there, or set `directory` in the inventory to a folder on another disk"
            )
            : null;

    private static IEnumerable<Finding> Source(Inventory inventory, EtcdSourceFacts source)
    {
        if (
            source.AuthEnabled == true
            && inventory.RequiredEtcd is { User: null, ClientTls: null or { Certificate: null }, Credentials: null }
        )
        {
            yield return new Finding(
                Severity.Critical,
                Codes.Etcd.UserMissing,
                "inventory",
                "the snapshot has authentication on, and without a user the restored cluster could not be verified",
                "set etcd.user (one with the root role) and etcd.passwordFile in the inventory"
            );
        }

        if (Quota(inventory, source) is { } refused)
        {
            yield return refused;
        }
    }

    private static Finding? Quota(Inventory inventory, EtcdSourceFacts source)
    {
        try
        {
            QuotaRule.Decide(source, inventory.RequiredEtcd.QuotaBytes);
            return null;
        }
        catch (DrException exception)
        {
            return Finding.Of(Severity.Critical, Codes.Etcd.QuotaTooSmall, "inventory", exception);
        }
    }
}

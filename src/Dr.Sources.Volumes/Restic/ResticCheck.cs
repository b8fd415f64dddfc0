using Dr.Errors;
using Dr.Findings;
using Dr.Modules.Restores;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Gateway;

namespace Dr.Sources.Volumes.Restic;

/// <summary>Runs <c>restic check</c>, and reports damage to the repository.</summary>
internal static class ResticCheck
{
    public const string RepairHint = "follow \"Repair the repository\" in docs/reference/volumes.md";

    // restic's exit code for errors that it found. It has others if it crashes, or is killed for lack of memory.
    private const int FoundErrors = 1;

    // The next proof reads these again.
    private const int MaxNamedPacks = 3;

    /// <param name="part">For <c>--read-data-subset</c>; null to check only the structure.</param>
    /// <returns>Null if the repository is intact.</returns>
    /// <exception cref="DrException">The result is unknown.</exception>
    public static async Task<Finding?> RunAsync(LocalRestic restic, string? part, CancellationToken cancellationToken)
    {
        var before = await restic.Files.ListAsync(ResticFile.Index, cancellationToken);
        var result = await restic.ReadAsync(
            // The cache is new, and the commands that follow can use it.
            part is null
                ? ["check", "--with-cache"]
                : ["check", "--with-cache", $"--read-data-subset={part}"],
            null,
            cancellationToken
        );
        if (result.Succeeded)
        {
            return null;
        }
        if (
            result.ExitCode is not (FoundErrors or ResticOutput.WrongPassword)
            || await restic.Files.WasPrunedAsync(before.Keys, cancellationToken)
        )
        {
            throw restic.Failure("check the data", result);
        }

        var stored = await restic.Files.ListAsync(ResticFile.Data, cancellationToken);
        var packs = string.Concat(
            NamedPacks.In(result.Error, stored.Keys).Take(MaxNamedPacks).Select(pack => $"; {pack}")
        );
        // restic's errors may name files, and a proof is not encrypted.
        return Damaged(restic.Files, ResticOutput.Reason(result)) with
        {
            Unsealed = Damaged(restic.Files, $"restic check failed{packs}"),
        };
    }

    /// <summary>Checks the structure of the repositories that some applications of a point use.</summary>
    public static async Task<IReadOnlyList<Finding>> RunAllAsync(
        VolumeTools tools,
        RestoreSource.FromPoint source,
        IReadOnlySet<string> applications,
        CancellationToken cancellationToken
    )
    {
        if (tools.Program is null)
        {
            return
            [
                new Finding(
                    Severity.Warning,
                    Codes.Volumes.NoRestic,
                    "restic",
                    "the volume data was not opened: restic is not installed on this machine",
                    VolumeTools.InstallHint
                ),
            ];
        }

        var repositories = new PointRepositories(tools, source, null, cancellationToken);
        var findings = new List<Finding>();
        var snapshots = VolumesFacts
            .Of(source.Point.Manifest)
            .Snapshots.Where(snapshot => applications.Contains(snapshot.Application()));
        foreach (var same in snapshots.GroupBy(snapshot => snapshot.Repository))
        {
            var damage = await RunAsync(await repositories.OpenAsync(same.First()), null, cancellationToken);
            findings.AddRange(damage is null ? [] : ForEach(same, damage));
        }
        return findings;
    }

    /// <summary>A finding about a repository, for each application of some snapshots in it.</summary>
    public static IEnumerable<Finding> ForEach(IEnumerable<VolumeSnapshot> snapshots, Finding finding) =>
        snapshots
            .Select(snapshot => snapshot.Application())
            .Distinct()
            .Select(application => For(application, finding));

    /// <summary>A finding about a repository, for one application that uses it.</summary>
    public static Finding For(string application, Finding finding) =>
        finding with
        {
            Subject = $"{ClaimName.AllOf(application)}",
            Unsealed = finding.Unsealed is null ? null : For(application, finding.Unsealed),
        };

    public static Finding Damaged(ResticFiles files, string detail) =>
        new(
            Severity.Critical,
            Codes.Volumes.Damaged,
            VolumesFacts.Source,
            $"{files.Description} is damaged: {detail}",
            RepairHint
        )
        {
            IsDamage = true,
        };
}

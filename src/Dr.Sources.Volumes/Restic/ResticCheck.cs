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
        // restic's errors may name files, and a proof is not encrypted.
        return
            result.ExitCode is FoundErrors or ResticOutput.WrongPassword
            && !await restic.Files.WasPrunedAsync(before.Keys, cancellationToken)
            ? Damaged(restic.Files, ResticOutput.Reason(result)) with
            {
                Unsealed = Damaged(restic.Files, "restic check failed"),
            }
            : throw restic.Failure("check the data", result);
    }

    /// <summary>Checks the structure of all repositories of a point.</summary>
    public static async Task<IReadOnlyList<Finding>> RunAllAsync(
        VolumeTools tools,
        RestoreSource.FromPoint source,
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
        var findings = new List<Finding?>();
        foreach (
            var snapshot in VolumesFacts.Of(source.Point.Manifest).Snapshots.DistinctBy(snapshot => snapshot.Repository)
        )
        {
            findings.Add(await RunAsync(await repositories.OpenAsync(snapshot), null, cancellationToken));
        }

        return [.. findings.OfType<Finding>()];
    }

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

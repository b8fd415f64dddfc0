using Dr.Errors;
using Dr.Infrastructure.Wording;
using Dr.Manifests;
using Dr.Modules.Topology;

namespace Dr.Application.Proving;

/// <summary>Checks the free space for a proof. A full disk is a problem of this machine, not of the point.</summary>
internal static class SandboxFreeSpace
{
    // The logs that five members and a database server preallocate.
    private const long Base = 512L << 20;

    // What the preflight of a restore requires (3 × the database for each of five members), plus two copies of the plain snapshot.
    private const int EtcdCopies = 17;

    // Rows, indexes and the change log. One stored byte of SQL is five plain bytes.
    private const int SqlGrowth = 15;
    private const long Nothing = 32L << 20;

    /// <exception cref="DrException">There is too little.</exception>
    public static void RefuseTooLittle(string folder, Manifest manifest)
    {
        var etcd = manifest.Sources.ContainsKey(RestoreParts.Etcd) ? EtcdSourceFacts.Of(manifest).LargestSize : 0;
        var sql = manifest
            .Artifacts.Where(artifact => artifact.Name.Source == RestoreParts.MySql)
            .Sum(artifact => artifact.StoredSize);
        var needed = Base + (EtcdCopies * etcd) + (SqlGrowth * sql);
        var free = FreeIn(folder);
        if (free < needed)
        {
            throw Full($"{HumanText.Size(free)} are free in {folder}, and {HumanText.Size(needed)} are needed");
        }
    }

    /// <summary>Whether the disk has filled up. If so, any failure, including damage, may be this machine's fault.</summary>
    public static bool IsFull(string folder) => FreeIn(folder) < Nothing;

    public static DrException RanFull(string folder, Exception? seen = null) =>
        Full($"the disk of {folder} filled up during the proof", seen);

    private static long FreeIn(string folder) => new DriveInfo(folder).AvailableFreeSpace;

    private static DrException Full(string why, Exception? seen = null) =>
        new(
            ErrorCode.Failed,
            $"the sandbox has too little free space, so the point could not be tested: {why}",
            "free up space there, or set clusters[].proof.directory in dr.yaml to a folder on another disk",
            seen
        );
}

using Dr.Errors;
using Dr.Modules.Topology;
using Dr.Sources.Etcd.Snapshots;

namespace Dr.Sources.Etcd.Recovery;

/// <summary>Reads an unencrypted snapshot file, and maps its failures to Dr's errors.</summary>
internal static class SnapshotFile
{
    private const string UseAnother =
        "use another snapshot file or a recovery point; `dr-restore list` shows those that exist";

    /// <summary>
    /// Reads the facts of an unverified file, after checking it against its trailer. A database copied from a data directory has no
    /// trailer, but is still read in full.
    /// </summary>
    /// <exception cref="IntegrityException">The file is not a complete snapshot.</exception>
    public static EtcdSourceFacts Facts(string path, CancellationToken cancellationToken) =>
        Read(
            path,
            () =>
            {
                CheckTrailer(path, cancellationToken);
                var facts = SnapshotInspector.Inspect(path, cancellationToken);
                var size = new FileInfo(path).Length;
                return new EtcdSourceFacts
                {
                    Revision = facts.Revision,
                    DbSize = size,
                    SnapshotSize = size,
                    AuthEnabled = facts.AuthEnabled,
                    ServerVersion = facts.StorageVersion ?? facts.ClusterVersion,
                };
            }
        );

    public static ExpectedState Expect(string path, long bumpRevision, CancellationToken cancellationToken) =>
        Read(
            path,
            () =>
            {
                var facts = SnapshotInspector.Inspect(path, cancellationToken);
                var hash = SnapshotHash.OfRestored(path, bumpRevision, cancellationToken);
                return new ExpectedState(
                    facts.Revision,
                    facts.LiveKeys,
                    hash.Hash,
                    hash.Revision,
                    hash.CompactRevision,
                    facts.AuthEnabled,
                    [.. facts.Alarms.Select(alarm => alarm.Kind.ToString().ToUpperInvariant()).Distinct()]
                );
            }
        );

    private static void CheckTrailer(string path, CancellationToken cancellationToken)
    {
        if (SnapshotTrailer.IsMissing(new FileInfo(path).Length))
        {
            return;
        }

        var trailer = SnapshotTrailer.Read(path, cancellationToken);
        if (!trailer.IsIntact)
        {
            throw new IntegrityException(
                trailer.Present
                    ? $"{path} is damaged: its content differs from what the server sent (sha256 {trailer.Actual})"
                    : $"{path} is not a complete snapshot: it ends within its digest, or within a page",
                UseAnother
            );
        }
    }

    private static T Read<T>(string path, Func<T> read)
    {
        try
        {
            return read();
        }
        catch (BoltFormatException exception)
        {
            throw new IntegrityException($"{path} is damaged: {exception.Message}", exception.Hint, exception);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new DrException(
                ErrorCode.Failed,
                $"cannot read the snapshot {path}: {exception.Message}",
                "check the path and its permissions",
                exception
            );
        }
    }
}

/// <summary>The expected state of a cluster restored from the file, computed from the file alone.</summary>
/// <param name="Revision">The snapshot's revision.</param>
/// <param name="LiveKeys">How many keys exist.</param>
/// <param name="Hash"><c>HashKV</c> at <paramref name="HashRevision"/>.</param>
/// <param name="HashRevision">The revision to ask for.</param>
/// <param name="CompactRevision">The compact revision that the response must report.</param>
/// <param name="Alarms">Alarms that the cluster raises again, because a restore does not clear them.</param>
internal sealed record ExpectedState(
    long Revision,
    long LiveKeys,
    uint Hash,
    long HashRevision,
    long CompactRevision,
    bool AuthEnabled,
    IReadOnlyList<string> Alarms
);

using System.Security.Cryptography;
using System.Text.Json;
using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.FileSystem;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.KeyMaterial;
using Dr.Json;
using Dr.Manifests;
using Dr.Modules.Topology;
using Dr.Opening;
using Dr.Pipelines;
using Dr.Runs;
using Dr.Sources.Etcd;
using Dr.Sources.Etcd.Capture;
using Dr.Sources.Etcd.Snapshots;
using Dr.Sources.Kubernetes.Model;

namespace Dr.EtcdObjects.Comparison;

/// <summary>
/// Compares a snapshot with the hash that a majority of the members reported when it was taken. A restore only shows that the cluster
/// equals the file; this shows that the file was correct. Also checks that the point holds the keys for its encrypted Secrets.
/// </summary>
/// <param name="scratch">A folder with enough free space for the plain snapshot; nothing is left in it.</param>
public sealed class RecordedKeyspace(PointReader reader, string scratch, IProgress<RunEvent> progress)
{
    private const string Step = "proof/compare";

    /// <summary>Set by the comparison, and only if the point holds cluster objects.</summary>
    public SnapshotHistory History { get; private set; } = SnapshotHistory.None;

    /// <returns>Empty if there are no problems.</returns>
    /// <exception cref="IntegrityException">The snapshot cannot be read.</exception>
    public Task<IReadOnlyList<Finding>> CompareAsync(RecoveryPoint point, CancellationToken cancellationToken) =>
        progress.StepAsync(
            Step,
            $"compare the snapshot with {OriginOf(point)}",
            () => ReadAsync(point, cancellationToken),
            found => found.Count == 0 ? $"matches {OriginOf(point)}" : found[0].Message
        );

    private static string OriginOf(RecoveryPoint point) =>
        EtcdSourceFacts.Of(point.Manifest).IsFromSqlite ? "the SQLite database" : "the hash of the majority";

    private async Task<IReadOnlyList<Finding>> ReadAsync(RecoveryPoint point, CancellationToken cancellationToken)
    {
        using var file = AnonymousFile.Create(scratch, "recorded.db");
        var contents = await reader.ReadContentsAsync(point, cancellationToken);
        await reader.OpenArtifactAsync(
            point,
            contents,
            EtcdModule.Snapshot,
            // This takes long on a slow link, and a job that reports no progress is treated as hung.
            (source, stop) => new ProgressStream(source, Step, null, progress).CopyToAsync(file.Content, 1 << 20, stop),
            cancellationToken
        );
        await file.Content.FlushAsync(cancellationToken);
        var manifest = point.Manifest;
        var findings = await Task.Run(() => Evaluate(file.Path, manifest, cancellationToken), cancellationToken);
        return
            EtcdSourceFacts.Of(manifest).IsFromSqlite
            && !await EqualsSqliteAsync(point, file.Content, cancellationToken)
            ? [Damage("the SQLite database has other rows than the snapshot that was made from it"), .. findings]
            : findings;
    }

    // A rebuild uses the database, and the sandbox restores the snapshot. The digest at the end of a snapshot covers all of it.
    private async Task<bool> EqualsSqliteAsync(
        RecoveryPoint point,
        Stream snapshot,
        CancellationToken cancellationToken
    )
    {
        var path = Path.Combine(scratch, "state.db");
        using var converted = AnonymousFile.Create(scratch, "converted.db");
        try
        {
            await using (var database = LocalFiles.Create(path))
            {
                await reader.CopyAsync(point, EtcdSourceFacts.Sqlite, database, cancellationToken);
            }

            await Task.Run(() => KineDatabase.Convert(path, converted.Content, cancellationToken), cancellationToken);
            return Trailer(snapshot).SequenceEqual(Trailer(converted.Content));
        }
        finally
        {
            File.Delete(path);
        }

        static byte[] Trailer(Stream file)
        {
            var digest = new byte[SHA256.HashSizeInBytes];
            file.Seek(-digest.Length, SeekOrigin.End);
            file.ReadExactly(digest);
            return digest;
        }
    }

    private IReadOnlyList<Finding> Evaluate(string path, Manifest manifest, CancellationToken cancellationToken)
    {
        if (!SnapshotTrailer.Read(path, cancellationToken).IsIntact)
        {
            return [Damage("the snapshot differs from what the member sent: the digest at its end does not match")];
        }

        try
        {
            if (ObjectsFacts.Of(manifest) is { } objects)
            {
                History = SnapshotHistory.Read(path, objects, cancellationToken);
            }

            var recorded = manifest.Sources[RestoreParts.Etcd].Deserialize<Recorded>(DrJson.Options)!;
            return
            [
                .. EtcdSourceFacts.Of(manifest).IsFromSqlite
                    ? FindStale(manifest)
                    : Compare(path, recorded, cancellationToken),
                .. SecretLocks.Read(path, cancellationToken).Evaluate(KeyFacts.OfAllSources(manifest)),
            ];
        }
        catch (BoltFormatException exception)
        {
            throw new IntegrityException($"the snapshot is damaged: {exception.Message}", exception.Hint, exception);
        }
    }

    // The objects are listed first, and SQLite has no member that could lag.
    private static IReadOnlyList<Finding> FindStale(Manifest manifest) =>
        ObjectsFacts.Of(manifest) is { } objects
        && RegistryComparison.Revisions(objects).Min(revision => (long?)revision) is { } listed
        && EtcdSourceFacts.Of(manifest).Revision is var copied
        && copied < listed
            ?
            [
                Damage(
                    $"the SQLite database ends at revision {copied}, but the API server had reached {listed}: the cluster does not write to that file"
                ),
            ]
            : [];

    private static IReadOnlyList<Finding> Compare(string path, Recorded recorded, CancellationToken cancellationToken)
    {
        try
        {
            // At exactly the compaction revision, some servers return an older result that no file can reproduce.
            return recorded is not { HashRevision: { } at, CompactRevision: { } compacted, Hash: { } hash }
                || at <= compacted
                    ? [Unknown()]
                : SnapshotHash.OfSource(path, at, compacted, cancellationToken).Hash is var own && own != hash
                    ?
                    [
                        Damage(
                            $"the snapshot's hash at revision {at} is {own}, but {recorded.HashAgreement} members answered {hash} when it was taken"
                        ),
                    ]
                : [];
        }
        catch (ArgumentOutOfRangeException)
        {
            return [Unknown()];
        }
    }

    private static Finding Unknown() =>
        new(
            Severity.Notice,
            Codes.Proof.KeyspaceUntold,
            RestoreParts.Etcd,
            "the snapshot no longer has the revision at which the members' hashes were recorded, so it was not compared with them"
        );

    private static Finding Damage(string message) =>
        new(
            Severity.Critical,
            Codes.Proof.KeyspaceDiffers,
            RestoreParts.Etcd,
            message,
            "do not rely on this point; take a new backup, and run `dr-service check` to see the state of the members"
        )
        {
            IsDamage = true,
        };

    /// <summary>Of <c>sources.etcd</c>; null: not recorded.</summary>
    private sealed record Recorded
    {
        public long? HashRevision { get; init; }

        public long? CompactRevision { get; init; }

        public uint? Hash { get; init; }

        public string HashAgreement { get; init; } = "";
    }
}

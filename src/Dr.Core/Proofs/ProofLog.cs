using Dr.Errors;
using Dr.Json;
using Dr.Manifests;
using Dr.Signing;
using Dr.Stores;

namespace Dr.Proofs;

/// <summary>Reads and appends the proofs of one cluster's points.</summary>
public sealed class ProofLog(StoreLayout layout, IReadOnlyList<TrustedKey> trusted)
{
    private const string StoredProof = "-stored.json";

    private static readonly TimeSpan s_longestCommit = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan s_retry = TimeSpan.FromMilliseconds(200);

    /// <summary>The proof that a backup writes last. Null once a prune has started: it removes this proof first and its signature last.</summary>
    /// <param name="proofs">All proof keys of one point, in key order.</param>
    public static ObjectKey? ProofOfBackup(IEnumerable<ObjectKey> proofs)
    {
        // Only the first counts, because later verifications without an identity add more proofs of this level.
        var first = proofs.FirstOrDefault(key => key.ToString().Contains(StoredProof, StringComparison.Ordinal));
        return first.ToString().EndsWith(StoredProof, StringComparison.Ordinal) ? first : null;
    }

    /// <summary>Reads the proofs of one point. A valid proof of another manifest is ignored.</summary>
    /// <remarks>
    /// No proof counts as made after it was stored: a clock that is a year ahead must not override a year of later checks.
    /// </remarks>
    /// <param name="entries">The listing of the point's proofs and their signatures, in key order.</param>
    /// <exception cref="StoreException">The store is unavailable.</exception>
    public async Task<PointProofs> ReadAsync(
        IObjectReader reader,
        RecoveryPoint point,
        IEnumerable<ObjectEntry> entries,
        CancellationToken cancellationToken
    )
    {
        var proofs = new List<Proof>();
        var damaged = new List<DamagedProof>();
        var refusals = new List<StoreException>();
        // A signature alone counts too, because the proof is written right after it.
        var listed = entries.Select(entry => (Key: StoreLayout.DocumentOf(entry.Key), entry.ModifiedAt));
        foreach (var (index, (key, storedAt)) in listed.DistinctBy(entry => entry.Key).Index())
        {
            try
            {
                // The first is that of the backup, and may be absent.
                var bytes = await ReadSignedAsync(reader, key, index == 0 ? null : storedAt, cancellationToken);
                if (Proof.Parse(bytes, key.ToString()) is var read && SpeaksOf(read, point))
                {
                    proofs.Add(Lean(read, point, proofs) with { At = NotAfter(storedAt, read.At) });
                }
            }
            catch (DrException exception)
                when (exception is IntegrityException or StoreException { Kind: StoreErrorKind.NotFound })
            {
                if (await DamageOfAsync(reader, key, storedAt, index == 0, cancellationToken) is { } damage)
                {
                    damaged.Add(damage);
                }
            }
            catch (StoreException exception)
            {
                refusals.Add(exception);
                refusals.ThrowIfAway();
            }
        }

        // Arrays, because a list has spare capacity and these are cached.
        return new PointProofs(proofs.ToArray(), damaged.ToArray(), refusals.LastOrDefault());
    }

    public Task AppendAsync(
        IObjectStore store,
        Proof proof,
        SigningKey signingKey,
        CancellationToken cancellationToken
    ) =>
        SignedDocuments.CommitAsync(
            store,
            layout.Proof(proof.Id, proof.At, proof.Level.Word()),
            DrJson.ToBytes(proof),
            signingKey,
            cancellationToken
        );

    /// <summary>Waits for a proof whose signature has just been stored, because its point would count as damaged.</summary>
    /// <param name="signedAt">By the store's clock; null not to wait.</param>
    private async Task<byte[]> ReadSignedAsync(
        IObjectReader reader,
        ObjectKey key,
        DateTimeOffset? signedAt,
        CancellationToken cancellationToken
    )
    {
        var clock = TimeProvider.System;
        while (true)
        {
            try
            {
                return await SignedDocuments.ReadAsync(reader, key, trusted, cancellationToken);
            }
            catch (StoreException exception)
                when (exception.Kind == StoreErrorKind.NotFound
                    && (clock.GetUtcNow() - signedAt)?.Duration() < s_longestCommit
                )
            {
                await Task.Delay(s_retry, clock, cancellationToken);
            }
        }
    }

    private static DateTimeOffset NotAfter(DateTimeOffset storedAt, DateTimeOffset claimed) =>
        claimed > storedAt + ClockSkew.Tolerated ? storedAt : claimed;

    /// <returns>Null for a file that is not named like a proof, and for the proof that a prune removes first.</returns>
    private static async Task<DamagedProof?> DamageOfAsync(
        IObjectReader reader,
        ObjectKey key,
        DateTimeOffset storedAt,
        bool isFirst,
        CancellationToken cancellationToken
    )
    {
        var levels = Enum.GetValues<ProofLevel>()
            .Where(level => key.ToString().EndsWith($"-{level.Word()}.json", StringComparison.Ordinal));
        if (levels.ToList() is not [var level] || StoreLayout.TimeOf(key) is not { } at)
        {
            return null;
        }

        // why: a backup writes its own proof only when it has passed
        var isOfBackup = isFirst && level == ProofLevel.Stored;
        var damage = new DamagedProof(key, level, NotAfter(storedAt, at), IsMissing: false, MayHaveFailed: !isOfBackup);
        try
        {
            // why: a passed proof of a key that is no longer trusted must not make its point suspect
            var unverified = Proof.Parse(
                await SignedDocuments.ReadWholeAsync(reader, key, cancellationToken),
                $"{key}"
            );
            return damage with { MayHaveFailed = !unverified.Passed };
        }
        catch (StoreException exception) when (exception.Kind == StoreErrorKind.NotFound)
        {
            return isOfBackup ? null : damage with { IsMissing = true };
        }
        catch (DrException exception) when (exception is not StoreException)
        {
            return damage;
        }
    }

    // Shares duplicate strings, because a service that monitors a fleet caches tens of thousands of proofs.
    private static Proof Lean(Proof proof, RecoveryPoint point, List<Proof> others) =>
        proof with
        {
            Format = Proof.FormatName,
            Version = string.Intern(proof.Version),
            Id = point.Id,
            Cluster = point.Cluster,
            ManifestDigest = point.ManifestDigest,
            By = others.Find(other => other.By == proof.By)?.By ?? Shared(proof.By),
            Findings = proof.Findings.Count == 0 ? [] : proof.Findings,
            OpenedBy = proof.OpenedBy is { } by ? string.Intern(by) : null,
        };

    private static CreatedBy Shared(CreatedBy by) =>
        new(string.Intern(by.Program), string.Intern(by.Version), string.Intern(by.Host));

    private static bool SpeaksOf(Proof proof, RecoveryPoint point) =>
        proof.Id == point.Id && proof.Cluster == point.Cluster && proof.ManifestDigest == point.ManifestDigest;
}

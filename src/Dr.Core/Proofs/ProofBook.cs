using Dr.Catalogs;
using Dr.Errors;
using Dr.Json;
using Dr.Manifests;
using Dr.Schedules;
using Dr.Signing;
using Dr.Stores;

namespace Dr.Proofs;

/// <summary>Reads and appends the proofs of one cluster's points.</summary>
public sealed class ProofBook(StoreLayout layout, IReadOnlyList<TrustedKey> trusted)
{
    /// <summary>The valid proofs among the given ones that speak of this very manifest. One that is not valid, or not there any more, counts for nothing.</summary>
    /// <remarks>
    /// None was made after it was stored: a machine whose clock is a year ahead must not outdo, for a year, whatever is found out later.
    /// </remarks>
    /// <returns>With them what the store said where it did not give one of them; that one counts for nothing too.</returns>
    /// <exception cref="StoreException">The store is away.</exception>
    public async Task<(IReadOnlyList<Proof> Proofs, StoreException? Refusal)> ReadAsync(
        IObjectReader reader,
        RecoveryPoint point,
        IEnumerable<ObjectEntry> entries,
        CancellationToken cancellationToken
    )
    {
        var (proofs, refusals) = (new List<Proof>(), new List<StoreException>());
        foreach (var entry in entries)
        {
            try
            {
                if (await TryReadAsync(reader, entry.Key, cancellationToken) is { } read && SpeaksOf(read, point))
                {
                    var proof = Lean(read, point, proofs);
                    proofs.Add(
                        proof.At > entry.ModifiedAt + ClockSkew.Tolerated ? proof with { At = entry.ModifiedAt } : proof
                    );
                }
            }
            catch (StoreException exception)
            {
                refusals.Add(exception);
                refusals.ThrowIfAway();
            }
        }

        // why: a list keeps room for more, and these are remembered
        return (proofs.ToArray(), refusals.LastOrDefault());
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

    private async Task<Proof?> TryReadAsync(IObjectReader reader, ObjectKey key, CancellationToken cancellationToken)
    {
        try
        {
            return Proof.Parse(
                await SignedDocuments.ReadAsync(reader, key, trusted, cancellationToken),
                key.ToString()
            );
        }
        catch (DrException exception)
            when (exception is IntegrityException or StoreException { Kind: StoreErrorKind.NotFound })
        {
            return null;
        }
    }

    // why: who watches a fleet remembers tens of thousands of proofs, and most of each was text that others hold too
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

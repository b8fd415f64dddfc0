using Dr.Capture;
using Dr.Errors;
using Dr.Manifests;
using Dr.Pipelines;
using Dr.Pipelines.Age;
using Dr.Stores;

namespace Dr.Opening;

/// <summary>Decrypts the objects of a point with the given identities. Read-only.</summary>
public sealed class PointReader(IObjectReader reader, StoreLayout layout, IReadOnlyList<Identity> identities)
{
    /// <summary>For data that a source keeps outside the points.</summary>
    public IObjectReader Store => reader;

    public StoreLayout Layout => layout;

    public IReadOnlyList<Identity> Identities => identities;

    /// <summary>Whether one of the identities is among those that an object was sealed to, as its manifest says.</summary>
    public bool CanOpen(ArtifactEntry entry) =>
        identities.Any(identity => entry.Recipients.Contains(identity.Recipient.ToString()));

    /// <exception cref="IntegrityException">The contents are damaged, or are those of another point.</exception>
    /// <exception cref="KeyException">No identity matches.</exception>
    public async Task<Contents> ReadContentsAsync(RecoveryPoint point, CancellationToken cancellationToken)
    {
        var entry = point.Manifest.Contents;
        using var plain = new MemoryStream();
        await OpenAsync(point, entry, null, (source, stop) => source.CopyToAsync(plain, stop), cancellationToken);
        var contents = Contents.Parse(plain.ToArray(), $"the contents of {point.Id}");
        var names = contents.Artifacts.Select(artifact => artifact.Name).ToHashSet();
        return
            contents.Id == point.Id
            && contents.Cluster == point.Cluster
            && names.SetEquals(point.Manifest.Artifacts.Select(artifact => artifact.Name))
            ? contents
            : throw new IntegrityException(
                $"the contents of {point.Id} do not belong to its manifest",
                "restore from another point, and report this"
            );
    }

    /// <summary>Opens one artifact and hands its plain bytes to the consumer, which MUST NOT act on them before this has returned.</summary>
    /// <exception cref="IntegrityException">The bytes are not those that were captured.</exception>
    public async Task OpenArtifactAsync(
        RecoveryPoint point,
        Contents contents,
        ArtifactName name,
        Func<Stream, CancellationToken, Task> consume,
        CancellationToken cancellationToken
    )
    {
        var entry =
            point.Manifest.Artifacts.FirstOrDefault(artifact => artifact.Name == name)
            ?? throw new DrException(
                ErrorCode.Failed,
                $"point {point.Id} holds no {name}",
                "`dr-restore show POINT` lists what it holds"
            );
        var plain = contents.Artifacts.First(artifact => artifact.Name == name);
        await OpenAsync(point, entry, plain, consume, cancellationToken);
    }

    /// <summary>Writes the plain bytes of an artifact. They are verified only when this returns.</summary>
    /// <exception cref="IntegrityException">The bytes are not those that were captured.</exception>
    public async Task CopyAsync(
        RecoveryPoint point,
        ArtifactName name,
        Stream output,
        CancellationToken cancellationToken
    )
    {
        var contents = await ReadContentsAsync(point, cancellationToken);
        await OpenArtifactAsync(
            point,
            contents,
            name,
            (plain, stop) => plain.CopyToAsync(output, 1 << 20, stop),
            cancellationToken
        );
        await output.FlushAsync(cancellationToken);
    }

    // The plain digest is in the contents, whose stored digest is signed, so it authenticates the same bytes as the stored digest.
    // Hashing both would double the work of a restore, so only the smaller is hashed. For SQL, which compresses five to one, hashing
    // the plain bytes took a sixth of a restore's CPU time. The contents themselves are checked by their stored digest.
    private Task OpenAsync(
        RecoveryPoint point,
        ArtifactEntry entry,
        ContentsEntry? plain,
        Func<Stream, CancellationToken, Task> consume,
        CancellationToken cancellationToken
    ) =>
        OpenObjectAsync(
            point.Id,
            entry,
            plain is null ? new ExpectedDigests(entry.StoredDigest, null, null)
                : entry.StoredSize < plain.PlainSize ? new ExpectedDigests(entry.StoredDigest, plain.PlainSize, null)
                : new ExpectedDigests(null, plain.PlainSize, plain.PlainDigest),
            consume,
            cancellationToken
        );

    /// <summary>Decrypts a short secret that was encrypted with age alone.</summary>
    /// <exception cref="KeyException">No identity matches.</exception>
    public string OpenSecret(byte[] encrypted)
    {
        using var plain = new StreamReader(Decrypt(new MemoryStream(encrypted)));
        return plain.ReadToEnd();
    }

    /// <summary>Decrypts a file that is not part of a point.</summary>
    public Stream Decrypt(Stream encrypted) => AgeStage.ForOpening(identities).Open(encrypted);

    /// <summary>Opens one sealed object and compares what is expected of it.</summary>
    internal async Task OpenObjectAsync(
        RecoveryPointId id,
        ArtifactEntry entry,
        ExpectedDigests expected,
        Func<Stream, CancellationToken, Task> consume,
        CancellationToken cancellationToken
    )
    {
        try
        {
            await using var stored = await reader.OpenAsync(layout.InPoint(id, entry.Key), 0, null, cancellationToken);
            await Sealing.With(identities).OpenAsync(entry.Key, stored, expected, consume, cancellationToken);
        }
        catch (StoreException exception) when (exception.Kind == StoreErrorKind.NotFound)
        {
            throw await GoneAsync(id, entry, exception, cancellationToken);
        }
        catch (KeyException)
        {
            // A damaged header looks like one for another recipient. Blame the identity only if the object is intact.
            await RefuseDamageAsync(id, entry, cancellationToken);
            throw;
        }
    }

    /// <exception cref="IntegrityException">The stored object is not the one that the manifest lists.</exception>
    internal async Task RefuseDamageAsync(RecoveryPointId id, ArtifactEntry entry, CancellationToken cancellationToken)
    {
        try
        {
            var (size, digest) = await StoredDigest.OfAsync(reader, layout.InPoint(id, entry.Key), cancellationToken);
            if (size != entry.StoredSize || digest != entry.StoredDigest)
            {
                throw new IntegrityException(
                    $"{entry.Key} is damaged: it has {size} bytes {digest}; {entry.StoredSize} bytes {entry.StoredDigest} were recorded",
                    "restore from another point; `dr-restore list` shows which are verified"
                );
            }
        }
        catch (StoreException exception) when (exception.Kind == StoreErrorKind.NotFound)
        {
            throw await GoneAsync(id, entry, exception, cancellationToken);
        }
    }

    // A prune removes the manifest first. A point that was pruned while it was read is not damaged.
    private async Task<DrException> GoneAsync(
        RecoveryPointId id,
        ArtifactEntry entry,
        StoreException exception,
        CancellationToken cancellationToken
    ) =>
        await reader.FindAsync(layout.Manifest(id), cancellationToken) is null
            ? new DrException(
                ErrorCode.NoSuchPoint,
                $"point {id} was removed from {reader.Description} while it was read",
                "choose another point from `dr-restore list`; `dr-service hold` keeps a point while it is needed",
                exception
            )
            : new IntegrityException(
                $"{entry.Key} of point {id} is gone: its manifest lists it, and the store has no such object",
                "restore from another point; `dr-restore list` shows which are verified",
                exception
            );
}

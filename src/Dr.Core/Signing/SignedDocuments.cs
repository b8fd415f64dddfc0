using System.Text;
using System.Text.RegularExpressions;
using Dr.Errors;
using Dr.Stores;

namespace Dr.Signing;

/// <summary>Signed documents whose existence is a commit: the signature is written first, the document last.</summary>
public static partial class SignedDocuments
{
    // Far larger than any document that Dr writes.
    private const int MaxSize = 64 * 1024 * 1024;

    /// <summary>Puts signature and document, in this order, and reads both back.</summary>
    public static async Task CommitAsync(
        IObjectStore store,
        ObjectKey key,
        byte[] content,
        SigningKey signingKey,
        CancellationToken cancellationToken
    )
    {
        var signature = signingKey.Sign(content);
        await store.PutAsync(StoreLayout.SignatureOf(key), new MemoryStream(signature), cancellationToken);
        await store.PutAsync(key, new MemoryStream(content), cancellationToken);
        var read = await ReadAsync(store, key, [signingKey.Public], cancellationToken);
        if (!read.AsSpan().SequenceEqual(content))
        {
            throw new IntegrityException(
                $"{key} in {store.Description} differs from what was just written",
                "do not rely on this store until its operator has found the cause"
            );
        }
    }

    /// <summary>Returns the document's bytes after verifying that a trusted key signed them.</summary>
    /// <exception cref="IntegrityException">The signature is missing, or no trusted key made it.</exception>
    /// <exception cref="KeyException">No trusted key is configured.</exception>
    public static async Task<byte[]> ReadAsync(
        IObjectReader reader,
        ObjectKey key,
        IReadOnlyList<TrustedKey> trusted,
        CancellationToken cancellationToken
    ) => (await ReadWithSignatureAsync(reader, key, trusted, cancellationToken)).Content;

    /// <inheritdoc cref="ReadAsync" path="/exception"/>
    internal static async Task<SignedDocument> ReadWithSignatureAsync(
        IObjectReader reader,
        ObjectKey key,
        IReadOnlyList<TrustedKey> trusted,
        CancellationToken cancellationToken
    )
    {
        if (trusted.Count == 0)
        {
            throw new KeyException(
                $"no trusted key is configured, so the signature of {key} cannot be checked",
                "add the public signing key under signing.trusted in dr.yaml"
            );
        }

        var content = await ReadWholeAsync(reader, key, cancellationToken);
        var signature = await ReadSignatureAsync(reader, key, cancellationToken);
        return trusted.Any(trustedKey => trustedKey.Verifies(content, signature))
            ? new SignedDocument(content, signature)
            : throw Untrusted($"{key} in {reader.Description}", content, [.. trusted.Select(known => known.Id)]);
    }

    private static IntegrityException Untrusted(string what, byte[] content, IReadOnlyList<string> trusted) =>
        ClaimedSigner().Match(Encoding.UTF8.GetString(content)).Groups[1] is { Success: true, Value: var signer }
        && !trusted.Contains(signer)
            ? new(
                $"{what} names the signing key {signer}, which is not trusted here; the trusted keys are {string.Join(", ", trusted)}",
                "if that key is yours, use a newer rescue kit or add its .pub.pem file to signing.trusted; if not, treat the store as tampered with"
            )
            : new(
                $"{what} was changed, or was signed by a key that is not trusted: its signature matches none of "
                    + $"the {trusted.Count} trusted keys ({string.Join(", ", trusted)})",
                "check signing.trusted in dr.yaml; if it is right, treat the store as tampered with and use another point"
            );

    // The document is not verified, so it is not parsed, and only a well-formed id is quoted.
    [GeneratedRegex("\"signedBy\": ?\"([0-9a-f]{16})\"")]
    private static partial Regex ClaimedSigner();

    private static async Task<byte[]> ReadSignatureAsync(
        IObjectReader reader,
        ObjectKey key,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return await ReadWholeAsync(reader, StoreLayout.SignatureOf(key), cancellationToken);
        }
        catch (StoreException exception) when (exception.Kind == StoreErrorKind.NotFound)
        {
            throw new IntegrityException(
                $"{key} in {reader.Description} has no signature beside it",
                "treat it as not written by Dr, and use another point",
                exception
            );
        }
    }

    internal static async Task<byte[]> ReadWholeAsync(
        IObjectReader reader,
        ObjectKey key,
        CancellationToken cancellationToken
    )
    {
        await using var stream = await reader.OpenAsync(key, 0, MaxSize, cancellationToken);
        using var content = new MemoryStream();
        await stream.CopyToAsync(content, cancellationToken);
        return content.ToArray();
    }
}

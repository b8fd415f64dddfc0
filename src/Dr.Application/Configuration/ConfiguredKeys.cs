using Dr.Errors;
using Dr.Infrastructure.Files;
using Dr.Pipelines.Age;
using Dr.Signing;

namespace Dr.Application.Configuration;

/// <summary>Reads the configured keys on demand.</summary>
public sealed class ConfiguredKeys(DrConfiguration configuration, Func<string, string?> variable)
{
    /// <exception cref="KeyException">None is configured, it cannot be read, or this configuration does not trust it.</exception>
    public SigningKey ReadSigningKey()
    {
        var reference = configuration.Signing.Key ?? throw NoSigningKey();
        var folder = Path.GetDirectoryName(reference.ToString());
        var text = reference.ReadText(
            "the signing key",
            variable,
            $"correct the path, or create one with `dr-service keygen --signing-only --to {folder}`"
        );
        var key = SigningKey.ParsePem(text, reference.ToString());
        try
        {
            RefuseUntrusted(key.Public, reference);
            return key;
        }
        catch
        {
            key.Dispose();
            throw;
        }
    }

    /// <exception cref="KeyException">None is configured, or one cannot be read.</exception>
    public IReadOnlyList<TrustedKey> ReadTrusted() =>
        configuration.Kit is { } kit ? kit.ReadTrusted()
        : configuration.Signing.Trusted.Count > 0 ? [.. configuration.Signing.Trusted.Select(ReadTrusted)]
        : throw new KeyException(
            $"{configuration.File} names no trusted key, so no recovery point can be trusted",
            "add the public signing key (the .pub.pem file of `dr-service keygen`) under signing.trusted"
        );

    /// <exception cref="KeyException">None is configured, or one cannot be read.</exception>
    public IReadOnlyList<Identity> ReadIdentities() =>
        configuration.Kit is { } kit ? kit.ReadIdentities()
        : configuration.Identities.Count > 0 ? [.. configuration.Identities.SelectMany(ReadIdentity)]
        : throw new KeyException(
            configuration.AbsentIdentities is [_, ..] absent
                ? $"no recovery point can be opened: there is no identity at {string.Join(" or ", absent)}"
                : $"{configuration.File} names no identity, so no recovery point can be opened",
            "add the identity file (recovery.age, from the safe or from escrow) under identities, put back a file that optionalIdentities lists, or give dr-restore the rescue kit with --kit FILE"
        );

    /// <exception cref="KeyException">None is configured, or the file of them cannot be read.</exception>
    public static IReadOnlyList<Recipient> ReadRecipients(ClusterOptions cluster)
    {
        IReadOnlyList<Recipient> all = [.. cluster.Recipients, .. FromFile(cluster.RecipientsFile)];
        return all.Count > 0
            ? [.. all.Distinct()]
            : throw new KeyException(
                $"cluster {cluster.Name} has no recipients, so its recovery points could not be opened",
                "add at least one under recipients; `dr-service keygen` creates an identity and prints its recipient"
            );
    }

    private KeyException NoSigningKey() =>
        configuration is { Kit: { } kit, Release: { } release }
            ? new(
                $"cannot store a backup: the Secret {release.Namespace}/{release.Secret.Name} cannot be read, or has no signing key that {kit.File} trusts",
                $"use an administrator's kubeconfig; if Dr was installed again, run `dr-service init --kit {kit.File}`, or use the kit that it has written"
            )
            : new(
                $"{configuration.File} names no signing key",
                "create one with `dr-service keygen --signing-only`, and set signing.key to its path"
            );

    // Otherwise a backup would succeed, its point would not be trusted, and the next one would be due at once, until the store is full.
    private void RefuseUntrusted(TrustedKey key, SecretReference reference)
    {
        var trusted = configuration.Signing.Trusted.Select(TryReadTrusted).ToList();
        // An unreadable trusted key may be this key. Even if it is not, it must not prevent a backup.
        if (trusted.Count > 0 && trusted.TrueForAll(trustedKey => trustedKey is not null && trustedKey.Id != key.Id))
        {
            throw new KeyException(
                $"the signing key {reference} ({key.Id}) is not among signing.trusted, so its signatures would not be trusted",
                "list its .pub.pem file under signing.trusted, here and on the machines that restore"
            );
        }
    }

    private static TrustedKey? TryReadTrusted(string path)
    {
        try
        {
            return ReadTrusted(path);
        }
        catch (KeyException)
        {
            return null;
        }
    }

    private static TrustedKey ReadTrusted(string path) =>
        TrustedKey.ParsePem(
            KeyFile.ReadText(
                "the trusted key",
                path,
                "copy it from the machine that makes the points, or from the safe; a new key does not help"
            ),
            path
        );

    private IReadOnlyList<Identity> ReadIdentity(SecretReference reference) =>
        Identity.ParseFile(
            reference.ReadText(
                "the identity",
                variable,
                "fetch it from where it is kept, or correct the path; a new identity cannot open existing points"
            ),
            reference.ToString()
        );

    private static IEnumerable<Recipient> FromFile(string? path) =>
        path is null
            ? []
            : KeyFile
                .ReadText("the recipients", path, "write them there, one per line, or correct the path")
                .Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)
                .Where(line => !line.StartsWith('#'))
                .Select(Recipient.Parse);
}

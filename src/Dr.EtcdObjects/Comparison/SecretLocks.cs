using System.Text;
using Dr.Findings;
using Dr.Infrastructure.KeyMaterial;
using Dr.Modules.Checks;
using Dr.Modules.Topology;
using Dr.Sources.Etcd.Snapshots;

namespace Dr.EtcdObjects.Comparison;

/// <summary>Finds the keys with which the Secrets in a snapshot are encrypted, and whether an API server has written to it at all.</summary>
public sealed class SecretLocks
{
    // A value begins with k8s:enc:PROVIDER:VERSION:NAME: and the name is that of the key, or of the plugin that has it.
    private const int PartsBeforeName = 4;
    private static readonly byte[] s_trace = Encoding.UTF8.GetBytes(UnprotectedKeys.Trace);

    // For the keys that RKE2 and k3s generate.
    private static readonly Finding s_onlyInRebuild = new(
        Severity.Notice,
        Codes.Proof.SecretsLocked,
        RestoreParts.Etcd,
        "a rebuild decrypts the Secrets with the server token, but `dr-restore restore` cannot: the point holds no EncryptionConfiguration",
        "add clusters[].distribution to dr.yaml; see docs/reference/rke2-and-k3s.md"
    );

    private readonly Dictionary<string, (string Key, bool IsInKms)> _bySecret = new(StringComparer.Ordinal);
    private bool _isOfKubernetes;
    private bool _hasBootstrapData;

    /// <summary>The key names up to the first colon; empty if no Secret is encrypted.</summary>
    public IReadOnlyList<string> Keys =>
        [.. _bySecret.Values.Select(value => value.Key).Distinct().Order(StringComparer.Ordinal)];

    /// <summary>Reads every record once.</summary>
    /// <exception cref="BoltFormatException">The file is damaged, or is not an etcd snapshot.</exception>
    public static SecretLocks Read(string path, CancellationToken cancellationToken)
    {
        using var file = KeyBucket.Open(path);
        var locks = new SecretLocks();
        file.ForEachRecord((_, _, record) => locks.Add(record), cancellationToken);
        return locks;
    }

    /// <summary>Reports the keys that a restore of the snapshot would lack.</summary>
    /// <param name="kept">The point's facts about key material, if any.</param>
    public IEnumerable<Finding> Evaluate(KeyFacts? kept)
    {
        // RKE2 and k3s keep their keys in the datastore, encrypted with the server token.
        var hasToken = _hasBootstrapData && kept is not null && ServerTokenCheck.IsKeptIn(kept);
        // Bundles must exist: if no machine could be read, the backup has already reported that.
        if (_isOfKubernetes && !hasToken && (kept is null || (kept.Bundles.Count > 0 && !kept.KnowsAnyKey())))
        {
            yield return UnprotectedKeys.Finding;
        }

        if (Keys.Count > 0 && kept?.UnlocksSecrets(Keys) != true)
        {
            yield return hasToken
            && Keys.All(key =>
                key.StartsWith("aescbckey", StringComparison.Ordinal)
                || key.StartsWith("secretboxkey", StringComparison.Ordinal)
            )
                ? s_onlyInRebuild
                : new Finding(
                    Severity.Warning,
                    Codes.Proof.SecretsLocked,
                    RestoreParts.Etcd,
                    $"the Secrets in the snapshot are encrypted, and the point holds no EncryptionConfiguration with the keys that they need ({string.Join(", ", Keys)}): without it they are lost",
                    "add the file that the API servers read (`--encryption-provider-config`) to a bundle under clusters[].keys in dr.yaml; if it is kept elsewhere, declare it under clusters[].keys.escrow with `what: EncryptionConfiguration`"
                );
        }

        // With a KMS, the EncryptionConfiguration holds only a reference to the key.
        if (_bySecret.Values.Any(value => value.IsInKms) && kept?.IsKeptElsewhere("KMS") != true)
        {
            yield return new Finding(
                Severity.Warning,
                Codes.Proof.SecretsLocked,
                RestoreParts.Etcd,
                "the Secrets in the snapshot are encrypted with a KMS key, which no point holds: if the KMS is lost too, they cannot be decrypted",
                "make sure that the KMS, or a copy of its key, survives the loss of this site, and declare it under clusters[].keys.escrow in dr.yaml, with the word `KMS` in `what`"
            );
        }
    }

    /// <param name="record">Must be newer than all earlier records, because an older version of its Secret may use another key.</param>
    internal void Add(ReadOnlySpan<byte> record)
    {
        var key = KeyValueRecord.Key(record);
        _isOfKubernetes |= key.SequenceEqual(s_trace);
        _hasBootstrapData |= key.StartsWith("/bootstrap/"u8);
        if (!key.StartsWith("/registry/secrets/"u8))
        {
            return;
        }

        var secret = Encoding.UTF8.GetString(key);
        var value = KeyValueRecord.Value(record);
        _bySecret.Remove(secret);
        if (KeyOf(value) is { } name)
        {
            _bySecret.Add(secret, (name, value.StartsWith("k8s:enc:kms:"u8)));
        }
    }

    /// <summary>The name of the key with which an API server has encrypted a value, up to the first colon; null if it has not.</summary>
    public static string? KeyOf(ReadOnlySpan<byte> value)
    {
        if (!value.StartsWith("k8s:enc:"u8))
        {
            return null;
        }

        for (var part = 0; part < PartsBeforeName; part++)
        {
            value = value[(value.IndexOf((byte)':') + 1)..];
        }

        var end = value.IndexOf((byte)':');
        return Encoding.UTF8.GetString(end < 0 ? value : value[..end]);
    }
}
